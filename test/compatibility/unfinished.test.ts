/** State folders that release 34db9607 left in the middle of a change. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { planCluster } from '../../src/plan/plan.ts';
import { listUnfinished } from '../../src/plan/unfinished.ts';
import { ClusterState } from '../../src/state/cluster.ts';
import { healthyWorld } from '../plan/fixtures.ts';

const release = join(import.meta.dirname, 'state-34db9607');

it.each([
  ['restore', 'etcd-wizard snapshot restore homelab /home/pi/saved.db --over homelab'],
  ['uninstall', 'etcd-wizard uninstall homelab'],
])('an unfinished %s stops a replay, and plan and health name its command', async (folder, command) => {
  const state = await new ClusterState(release, folder).read();
  const { actions, findings } = planCluster({ ...healthyWorld().input, state });
  expect(actions).toEqual([]);
  expect(findings.map(({ id, remedy }) => [id, remedy.at(-1)])).toEqual([[`${folder}-unfinished`, command]]);
  expect(listUnfinished(state, 'homelab')).toMatchObject([{ command }]);
});

it('an unfinished restore keeps the snapshot and the token that some members have already', async () => {
  expect((await new ClusterState(release, 'restore').read()).restore).toMatchObject({
    checksum: '181a09ca0dc06527547511f651351beecde1758d90a90dcb20e238a818895f0e',
    token: 'homelab-0829e028',
  });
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
