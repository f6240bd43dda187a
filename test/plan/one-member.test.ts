import { expect, it } from 'vitest';
import { selectFindings } from '../../src/plan/groups.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { toPlanJson } from '../../src/plan/render.ts';
import { healthyWorld, newWorld } from './fixtures.ts';

const hosts = [{ name: 'pi1', address: '10.0.11.1' }];
const hasNote = (findings: readonly { id: string }[]) => findings.some(({ id }) => id === 'one-member');

it.each([
  { plan: 'the first plan', world: newWorld, isShown: true },
  { plan: 'a later plan', world: healthyWorld, isShown: false },
])('$plan of a single member has the note in its JSON; on the screen: $isShown', ({ world, isShown }) => {
  const plan = planCluster(world({ hosts }).input);
  expect(hasNote(toPlanJson(plan).findings)).toBe(true);
  expect(hasNote(selectFindings(plan.findings))).toBe(isShown);
});
