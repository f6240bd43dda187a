/** State folders that releases left in the middle of a change. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { planCluster } from '../../src/plan/plan.ts';
import { listUnfinished } from '../../src/plan/unfinished.ts';
import { readBeforeRestart } from '../../src/state/before-restart.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { readHighestRevision } from '../../src/state/highest-revision.ts';
import { healthyWorld } from '../plan/fixtures.ts';

const release = join(import.meta.dirname, 'state-34db9607');
const version1 = join(import.meta.dirname, 'state-cf997bfa');
const version16 = join(import.meta.dirname, 'state-cb621e9b');
const version2 = join(import.meta.dirname, 'state-b2427efa');

const readJson = (...path: string[]) => JSON.parse(readFileSync(join(...path), 'utf8'));

it.each([
  ['restore', 'etcd-wizard snapshot restore homelab /home/pi/saved.db --over homelab'],
  ['uninstall', 'etcd-wizard uninstall homelab'],
])('an unfinished %s stops a replay, and plan and health name its command', async (folder, command) => {
  for (const root of [release, version1]) {
    const state = await new ClusterState(root, folder).read();
    const { actions, findings } = planCluster({ ...healthyWorld().input, state });
    expect(actions).toEqual([]);
    expect(findings.map(({ id, remedy }) => [id, remedy.at(-1)])).toEqual([[`${folder}-unfinished`, command]]);
    expect(listUnfinished(state, 'homelab')).toMatchObject([{ command }]);
  }
});

it('an unfinished restore keeps the snapshot and the token that some members have already', async () => {
  expect((await new ClusterState(release, 'restore').read()).restore).toMatchObject({
    checksum: '181a09ca0dc06527547511f651351beecde1758d90a90dcb20e238a818895f0e',
    token: 'homelab-0829e028',
  });
  expect((await new ClusterState(version1, 'restore').read()).restore).toMatchObject({
    checksum: 'ffeb9d79f78b8e3ac0b4113769f9e07a3495831b62e2c59dbd243f822bd6d449',
    token: 'homelab-c2ad3446',
  });
});

it('a restore that 1.7.0 did not finish keeps its snapshot, its token and its command', async () => {
  const state = await new ClusterState(join(import.meta.dirname, 'state-f07bf974'), 'restore').read();
  const command = 'etcd-wizard snapshot restore homelab /home/pi/saved.db --over homelab';
  expect(state.restore).toMatchObject({
    checksum: '58ad16ec3b97ed9964d833e781903b195f5ab381d7b4eb31b1fd490830fc90b1',
    token: 'homelab-2cb3e744',
    exchanges: true,
  });
  expect(listUnfinished(state, 'homelab')).toMatchObject([{ command }]);
});

it.each([
  ['restore', 'etcd-wizard snapshot restore homelab /home/pi/saved.db --over homelab'],
  ['rescue', 'etcd-wizard rescue homelab --without pi2 --without pi3'],
])('a %s that 2.0.0 did not finish keeps its whole record and its command', async (folder, command) => {
  const state = await new ClusterState(version2, folder).read();
  expect(state.restore).toMatchObject(readJson(version2, folder, 'cluster.json').restore);
  expect(listUnfinished(state, 'homelab')).toMatchObject([{ command }]);
});

it('a reboot that 2.0.0 did not finish keeps the boot ids from before it', async () => {
  const operations = await new ClusterState(version2, 'rescue').operations.read();
  expect(operations).toMatchObject(readJson(version2, 'rescue/operations.json'));
});

it('the highest revision that 2.0.0 saw is kept', async () => {
  const highest = await readHighestRevision(new ClusterState(version2, 'rotate-ca'));
  expect(highest).toMatchObject(readJson(version2, 'rotate-ca/highest-revision.json'));
});

it('an unfinished change of CAs goes on in its phase, in which the new ones sign', async () => {
  const { cas } = new ClusterState(release, 'rotate-ca');
  const read = (name: string) => readFileSync(join(release, 'rotate-ca', name), 'utf8');
  expect(await cas.rotation()).toMatchObject({ phase: 'certificates' });
  expect([await cas.key('client'), await cas.key('peer')]).toEqual([
    read('next-ca-key.pem'),
    read('next-peer-ca-key.pem'),
  ]);
});

it('a change of CAs that 1.0.0 left in its first phase still signs with the old ones', async () => {
  const { cas } = new ClusterState(version1, 'rotate-ca');
  expect(await cas.rotation()).toMatchObject({ phase: 'trust' });
  expect(await cas.key('client')).toBe(readFileSync(join(version1, 'rotate-ca/ca-key.pem'), 'utf8'));
});

it('a member that 1.1.0 did not finish adding keeps its command', async () => {
  const state = await new ClusterState(join(import.meta.dirname, 'state-6eda1390'), 'member-add').read();
  const command = 'etcd-wizard member add homelab pi4 --address pi@10.77.0.14';
  expect(listUnfinished(state, 'homelab')).toMatchObject([{ command }]);
});

it('two members that 1.6.0 did not finish adding keep their command, and the revision to verify', async () => {
  const state = new ClusterState(version16, 'member-add');
  const command = 'etcd-wizard member add homelab pi2=pi@10.77.0.12 pi3=pi@10.77.0.13';
  expect(listUnfinished(await state.read(), 'homelab')).toMatchObject([{ command }]);
  expect(await readBeforeRestart(state)).toEqual({ clusterId: '12683379484459475193', revision: 9 });
});

it.each(['9c78cbe7', 'f9a41ad6', '53b894f8', '27814d65', 'f07bf974', 'b2427efa'])(
  'a change of CAs that %s left in its second phase signs with the new ones',
  async (commit) => {
    const root = join(import.meta.dirname, `state-${commit}`);
    const state = new ClusterState(root, 'rotate-ca');
    expect(await state.cas.key('client')).toBe(readFileSync(join(root, 'rotate-ca/next-ca-key.pem'), 'utf8'));
    expect(listUnfinished(await state.read(), 'homelab')).toMatchObject([
      { command: 'etcd-wizard certs rotate-ca homelab' },
    ]);
  },
);
