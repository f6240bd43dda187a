import { expect, it } from 'vitest';
import { isSamePlan } from '../../src/plan/compare-plans.ts';
import type { PlanInput } from '../../src/plan/input.ts';
import { planCluster } from '../../src/plan/plan.ts';
import { newWorld } from './fixtures.ts';

/** A look at the same new hosts, between which a dial took so long. */
function look(roundTripMs: number, change: (input: PlanInput) => void = () => undefined) {
  const { input } = newWorld();
  const [from, to] = input.profile.hosts.map(({ name }) => name);
  if (from === undefined || to === undefined) throw new Error('two hosts are needed');
  input.dials = [{ from, to, port: 'peer', outcome: 'refused', roundTripMs }];
  change(input);
  return planCluster(input);
}

it('isSamePlan ignores another round-trip time between members', () => {
  const [first, second] = [look(0.3), look(1.7)];
  expect(JSON.stringify(first.actions)).not.toBe(JSON.stringify(second.actions));
  expect(isSamePlan(first, second)).toBe(true);
});

it('isSamePlan notices another action', () => {
  const other = look(0.3, ({ facts }) => {
    for (const each of facts) each.etcdUser = false;
  });
  expect(isSamePlan(look(0.3), other)).toBe(false);
});

it('isSamePlan notices another warning and ignores another note', () => {
  const plan = look(0.3);
  const finding = { id: 'x', hosts: [], what: '', why: '', remedy: [] };
  expect(isSamePlan(plan, { ...plan, findings: [...plan.findings, { ...finding, severity: 'warn' }] })).toBe(false);
  expect(isSamePlan(plan, { ...plan, findings: [...plan.findings, { ...finding, severity: 'note' }] })).toBe(true);
});

it('isSamePlan ignores another order of the hosts', () => {
  const plan = look(0.3);
  expect(isSamePlan(plan, { ...plan, actions: plan.actions.toReversed() })).toBe(true);
});
