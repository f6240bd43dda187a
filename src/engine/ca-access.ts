/** Adds the roles and logins that a plan needs at its CA to that plan. */

import type { AccessPlan, CaSource } from '../ca/types.ts';
import { isBlocked } from '../plan/finding.ts';
import { listLeavesToSign } from '../plan/plan.ts';
import type { Plan } from '../plan/types.ts';

/** @returns undefined for a CA without logins, and for a plan that needs none */
export async function planAccess(source: CaSource, plan: Plan): Promise<AccessPlan | undefined> {
  if (source.access === undefined || plan.removal || isBlocked(plan)) return undefined;
  const due = listLeavesToSign(plan);
  const renewing = plan.actions.filter(({ kind }) => kind === 'host-renewal').map(({ host }) => host);
  if (due.length === 0 && renewing.length === 0) return undefined;
  return source.access.plan(due, renewing);
}

export function withAccess(plan: Plan, access: AccessPlan | undefined): Plan {
  if (access === undefined || isBlocked(plan)) return plan;
  return { ...plan, actions: [...access.actions, ...plan.actions], findings: [...plan.findings, ...access.findings] };
}
