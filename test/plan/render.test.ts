import { describe, expect, it } from 'vitest';
import { formatJsonLine } from '../../src/frontends/headless.ts';
import { note, warn } from '../../src/plan/finding.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { formatActionDiff, formatPlan, toPlanJson } from '../../src/plan/render.ts';
import { factsOf, healthyWorld, newWorld } from './fixtures.ts';

describe('the printed plan', () => {
  it('shows hosts with the same step on one line', () => {
    expect(formatPlan(planCluster(newWorld().input))).toEqual([
      'Plan for homelab: not applied yet',
      'Generate certificates',
      '  this computer  create self-signed client and peer CAs',
      '  this computer  issue the client certificate root',
      'Distribute',
      '  pi1 pi2 pi3    write certificates and keys in /etc/etcd/ssl, /etc/etcd/revoked.crl, /etc/etcd/etcd.conf, /etc/etcd-wizard/start-check.sh, /etc/systemd/system/etcd.service  (36 files)',
      '  pi1 pi2 pi3    measure disk speed in /var/lib/etcd/homelab',
      'Start',
      '  pi1 pi2 pi3    start the member together with the others',
      'Verify',
      '  all hosts      test every TLS connection, a write and a read',
    ]);
  });

  it('gives the reason for each change to a running cluster', () => {
    const world = healthyWorld();
    world.input.profile.certificates.extraSans.push('etcd.example');
    factsOf(world, 'pi2').services.etcd = {
      name: 'etcd',
      exists: true,
      active: 'active',
      enabled: false,
      masked: false,
    };
    const why = 'server certificate: it does not include etcd.example';
    expect(formatPlan(planCluster(world.input)).slice(1)).toEqual([
      '  pi2 pi3 pi1  write certificates and keys in /etc/etcd/ssl (add etcd.example)  (24 files)',
      `                 pi2: ${why}; etcd is not enabled at boot.`,
      `                 pi3: ${why}.`,
      `                 pi1: ${why}.`,
      '',
      'WARNING: pi2 does not start etcd at boot.',
      '  After a power outage or reboot, this host’s member would stay down.',
      '',
    ]);
  });

  it('has the changes first, then the warnings, then the notes', () => {
    const plan = planCluster(newWorld().input);
    plan.findings = [
      note('clock', [], { what: 'No time service.', why: 'Because.', remedy: ['sudo true'] }),
      warn('disk', [], { what: 'Little space.', why: 'It fills up.' }),
    ];
    const lines = formatPlan(plan);
    expect(lines[0]).toBe('Plan for homelab: not applied yet');
    expect(lines.slice(lines.indexOf(''))).toEqual([
      '',
      'WARNING: Little space.',
      '  It fills up.',
      '',
      'note: No time service.',
      '  Because.',
      '    sudo true',
      '',
    ]);
  });

  it('says so when there is nothing to do', () => {
    expect(formatPlan(planCluster(healthyWorld().input))).toEqual([
      'homelab: nothing to do, the hosts match the profile.',
    ]);
  });

  it('is empty after a replay also with the certificates beside the configuration', () => {
    const world = healthyWorld({ certificates: { directory: '/etc/etcd' } });
    expect(planCluster(world.input).actions).toEqual([]);
    expect(factsOf(world, 'pi1').files['/etc/etcd']).toMatchObject({ mode: 0o750, group: 'etcd' });
  });

  it('begins with the finding that stops the run, and has no steps', () => {
    const world = newWorld();
    factsOf(world, 'pi2').init = 'other';
    const lines = formatPlan(planCluster(world.input));
    expect(lines[0]).toBe('STOP: pi2 runs neither systemd nor OpenRC.');
    expect(lines.at(-1)).toBe('homelab: nothing is applied until this is resolved.');
  });

  it('escapes control characters in text from hosts', () => {
    const world = newWorld();
    factsOf(world, 'pi2').listeners.push({ port: 2379, address: '*', process: 'x\u001b[2J\u202e\nroot#', pid: 1 });
    const conf = {
      path: '/etc/etcd/etcd.conf',
      kind: 'file' as const,
      mode: 0o644,
      owner: 'root',
      group: 'root',
      size: 1,
      content: '# \u001b]0;x\u0007\n',
    };
    const plan = planCluster(world.input);
    const other = newWorld();
    factsOf(other, 'pi1').files[conf.path] = conf;
    const shown = [
      ...formatPlan(plan, { diff: true }),
      ...formatPlan(planCluster(other.input), { diff: true }),
      formatJsonLine(toPlanJson(plan)),
      formatJsonLine(toPlanJson(planCluster(other.input))),
    ];
    for (const line of shown) expect(line).not.toMatch(/[\u0000-\u001f\u007f-\u009f\u202e]|\\u001b|\\u202e/);
    expect(shown.join()).toContain('\\x1b');
  });
});

describe('the diff of a plan', () => {
  it('shows public text line by line, certificates in words and keys not at all', () => {
    const world = healthyWorld();
    const { etcd } = world.input.profile;
    world.input.profile = {
      ...world.input.profile,
      etcd: { ...etcd, extraArgs: { 'quota-backend-bytes': 4096 } },
      certificates: { ...world.input.profile.certificates, extraSans: ['vip.home'] },
    };
    const action = planCluster(world.input).actions.find(({ id }) => id === 'files:pi2');
    const lines = action ? formatActionDiff(action) : [];
    expect(lines.filter((line) => line.startsWith('==='))).toEqual([]);
    expect(lines).toContain('--- /etc/etcd/etcd.conf');
    expect(lines).toContain('+ETCD_QUOTA_BACKEND_BYTES="4096"');
    expect(lines.filter((line) => line.startsWith('-') && !line.startsWith('---'))).toEqual([]);
    expect(lines).toContain('  valid for 10.0.21.1 127.0.0.1 ::1 etcd.az2.home vip.home localhost');
    expect(lines).toContain('  because it does not include vip.home');
    expect(lines.filter((line) => line === '  private key, not shown')).toHaveLength(3);
  });
});

describe('the plan as JSON', () => {
  it('has the actions and findings of the plan', () => {
    const plan = planCluster(newWorld().input);
    const json = JSON.parse(JSON.stringify(toPlanJson(plan))) as {
      actions: { id: string; kind: string }[];
      findings: unknown[];
    };
    expect(json.actions.map(({ id }) => id)).toEqual(plan.actions.map(({ id }) => id));
    expect(json.findings).toEqual([]);
  });
});
