/** Plans of operations, by what they themselves allow. */

import type { HostFacts } from '../../src/base/facts.ts';
import type { Operation } from '../../src/engine/options.ts';
import { createMemberChange, createMemberUpdate } from '../../src/features/members/operation.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { formatPlan } from '../../src/plan/render.ts';
import type { Plan } from '../../src/plan/types.ts';
import type { World } from '../plan/fixtures.ts';
import { stopMember } from '../plan/fixtures.ts';

export const planOperation = ({ input }: Pick<World, 'input'>, operation: Operation | undefined): Plan =>
  planCluster({ ...input, allowed: operation?.allowed ?? {} }, operation?.plan);

type Change = Partial<Parameters<typeof createMemberChange>[0]>;

export const planMembers = (world: Pick<World, 'input'>, change: Change): Plan =>
  planOperation(world, createMemberChange({ command: 'etcd-wizard member', formerUrls: [], ...change }));

export const planMemberUpdate = (world: Pick<World, 'input'>): Plan =>
  planOperation(world, createMemberUpdate({ command: 'etcd-wizard member update homelab', formerUrls: [] }));

type Edit = (world: World) => unknown;

export function changed(world: World, ...edits: Edit[]): World {
  for (const edit of edits) edit(world);
  return world;
}

/** The section of a profile with the first of the usual hosts. */
export const firstHosts = (count: number) => ({
  hosts: [1, 2, 3].slice(0, count).map((n) => ({ name: `pi${n}`, address: `10.0.${n}1.1` })),
});

export const unplug =
  (name: string): Edit =>
  (world) => {
    world.input.facts = world.input.facts.filter(({ host }) => host !== name);
    world.input.unreachable = [{ host: name, reason: 'It timed out.', next: [] }];
  };

export const everyHost =
  (edit: (facts: HostFacts) => unknown): Edit =>
  (world) =>
    world.input.facts.forEach(edit);

export const stopAll: Edit = (world) => {
  for (const { host } of world.input.facts) stopMember(world, host);
};

/** The plan as the user reads it, on one line. */
export const readPlan = (plan: Plan): string => formatPlan(plan).join(' ').replaceAll(/\s+/g, ' ');
