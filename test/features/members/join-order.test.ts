/** The rounds in which hosts join, and in which the other members restart. */
import { expect, it } from 'vitest';
import { arrangeJoins } from '../../../src/features/members/join-steps.ts';
import { isServingCluster } from '../../../src/features/members/serving-cluster.ts';
import { LAST_ROUND } from '../../../src/plan/host-jobs.ts';
import type { Action } from '../../../src/plan/types.ts';
import { buildClusterView } from '../../../src/plan/view.ts';
import { healthyWorld, stopMember, type World } from '../../plan/fixtures.ts';

/** Steps are written as "ROUND KIND HOST". @returns them by ascending round */
function arrange({ input }: World, joining: string[], steps: string[]): string[] {
  const cluster = buildClusterView({ ...input, allowed: { joining } });
  const actions = steps.map((step) => {
    const [round, kind, host] = step.split(' ');
    return { round: Number(round), kind, host } as Action;
  });
  const views = cluster.hosts.filter(({ name }) => joining.includes(name));
  return arrangeJoins(isServingCluster(cluster) ? cluster : expect.fail(), views, actions)
    .toSorted((a, b) => (a.round ?? 1) - (b.round ?? 1))
    .map(({ round, kind, host }) => `${round} ${kind} ${host}`);
}

function withoutMembers(names: string[], changes = {}): World {
  const world = healthyWorld(changes);
  const observed = healthyWorld().input.observed ?? expect.fail();
  for (const name of names) stopMember(world, name);
  const members = observed.members.filter(({ name }) => !names.includes(name));
  world.input.observed = { ...observed, members, serving: members.map(({ name }) => name) };
  return world;
}

const TWO_JOINS = [
  ...['1.5 member-add pi2', '1.5 start pi2'],
  ...['2 member-promote pi2', '2 member-add pi3', '2 start pi3', '3 member-promote pi3'],
];

it.each([
  ['completes the first one’s member list afterward', {}, ['3 files pi2']],
  ['leaves a static pod’s list alone', { runtime: 'static-pod' }, []],
])('promotes each learner before it adds the next, and %s', (_title, changes, finalSteps) => {
  const joining = ['pi2', 'pi3'];
  const steps = arrange(withoutMembers(joining, changes), joining, ['1 start pi2', '1 start pi3']);
  expect(steps).toEqual([...TWO_JOINS, ...finalSteps]);
});

it('restarts an existing member after the promotion, and sets up users after that', () => {
  const steps = ['0 install pi1', '1 files pi1', '1 restart pi1', '1 files pi2', '1 start pi3', '3 auth controller'];
  expect(arrange(withoutMembers(['pi3']), ['pi3'], steps)).toEqual([
    ...['0 install pi1', '1 files pi2', '2 member-add pi3', '2 start pi3'],
    ...['3 member-promote pi3', '3 files pi1', '3 restart pi1', `${LAST_ROUND} auth controller`],
  ]);
});

it('does not postpone the users if no member restarts', () => {
  expect(arrange(withoutMembers(['pi3']), ['pi3'], ['1 start pi3', '3 auth controller'])).toContain(
    '3 auth controller',
  );
});

it('treats a host that has joined in an earlier run as an existing member', () => {
  const steps = arrange(withoutMembers(['pi3']), ['pi2', 'pi3'], ['1 restart pi2', '1 start pi3']);
  expect(steps).toEqual(['2 member-add pi3', '2 start pi3', '3 member-promote pi3', '3 restart pi2']);
});

it('only starts a host that has its vote already, but is stopped', () => {
  const world = healthyWorld();
  stopMember(world, 'pi3');
  expect(arrange(world, ['pi3'], ['1 start pi3'])).toEqual(['2 start pi3']);
});
