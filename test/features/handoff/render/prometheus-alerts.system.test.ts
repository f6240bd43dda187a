/** The alert rules, checked and tried by Prometheus' own tool. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { stringify } from 'yaml';
import { renderTextfile } from '../../../../src/features/certs/render/textfile.ts';
import { renderPrometheus } from '../../../../src/features/handoff/render/prometheus.ts';
import type { HandoffInput } from '../../../../src/profile/handoffs.ts';
import { createFolder } from '../../../create-folder.ts';
import { run } from '../../../setup/process.ts';
import { findServer } from '../../../setup/servers.ts';
import { row } from '../../../terminal/fixtures/cluster.ts';
import { profileWith } from './profile.ts';

const prometheus = await findServer('prometheus');
const folder = createFolder();

describe.skipIf(prometheus === undefined)('the alert rules', () => {
  const { program, env } = prometheus ?? { program: () => '', env: {} };
  const profile = profileWith();
  const promtool = async (command: string[], text: string, file = 'rules.yml', input?: string) => {
    await writeFile(join(folder, file), text);
    return run(program('usr/bin/promtool'), [...command, ...(input === undefined ? [join(folder, file)] : [])], {
      env,
      input,
    });
  };
  const input = { profile, profileArg: profile.name, format: 'alerts' } as HandoffInput<'prometheus'>;
  const rules = renderPrometheus(input).content;

  it('are valid', async () => {
    const { code, stdout, stderr } = await promtool(['check', 'rules'], rules);
    expect(code, stderr).toBe(0);
    expect(stdout).toContain('15 rules found');
  });

  it('fire for a lost quorum and not for one member of three, and before a certificate expires', async () => {
    const job = `etcd-${profile.name}`;
    const up = (member: string, values: string) => ({
      series: `up{job="${job}", member="${member}", instance="${member}:2379"}`,
      values,
    });
    const certificate = (host: string, days: number) =>
      ['expiry', 'due'].map((which) => ({
        series: `etcd_wizard_certificate_${which}_timestamp_seconds{cluster="${profile.name}",host="${host}",certificate="peer"}`,
        values: `${(days - (which === 'due' ? 600 : 0)) * 86_400}x200`,
      }));
    const alerts = (alertname: string, minutes: number, count: number) => ({
      alertname,
      eval_time: `${minutes}m`,
      count,
    });
    const expected = [
      alerts('etcdInsufficientMembers', 30, 0),
      alerts('etcdMembersDown', 30, 1),
      alerts('etcdInsufficientMembers', 70, 1),
      alerts('etcdCertificateExpiresSoon', 90, 1),
    ];
    const series = [
      up('pi1', '1x200'),
      up('pi2', '1x60 0x140'),
      up('pi3', '0x200'),
      ...certificate('pi1', 29),
      ...certificate('pi2', 31),
    ];
    await writeFile(join(folder, 'rules.yml'), rules);
    // promtool compares whole alerts; these count them.
    const test = {
      rule_files: ['rules.yml'],
      evaluation_interval: '1m',
      tests: [
        {
          interval: '1m',
          input_series: series,
          promql_expr_test: expected.map(({ alertname, eval_time, count }) => ({
            expr: `count(ALERTS{alertname="${alertname}", alertstate="firing"}) or vector(0)`,
            eval_time,
            exp_samples: [{ labels: '{}', value: count }],
          })),
        },
      ],
    };
    const { code, stdout, stderr } = await promtool(['test', 'rules'], stringify(test), 'test.yml');
    expect(code, stdout + stderr).toBe(0);
  });

  it('find their dates in a file that node_exporter accepts', async () => {
    const text = renderTextfile(profile.name, [row('pi1', 'server', 30), row('controller', 'client "a\\b"', 30)]);
    const { code, stdout, stderr } = await promtool(['check', 'metrics'], text, 'text.prom', text);
    expect(code, stdout + stderr).toBe(0);
  });
});
