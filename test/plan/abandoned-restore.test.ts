/** The copy of the data that a canceled restore has left on a host. */
import { expect, it } from 'vitest';
import { createRestore } from '../../src/features/snapshots/restore/operation.ts';
import { planUninstall } from '../../src/features/uninstall/plan.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Plan } from '../../src/plan/types.ts';
import { planOperation } from '../features/plans.ts';
import { RESTORE } from '../features/snapshots/restore/request.ts';
import { factsOf, healthyWorld, idsOf, newWorld, rootFile, stopsOf, type World } from './fixtures.ts';

const FOLDER = '/var/lib/etcd/.homelab.restore';

function withCopy(world: World, kind: 'folder' | 'link' = 'folder'): World {
  factsOf(world, 'pi2').files[FOLDER] = rootFile(FOLDER, undefined, { kind });
  return world;
}

const listDeletions = ({ actions }: Plan) =>
  actions.filter(({ id }) => id.startsWith('abandoned-restore:')).map(({ host, commands }) => `${host}: ${commands}`);

it('a replay deletes it, and restarts nothing', () => {
  const world = withCopy(healthyWorld());
  expect(idsOf(world)).toEqual(['abandoned-restore:pi2']);
  expect(listDeletions(planCluster(world.input))).toEqual([`pi2: rm -rf ${FOLDER}`]);
});

it.each([healthyWorld, newWorld])('an uninstall deletes it, with or without a member', (createWorld) => {
  const plan = planCluster(withCopy(createWorld()).input, {
    replace: (cluster) => planUninstall(cluster, { installedOn: [], removesPackages: false }),
  });
  expect(listDeletions(plan)).toHaveLength(1);
});

it('a link in its place stays', () => {
  expect(idsOf(withCopy(healthyWorld(), 'link'))).toEqual([]);
});

it('a resumed restore keeps it', () => {
  const plan = planOperation(withCopy(healthyWorld()), createRestore({ ...RESTORE, isConfirmed: true }));
  expect(stopsOf(plan)).toBe('');
  expect(listDeletions(plan)).toEqual([]);
});

it('it stays once the exchange of the data has begun', () => {
  const { input } = withCopy(healthyWorld());
  const plan = planCluster({ ...input, state: { ...input.state, restore: { ...RESTORE, exchanges: true } } });
  expect(stopsOf(plan)).toContain('restore-unfinished');
  expect(plan.actions).toEqual([]);
});
