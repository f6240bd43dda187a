/** Decides whether a member that does not return from its restart can be started with its previous settings. Pure. */

import { getMinorVersion } from '../etcd/versions.ts';
import { findVersionChange } from './archive-actions.ts';
import { getRound } from './rounds.ts';
import { listWrites } from './safety/host-files.ts';
import { listStartProblems } from './safety/start-problems.ts';
import type { Action, ActionOf, FileChange, Plan } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

declare module './types.ts' {
  interface Plan {
    /** By the id of a restart. */
    fallbacks?: Record<string, Fallback>;
  }
}

/** All but the first are reasons not to go back. */
export type Fallback =
  | 'previous-settings'
  | 'nothing-written'
  | 'same-settings'
  | 'was-down'
  | 'new-version'
  | 'new-identity'
  | 'new-trust'
  | 'unsafe-settings';

/** After these, the previous settings no longer fit the member's data or its entry in the member list. */
const CHANGES_IDENTITY: ReadonlySet<Action['kind']> = new Set([
  'member-add',
  'member-update',
  'old-address',
  'snapshot-place',
  'stop-foreign',
]);

export function withFallbacks(cluster: ClusterView, plan: Plan): Plan {
  const fallbacks = plan.actions.flatMap((action, index) => {
    const view = cluster.hosts.find(({ name }) => name === action.host);
    if (action.kind !== 'restart' || view === undefined) return [];
    const earlier = plan.actions.slice(0, index).filter(({ host }) => host === action.host);
    const hasServed = action.wasRunning && !plan.down?.includes(action.host);
    return [[action.id, chooseFallback(cluster, view, { restart: action, earlier, hasServed })] as const];
  });
  return fallbacks.length > 0 ? { ...plan, fallbacks: Object.fromEntries(fallbacks) } : plan;
}

/** The configuration and the service's files. Certificates, trusted CAs and revocations never go backward. */
export const listChangedSettings = (actions: readonly Action[]): FileChange[] =>
  listWrites(actions).filter(({ content, before }) => content.kind === 'text' && content.text !== before);

interface PlannedRestart {
  restart: ActionOf<'restart'>;
  /** The host's actions before it. */
  earlier: readonly Action[];
  hasServed: boolean;
}

function chooseFallback(
  cluster: ClusterView,
  view: HostView,
  { restart, earlier, hasServed }: PlannedRestart,
): Fallback {
  const { allowed, state } = cluster.input;
  const upgrade = findVersionChange(view);
  if (upgrade && getMinorVersion(upgrade.from) !== getMinorVersion(upgrade.to)) return 'new-version';
  if (allowed.newToken !== undefined || view.former || earlier.some(({ kind }) => CHANGES_IDENTITY.has(kind)))
    return 'new-identity';

  const turn = earlier.filter((action) => getRound(action) === getRound(restart));
  const settings = listChangedSettings(turn);
  if (settings.length === 0) return listWrites(turn).length > 0 || upgrade ? 'same-settings' : 'nothing-written';
  if (!hasServed) return 'was-down';
  if (state.rotation !== undefined || settings.some((file) => beginsRevocations(view, file))) return 'new-trust';
  const isComplete = settings.every(({ before }) => before !== undefined);
  return isComplete && !hasOwnProblem(cluster, view, earlier, settings) ? 'previous-settings' : 'unsafe-settings';
}

/** Without that setting, etcd would admit the revoked certificates. */
const beginsRevocations = ({ layout: { revocations } }: HostView, { content, before = '' }: FileChange): boolean =>
  content.kind === 'text' && content.text.includes(revocations) && !before.includes(revocations);

/** The files on the host need not be the ones that the member runs with: an edit such as force-new-cluster may be waiting in them. */
function hasOwnProblem(
  cluster: ClusterView,
  view: HostView,
  earlier: readonly Action[],
  settings: readonly FileChange[],
): boolean {
  const listProblems = (after: readonly Action[]) =>
    listStartProblems(cluster, view, { after, isUpgradePlanned: true, addsMembers: false }).map(
      ({ kind, setting }) => `${kind} ${setting?.flag}`,
    );
  const withoutSettings = earlier.map((action) =>
    action.kind === 'files' ? { ...action, files: action.files.filter((file) => !settings.includes(file)) } : action,
  );
  const accepted = listProblems(earlier);
  return listProblems(withoutSettings).some((problem) => !accepted.includes(problem));
}
