/** A real Prometheus with what `handoff prometheus` prints and the files that `certs export` writes, on members with TLS. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findFreePorts } from '../../../../src/sandbox/ports.ts';
import type { TestCluster } from '../../../health/cluster.ts';
import { findEtcd } from '../../../setup/etcd.ts';
import { must, start, waitFor } from '../../../setup/process.ts';
import { findServer } from '../../../setup/servers.ts';
import { Home } from '../../../support/home.ts';
import { runningCluster } from '../../../support/running-cluster.ts';

const [etcd, prometheus] = [await findEtcd('3.5'), await findServer('prometheus')];

describe.skipIf(etcd === undefined || prometheus === undefined)('Prometheus', () => {
  const home = new Home();
  const at = (name: string) => join(home.path, name);
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await runningCluster(home, etcd?.etcd ?? '', ['prometheus']);
    expect((await home.run(['certs', 'export', './lab.yaml', '--client', 'prometheus', '--out', 'files'])).code).toBe(
      0,
    );
  }, 90_000);
  afterAll(async () => await cluster?.remove());

  /** Where the files are read from here: the printed places need root. */
  const moved = (text: string) =>
    text
      .replaceAll('/etc/prometheus/etcd-lab/ca.pem', at('files/ca.pem'))
      .replaceAll('/etc/prometheus/etcd-lab/client.pem', at('files/prometheus.pem'))
      .replaceAll('/etc/prometheus/etcd-lab/client-key.pem', at('files/prometheus-key.pem'))
      .replaceAll('/etc/prometheus/file_sd', home.path);

  it.each(['scrape', 'file-sd'])('accepts the printed configuration and scrapes every member (%s)', async (format) => {
    const { program, env } = prometheus ?? expect.fail();
    const { code, stdout, stderr } = await home.run(['handoff', 'prometheus', './lab.yaml', '--format', format]);
    expect(code, stderr).toBe(0);
    await writeFile(at('prometheus.yml'), `global: { scrape_interval: 1s }\n${moved(stdout)}`);
    const targets = await home.run(['handoff', 'prometheus', './lab.yaml', '--format', 'targets']);
    await writeFile(at('etcd-lab.yml'), targets.stdout);
    expect(await must(program('usr/bin/promtool'), ['check', 'config', at('prometheus.yml')], { env })).toContain(
      'SUCCESS',
    );
    const [port] = await findFreePorts(1);
    const server = start(
      program('usr/bin/prometheus'),
      [`--config.file=${at('prometheus.yml')}`, `--storage.tsdb.path=${at(`data-${format}`)}`].concat(
        `--web.listen-address=127.0.0.1:${port}`,
      ),
      { env, cwd: home.path, timeoutMs: 0 },
    );
    server.done.catch(() => undefined);
    const query = async (
      expression: string,
    ): Promise<{ metric: Record<string, string>; value: [number, string] }[]> => {
      const url = `http://127.0.0.1:${port}/api/v1/query?query=${encodeURIComponent(expression)}`;
      const answer = await fetch(url).catch(() => undefined);
      return answer?.ok ? (((await answer.json()) as { data: { result: [] } }).data.result ?? []) : [];
    };
    try {
      await waitFor('three members are scraped', async () => {
        if (server.child.exitCode !== null) throw new Error(`it ended:\n${server.output()}`);
        return (await query('etcd_server_has_leader == 1')).length === 3;
      });
      const up = await query('up{job="etcd-lab"}');
      expect(up.map(({ metric, value }) => `${metric.instance} ${value[1]}`).sort()).toEqual(
        cluster.members.map(({ name }) => `${name} 1`),
      );
    } finally {
      server.child.kill('SIGKILL');
      await server.done;
    }
  });
});
