/**
 * etcd checks a watch only when it is created, so an open one outlives the access that allowed it. Only a restart ends
 * it. Pure.
 */
import { t } from '../base/language.ts';
import { losesReadAccess } from '../etcd/users.ts';
import { planAction } from './action.ts';
import { isRenewal, skipsUnrelatedWork } from './allowed.ts';
import { findRecord } from './applied/record.ts';
import { hasOldTrust } from './file-changes.ts';
import { getRound, isStart, RESTARTS_AFTER_USERS } from './rounds.ts';
import type { Action } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

/**
 * The clients that can have an open watch, and from which the profile takes read access away.
 * @param isPaused this run turns authentication off before it turns it on again
 */
export function listNarrowedClients(cluster: ClusterView, isPaused = false): string[] {
  const { input, state } = cluster;
  if (state !== 'running') return [];
  const users = isPaused ? undefined : input.observed?.users;
  // Another computer may have issued the certificate.
  const exists = (client: string) =>
    input.state.clients[client] !== undefined ||
    findRecord(input.facts)?.profile.certificates.clients.some(({ commonName }) => commonName === client) === true;
  return input.profile.certificates.clients.flatMap(({ commonName: name, access }) =>
    access !== undefined && losesReadAccess(name, access, users) && (users !== undefined || exists(name)) ? name : [],
  );
}

/**
 * The restarts that follow such a change of etcd's users. That change marks every member until it has restarted, so a
 * later replay makes up for a run that was interrupted or that left out members.
 * @param views in restart order
 */
export function planWatchRestarts(cluster: ClusterView, views: readonly HostView[], actions: readonly Action[]) {
  const { input } = cluster;
  if (input.keepsUsers || input.allowed.absentMembers?.length || isRenewal(input)) return [];
  const change = actions.find((action) => action.kind === 'users' && action.endsWatches);
  // Any other marked member restarts with its files, which a kubeadm control plane does not get.
  const isOverdue = (view: HostView) =>
    view.isControlPlane &&
    hasOldTrust(cluster, view) &&
    !skipsUnrelatedWork(input) &&
    !actions.some((action) => isStart(action) && action.host === view.name);
  // A member that restarts after the change anyway needs no second restart.
  const restartsLater = (view: HostView) =>
    actions.some((action) => isStart(action) && action.host === view.name && getRound(action) === RESTARTS_AFTER_USERS);
  return views.filter(change ? (view) => !restartsLater(view) : isOverdue).flatMap(({ name, runtime, layout }) =>
    planAction('restart', name, {
      id: `restart:${name}:watches`,
      title: t`restart the member`,
      why: t`A client loses read access, and only a restart ends its open watches.`,
      commands: runtime.listStartCommands(layout, true),
      wasRunning: true,
      ...(change && { round: RESTARTS_AFTER_USERS }),
    }),
  );
}
