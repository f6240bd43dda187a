/** The snapshots before a change of etcd's version: of the data, and of Raft. */
import { describe, expect, it } from 'vitest';
import type { Allowed } from '../../../src/plan/allowed.ts';
import { planCluster } from '../../../src/plan/plan.ts';
import { needsSnapshotFirst } from '../../../src/plan/upgrade-snapshot.ts';
import { healthyWorld, stopMember, stopsOf } from '../../plan/fixtures.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { variant, variants } from '../../support/variants.ts';

/** The distribution has replaced etcd under the running members. */
function plan(running: string, installed: string, allowed: Allowed = {}, stopped?: string) {
  const world = healthyWorld();
  for (const facts of world.input.facts) {
    facts.etcd = { path: '/usr/bin/etcd', version: installed };
    for (const process of facts.etcdProcesses) process.version = running;
  }
  if (stopped) stopMember(world, stopped);
  const planned = planCluster({ ...world.input, allowed });
  expect(stopsOf(planned)).toBe('');
  const raftMembers = planned.actions.flatMap((action) => (action.kind === 'raft-snapshot' ? action.members : []));
  return [needsSnapshotFirst({ allowed }, planned), raftMembers.join()];
}

it.each<[string, Parameters<typeof plan>, savesData: boolean, raftMembers: string]>([
  ['a replay to a patch release', ['3.5.33', '3.5.37'], false, ''],
  ['an upgrade to a patch release', ['3.5.33', '3.5.37', { packages: 'upgrade' }], true, ''],
  ['a replay to 3.5', ['3.4.23', '3.5.37'], true, ''],
  ['a replay to 3.6', ['3.5.37', '3.6.18'], true, 'pi1,pi2,pi3'],
  ['a repair that restarts on 3.6', ['3.5.37', '3.6.18', { repairs: true }], true, 'pi1,pi2,pi3'],
  ['a replay to 3.6 with a stopped member', ['3.5.37', '3.6.18', {}, 'pi1'], true, 'pi2,pi3'],
  ['a renewal while 3.6 waits', ['3.5.37', '3.6.18', { renews: 'due' }], false, ''],
  ['a replay to 3.7', ['3.6.18', '3.7.5'], true, ''],
])('plans the snapshots for %s', (_, args, ...expected) => expect(plan(...args)).toEqual(expected));

const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;

describe('on fake hosts', () => {
  const cluster = new FakeCluster('built');

  async function upgrade(command: string) {
    cluster.candidate = '3.10.0';
    if (command.startsWith('replay')) for (const name of MEMBERS) cluster.installed.set(name, '3.10.0');
    cluster.refresh();
    const result = await cluster.run([...command.split(' '), '--yes']);
    return { ...result, onHosts: MEMBERS.flatMap(cluster.listBackups), local: await cluster.listLocalDatabases() };
  }

  it.each(['upgrade lab', ...variants('replay lab')])(
    '"%s" saves the data on one host, and says where',
    async (line) => {
      const { code, stdout, stderr, onHosts, local } = await upgrade(line);
      expect({ code, local, copies: onHosts.length }, stderr).toEqual({ code: 0, local: [], copies: 1 });
      expect(stdout).toContain(`:/var/backups/etcd-snapshots/lab/${onHosts[0]}`);
    },
  );

  it('--snapshots saves it on this computer instead', async () => {
    const { code, stdout, onHosts, local } = await upgrade('upgrade lab --snapshots ~/kept');
    expect({ code, onHosts, local }).toEqual({ code: 0, onHosts: [], local: [expect.stringMatching(/^kept/)] });
    expect(stdout).toContain(local[0]);
  });

  variant.each([
    [MEMBERS.slice(0, 2), 0, ['pi1', 'pi2', 'pi3']],
    [MEMBERS, 1, []],
  ])('if %s cannot store it, the upgrade exits with %i', async (full, code, upgraded) => {
    for (const name of full) cluster.failures.set(name, '.arriving');
    expect(await upgrade('upgrade lab')).toMatchObject({ code, local: [] });
    expect([...cluster.installed.keys()].sort()).toEqual(upgraded);
  });
});
