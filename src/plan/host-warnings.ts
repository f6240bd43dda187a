/** Keeps warnings about a host's lasting setup out of the plans that they do not concern. Pure. */
import type { PreflightFinding } from './finding.ts';
import { isReboot } from './rounds.ts';
import type { ActionKind, Plan } from './types.ts';
import type { ClusterView } from './view.ts';

/** Each of these findings concerns a host that is to become a member, and a plan with one of the listed actions or a reboot on it. */
const CONCERNED_ACTIONS: ReadonlyMap<string, readonly ActionKind[]> = new Map([
  ['duplicate-machine-id', []],
  ['clock-unsynchronised', []],
  ['address-leased', ['member-update']],
  ['mdns-name', ['member-update']],
  ['start-check-limited', []],
  ['start-check-absent', ['files']],
  // What the plan writes may be gone after a reboot.
  ['volatile-data', ['files']],
  ['volatile-root', ['files']],
]);

export function withoutUnrelatedWarnings(cluster: ClusterView, plan: Plan): Plan {
  const members = cluster.hosts.filter(({ hasStarted }) => hasStarted).map(({ name }) => name);
  const isRelated = ({ id, severity, hosts }: PreflightFinding): boolean => {
    const kinds = CONCERNED_ACTIONS.get(id);
    if (kinds === undefined || severity === 'stop' || hosts.some((host) => !members.includes(host))) return true;
    return plan.actions.some(
      (action) => (kinds.includes(action.kind) || isReboot(action)) && hosts.includes(action.host),
    );
  };
  return { ...plan, findings: plan.findings.filter(isRelated) };
}
