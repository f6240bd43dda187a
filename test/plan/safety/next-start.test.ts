/** What a drop-in or another program would make of a saved cluster's member at its next start. */
import { describe, expect, it } from 'vitest';
import { planCluster } from '../../../src/plan/plan.ts';
import { brief, factsOf, healthyWorld, stopMember, stopsOf, type World } from '../fixtures.ts';

const DROP_IN = '/etc/systemd/system/etcd.service.d/local.conf';

function withDropIn(...lines: string[]): World {
  const world = healthyWorld();
  const texts = [{ path: DROP_IN, text: ['[Service]', ...lines].join('\n') }];
  factsOf(world, 'pi2').launch = { unitFiles: [DROP_IN], texts, manifests: [], missing: ['/etc/gone'], programs: [] };
  return world;
}

const listUnsafe = ({ input }: World) => planCluster(input).findings.filter(({ id }) => id === 'unsafe-start');

describe.each([
  ['force-new-cluster', ['Environment=ETCD_FORCE_NEW_CLUSTER=true']],
  ['another data directory', ['ExecStart=', 'ExecStart=/usr/bin/etcd --wal-dir /mnt/wal']],
  ['other cipher suites', ['Environment=ETCD_CIPHER_SUITES=TLS_RSA_WITH_AES_128_CBC_SHA']],
  ['another user', ['User=nobody']],
  ['a flag that etcd lacks', ['ExecStart=', 'ExecStart=/usr/bin/etcd --fast']],
  ['a second command', ['ExecStart=/usr/bin/etcd']],
  ['a missing environment file', ['EnvironmentFile=/etc/gone']],
])('a drop-in with %s', (_title, lines) => {
  const place = `${DROP_IN}:${lines.length + 1}`;

  it('is a warning with its file and line while the member runs', () => {
    const findings = listUnsafe(withDropIn(...lines));
    expect(findings).toMatchObject([{ severity: 'warn', hosts: ['pi2'], what: expect.stringContaining(place) }]);
  });

  it('stops a plan that would start the member', () => {
    const world = withDropIn(...lines);
    stopMember(world, 'pi2');
    const plan = planCluster(world.input);
    expect(stopsOf(plan)).toBe('unsafe-start pi2');
    expect(plan.actions).toEqual([]);
  });
});

it.each([
  ['Nice=-5', 'LimitNOFILE=65536'],
  ['Environment=ETCD_LOG_LEVEL=debug GOGC=50'],
  ['Environment=ETCD_FORCE_NEW_CLUSTER=false'],
  ['# Environment=ETCD_FORCE_NEW_CLUSTER=true'],
  ['EnvironmentFile=-/etc/gone'],
])('a member starts with the harmless drop-in %s', (...lines) => {
  const world = withDropIn(...lines);
  stopMember(world, 'pi2');
  const plan = planCluster(world.input);
  expect(brief(listUnsafe(world))).toBe('');
  expect(plan.actions.map(({ host }) => host)).toContain('pi2');
});

it('warns of a data directory that is not the one that etcd has open', () => {
  const world = healthyWorld();
  const { dataDirs, etcdProcesses } = factsOf(world, 'pi2');
  for (const each of Object.values(dataDirs)) each.notUsedBy = etcdProcesses.map(({ pid }) => pid);
  expect(listUnsafe(world)).toMatchObject([{ severity: 'warn', hosts: ['pi2'] }]);
});

it('points to the profile if etcd would refuse one of its extraArgs', () => {
  const { input } = healthyWorld();
  const etcd = { ...input.profile.etcd, extraArgs: { 'auto-compaction-mode': 'sometimes' } };
  const { findings, actions } = planCluster({ ...input, profile: { ...input.profile, etcd } });
  expect(actions).toEqual([]);
  expect(findings[0]).toMatchObject({
    id: 'unsafe-start',
    severity: 'stop',
    remedy: [expect.stringContaining('etcd.extraArgs.auto-compaction-mode')],
  });
});
