/**
 * The steps by which a member gets another peer URL and keeps its data: its host has another address, or the members change from
 * addresses to names. The URL in the cluster's own list changes first, so that the others find the member when it starts again. Pure.
 */

import { formatAlternatives, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import type { EtcdMember } from '../../etcd/members.ts';
import { isValidForHost } from '../../pki/hostname.ts';
import { type Findings, stop } from '../../plan/finding.ts';
import { findEntry, hasOldPeerUrl, isMoving, listOldHosts } from '../../plan/moves.ts';
import type { OperationPlan } from '../../plan/operation.ts';
import { stopForAdopted } from '../../plan/preflight/adopted.ts';
import { cannotMoveLearner } from '../../plan/preflight/release.ts';
import { getRound, isStart, toRound } from '../../plan/rounds.ts';
import type { Action } from '../../plan/types.ts';
import type { ClusterView, HostView } from '../../plan/view.ts';
import { checkFormerNames, planFormerNames } from './former-names.ts';
import { planFinalCertificates, planUpdate, splitActions, stopsForFiles } from './move-steps.ts';
import { checkControlPlane } from './plan.ts';
import { checkReunion, needsReunion, planOldAddressRemoval, planReunion } from './reunite.ts';
import { checkSwap, listDisplaced, planSwap } from './swap.ts';

/** The member as the cluster lists it, if its peer URL there is another one. */
function findMoved(cluster: ClusterView, view: HostView): EtcdMember | undefined {
  const entry = findEntry(cluster, view);
  return entry && hasOldPeerUrl(entry, view) ? entry : undefined;
}

const hasMovingMember = (cluster: ClusterView): boolean => cluster.hosts.some((view) => isMoving(cluster, view));

/**
 * Certificates come in the first round, since hosts may dial from their new addresses already. The rest follows host by host, together
 * with any restarts that other members need.
 */
function planMove(cluster: ClusterView, view: HostView, actions: Action[]): Action[] {
  if (listDisplaced(cluster).includes(view)) return toRound(2, actions);
  const listed = findMoved(cluster, view);
  const takesTurn = cluster.serves && hasMovingMember(cluster) && actions.some(isStart);
  if (listed === undefined && !takesTurn) return actions;
  const update = listed ? planUpdate(view, listed.peerUrls, listed.id) : [];
  if (!isMoving(cluster, view) || stopsForFiles(actions) || dropsOldHost(cluster, view, actions))
    return toRound(2, [...update, ...actions]);
  const { early, atTurn } = splitActions(view, actions);
  return [...early, ...toRound(2, [...update, ...atTurn])];
}

/**
 * Certificates that do not match the old configuration are written together with the new one. They lack an address that the host has lost,
 * and any old DNS name, for which the CA may have stopped signing.
 */
function dropsOldHost(cluster: ClusterView, view: HostView, actions: readonly Action[]): boolean {
  const names = listOldHosts(cluster, view);
  const leaves = actions.flatMap((action) => (action.kind === 'files' ? action.leaves : []));
  return leaves.some((leaf) => leaf.role !== 'client' && names.some((name) => !isValidForHost(leaf, name)));
}

/** Jobs keep their own round, in which all members run. */
function arrangeHost(cluster: ClusterView, view: HostView, actions: Action[]): Action[] {
  const plan = needsReunion(cluster) ? planReunion : planMove;
  const own = actions.filter((action) => getRound(action) === 1);
  return [
    ...planFormerNames(cluster, view),
    ...plan(cluster, view, own),
    ...planFinalCertificates(cluster, view),
    ...actions.filter((action) => !own.includes(action)),
  ];
}

/** After members that are down comes one that an interrupted run left at its old address: the others already dial the new one. */
function orderTurns(cluster: ClusterView, actions: readonly Action[]): Action[] {
  const rank = (view: HostView) => {
    if (!cluster.input.observed?.serving.includes(view.name)) return 0;
    return isMoving(cluster, view) && findMoved(cluster, view) === undefined ? 1 : 2;
  };
  const ranks = new Map(cluster.hosts.map((view) => [view.name, rank(view)]));
  return actions.toSorted((a, b) => (ranks.get(a.host) ?? 0) - (ranks.get(b.host) ?? 0));
}

export const MEMBER_UPDATE: OperationPlan = {
  check: (cluster) => [
    stopForAdopted(cluster, t`Members can be moved once they all use this cluster’s configuration.`),
    checkControlPlane(cluster),
    checkLearners(cluster),
    checkSwap(cluster),
    checkReunion(cluster),
    checkFormerNames(cluster),
  ],
  arrangeHost,
  arrange: (cluster, actions) => ({
    actions: [...planOldAddressRemoval(cluster), ...planSwap(cluster), ...orderTurns(cluster, actions)],
    ...((needsReunion(cluster) || cluster.hosts.some((view) => listOldHosts(cluster, view).length > 0)) && {
      scattered: true,
    }),
  }),
};

function checkLearners(cluster: ClusterView): Findings {
  const waiting = cluster.hosts.filter(
    (view) => findMoved(cluster, view)?.isLearner && cannotMoveLearner(view.version),
  );
  const [first] = waiting;
  if (first === undefined) return [];
  const name = quote(first.name);
  return stop('learner-moves', waiting, {
    what: t`${formatList(waiting, t`has`, t`have`)} not been promoted yet and cannot change address in this etcd version.`,
    why: t`etcd would never promote it to a voting member. This is fixed in ${formatAlternatives(['3.5.31', '3.6.12'])}.`,
    remedy: [
      t`Let it finish joining at its previous address:`,
      `etcd-wizard member add ${cluster.profileArg} ${name}`,
      t`If that address is no longer available, replace the member:`,
      `etcd-wizard member replace ${cluster.profileArg} ${name}`,
    ],
  });
}
