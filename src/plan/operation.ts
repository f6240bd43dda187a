import type { DataReading, RestoredData } from './data-losses.ts';
import type { PreflightFinding } from './finding.ts';
import type { Check } from './preflight/check.ts';
import type { Action, Plan } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

type Planned = Pick<Plan, 'actions'> & Partial<Plan>;

/** What an operation plans beside a replay, or in its place. Pure. */
export interface OperationPlan {
  /** The data that replaces the cluster's. */
  restored?: RestoredData | undefined;
  /** Data that it gives up without an action, on hosts that take no part. */
  leftOut?: readonly DataReading[];
  /** Its own findings. */
  check?: Check;
  /** Steps that remove what stops the plan. Everything else is planned after them. */
  unblock?(cluster: ClusterView, findings: readonly PreflightFinding[]): Planned | undefined;
  /** What comes before a host's files, and reasons to restart its member after them. */
  prepareHost?(cluster: ClusterView, view: HostView): { actions: Action[]; restart: string[] };
  /** Arranges the steps of one host. */
  arrangeHost?(cluster: ClusterView, view: HostView, actions: Action[]): Action[];
  /** Arranges all steps. It begins only when all certificates are there. */
  arrange?(cluster: ClusterView, actions: Action[]): Planned;
  /** In place of all checks and steps of a replay. */
  replace?(cluster: ClusterView): Planned & Pick<Plan, 'findings'>;
}
