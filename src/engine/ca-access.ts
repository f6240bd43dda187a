/**
 * Adds to a plan the actions that create the roles and logins which the run needs at an external CA such as Vault. Every plan passes here;
 * `ca/vault/access/provider.ts` decides what may be created.
 */

import type { AccessPlan, CaSource } from '../ca/types.ts';
import { isBlocked } from '../plan/finding.ts';
import { listLeavesToSign } from '../plan/plan.ts';
import type { Plan } from '../plan/types.ts';

/** @returns undefined for a CA without logins, and for a plan that needs none, uninstalls or is blocked */
export async function planAccess(source: CaSource, plan: Plan): Promise<AccessPlan | undefined> {
  if (source.access === undefined || plan.isUninstall || isBlocked(plan)) return undefined;
  const leavesToSign = listLeavesToSign(plan);
  // Hosts that will renew their certificates themselves need their own login at the CA.
  const renewingHosts = plan.actions.filter(({ kind }) => kind === 'host-renewal').map(({ host }) => host);
  const { exposedLogins = [] } = plan;
  if (leavesToSign.length + renewingHosts.length + exposedLogins.length === 0) return undefined;
  return source.access.plan(leavesToSign, renewingHosts, exposedLogins);
}

export function withAccess(plan: Plan, access: AccessPlan | undefined): Plan {
  if (access === undefined || isBlocked(plan)) return plan;
  return { ...plan, actions: [...access.actions, ...plan.actions], findings: [...plan.findings, ...access.findings] };
}
