/** Plans of operations, by what they themselves allow. */

import type { Operation } from '../../src/engine/options.ts';
import { createMemberChange, createMemberUpdate } from '../../src/features/members/operation.ts';
import { planCluster } from '../../src/plan/plan.ts';
import type { Plan } from '../../src/plan/types.ts';
import type { World } from '../plan/fixtures.ts';

export const planOperation = ({ input }: Pick<World, 'input'>, operation: Operation | undefined): Plan =>
  planCluster({ ...input, allowed: operation?.allowed ?? {} }, operation?.plan);

type Change = Partial<Parameters<typeof createMemberChange>[0]>;

export const planMembers = (world: Pick<World, 'input'>, change: Change): Plan =>
  planOperation(world, createMemberChange({ command: 'etcd-wizard member', formerUrls: [], ...change }));

export const planMemberUpdate = (world: Pick<World, 'input'>): Plan =>
  planOperation(world, createMemberUpdate({ command: 'etcd-wizard member update homelab', formerUrls: [] }));
