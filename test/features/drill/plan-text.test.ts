import { expect, it } from 'vitest';
import { DRILL } from '../../../src/features/drill/plan.ts';
import { planCluster } from '../../../src/plan/plan.ts';
import { toPlanJson } from '../../../src/plan/render.ts';
import { healthyWorld } from '../../plan/fixtures.ts';

const plan = planCluster({ ...healthyWorld().input, allowed: { postpones: true } }, DRILL);

it('its steps name their columns on the run screen, but not in the JSON', () => {
  expect(new Set(plan.actions.map(({ column }) => column))).toEqual(new Set(['renewal', 'restore', 'failover']));
  expect(JSON.stringify(toPlanJson(plan))).not.toContain('"column"');
});
