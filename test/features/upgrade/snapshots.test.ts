/** The snapshots before a change of etcd's version: of the data, and of Raft. */
import { readdir } from 'node:fs/promises';
import { describe, expect, it } from 'vitest';
import type { Allowed } from '../../../src/plan/allowed.ts';
import { planCluster } from '../../../src/plan/plan.ts';
import { needsSnapshotFirst } from '../../../src/plan/upgrade-snapshot.ts';
import { healthyWorld, stopMember, stopsOf } from '../../plan/fixtures.ts';
import { FakeCluster } from '../../support/fake-cluster.ts';
import { variants } from '../../support/variants.ts';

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

describe('on fake hosts', () => {
  const cluster = new FakeCluster('built');

  it.each([
    ['upgrade lab --snapshots kept', 'kept'],
    ...variants(['replay lab', '.local/state/etcd-wizard/lab/snapshots']),
  ])('"%s" saves the data once, and says where', async (command, folder) => {
    cluster.candidate = '3.10.0';
    if (command.startsWith('replay'))
      for (const name of ['pi1', 'pi2', 'pi3'] as const) cluster.installed.set(name, '3.10.0');
    cluster.refresh();
    const { code, stdout, stderr } = await cluster.run([...command.replace('kept', '~/kept').split(' '), '--yes']);
    expect(code, stderr).toBe(0);
    const files = await readdir(`${cluster.path}/${folder}`);
    expect(files).toHaveLength(1);
    expect(stdout).toContain(`${folder}/${files[0]}`);
  });
});
