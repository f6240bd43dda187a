/** Which plans create roles and logins at an external CA. */
import { expect, it, vi } from 'vitest';
import type { AccessPlan, CaSource } from '../../src/ca/types.ts';
import { planAccess, withAccess } from '../../src/engine/ca-access.ts';
import { note, stop } from '../../src/plan/finding.ts';
import type { Plan } from '../../src/plan/types.ts';

const TEXT = { what: 'A test.', why: '' };
const LEAF = { id: 'client:app' };
const ISSUE = { kind: 'issue-client', host: 'controller', leaf: LEAF };
const RENEWAL = { kind: 'host-renewal', host: 'pi2' };
const RESTART = { kind: 'restart', host: 'pi1' };
const BLOCKED = { findings: [stop('test', [], TEXT)] };
const ACCESS = { actions: [{ kind: 'ca-access' }], findings: [note('test', [], TEXT)] } as AccessPlan;

const toPlan = (actions: object[], fields = {}) => ({ actions, findings: [], ...fields }) as unknown as Plan;

it.each([
  ['a certificate to sign', toPlan([ISSUE, RESTART]), [[[LEAF], [], []]]],
  ['a host that will renew its certificates', toPlan([RENEWAL, RESTART]), [[[], ['pi2'], []]]],
  ['a host that leaves with its login', toPlan([RESTART], { exposedLogins: ['pi3'] }), [[[], [], ['pi3']]]],
  ['a restart', toPlan([RESTART]), []],
  ['an uninstall', toPlan([RENEWAL], { isUninstall: true }), []],
  ['a blocked plan', toPlan([ISSUE], BLOCKED), []],
])('asks the CA only for the access that is needed for %s', async (_title, plan, requests) => {
  const access = { plan: vi.fn() };
  await planAccess({ access } as unknown as CaSource, plan);
  expect(access.plan.mock.calls).toEqual(requests);
});

it('needs no access at a CA without logins', async () => {
  const plan = toPlan([ISSUE]);
  expect(withAccess(plan, await planAccess({} as CaSource, plan))).toEqual(plan);
});

it('creates the access before anything is signed', () => {
  expect(withAccess(toPlan([ISSUE]), ACCESS)).toEqual({
    actions: [...ACCESS.actions, ISSUE],
    findings: ACCESS.findings,
  });
});

it('adds no action to a blocked plan', () => {
  expect(withAccess(toPlan([], BLOCKED), ACCESS).actions).toEqual([]);
});
