/**
 * Adds a restore's steps to a replay's plan. Each host restores the snapshot beside its current data while the cluster still runs.
 * Only then do the members stop and swap the two directories. Pure.
 *
 * Guard: lost hosts can form a second cluster. Every restore and rescue passes `planRestore`, which warns if the hosts that are
 * left out have a quorum among themselves.
 */

import { posix } from 'node:path';
import { formatCount, formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { quoteAll } from '../../../base/quote.ts';
import { formatRetry } from '../../../base/suggested-command.ts';
import { getQuorum, listMembers } from '../../../etcd/members.ts';
import { formatMoment } from '../../../etcd/snapshot-file.ts';
import type { StoredUsers } from '../../../etcd/stored-users.ts';
import { canBumpRevision } from '../../../etcd/versions.ts';
import { planAction } from '../../../plan/action.ts';
import type { RescueRecord } from '../../../plan/controller-state.ts';
import type { RestorePoint } from '../../../plan/data-losses.ts';
import { type Findings, note, stop, warn } from '../../../plan/finding.ts';
import type { OperationPlan } from '../../../plan/operation.ts';
import { planRequests } from '../../../plan/plan-requests.ts';
import { toRound } from '../../../plan/rounds.ts';
import type { Action, ActionKind } from '../../../plan/types.ts';
import type { ClusterView, HostView } from '../../../plan/view.ts';
import { getRestoredMark, getRestoreFolder } from '../../../runtimes/layout.ts';
import type { LostHost } from '../../../state/lost-hosts.ts';
import { checkRevocations, type SnapshotRevocations } from './check-revocations.ts';
import { checkStorageVersion } from './check-version.ts';
import { noteControlPlane } from './control-plane.ts';
import { planSnapshotUsers } from './users.ts';

/** Steps that run before the members stop. They leave a running member alone, and provide etcd's tools for the restore. */
const BEFORE_STOP: readonly ActionKind[] = ['install-package', 'send-archive', 'switch-etcd', 'ensure-user'];

export interface RestoreInput {
  /** Name of the snapshot file. */
  file: string;
  /** The snapshot's latest revision. */
  revision: number;
  /** Identifies the snapshot's data. The hosts' data is compared with it, to show what the restore loses. */
  point?: RestorePoint;
  /** When it was taken, epoch milliseconds; absent if the file name does not have it. */
  at?: number;
  /** The new cluster token. It also marks the restored data on each host. */
  token: string;
  /** How far the restore raises the revision, if etcd can. */
  revisionBump?: number;
  /** What the restore means for the programs that have data in the snapshot. */
  programFindings?: Findings;
  /** etcd's users in the snapshot. */
  users: StoredUsers;
  /** Absent before etcd 3.6. */
  storageVersion?: string;
  /** The certificate revocations that the snapshot lists. Absent if the user chose to skip them. */
  revocations?: SnapshotRevocations;
  /** Set if the restore is part of a rescue. */
  rescue?: RescueRecord;
  /** Former members that take no part. */
  leftOut?: LostHost[];
  /** How many members the cluster had, including those that are left out. */
  formerSize?: number;
  /** The user has typed the cluster's name, so its present data may be replaced. */
  isConfirmed: boolean;
  /** The cluster's current revision; absent if it does not answer, or if a restore has come after the snapshot. */
  present?: number;
  /** The cluster served clients when the file was checked. */
  isServing?: boolean;
  /** Runs this restore again. */
  command: string;
}

export const planRestore = (restore: RestoreInput): OperationPlan => ({
  restoredData: restore.point && { ...restore.point, isCompared: restore.isServing === true },
  check: (cluster) => [
    checkStorageVersion(cluster, restore.storageVersion, restore.command),
    describeRestore(cluster, restore),
    noteControlPlane(cluster, restore),
    warnOfSecondCluster(restore),
    warnOfSignatures(cluster, restore),
    restore.revocations && checkRevocations(cluster, restore.revocations, restore.command),
  ],
  arrange: (cluster, actions) => ({ actions: arrange(cluster, restore, actions) }),
});

function arrange(cluster: ClusterView, restore: RestoreInput, actions: Action[]): Action[] {
  const { stamp } = cluster.input;
  const isBeforeStop = ({ kind }: Action) => BEFORE_STOP.includes(kind);
  // A restore treats every member as a newcomer, except those that an interrupted run has finished.
  const replacedHosts = cluster.hosts.filter(({ getsNewData }) => getsNewData);
  const uploads = replacedHosts.flatMap((view) => planUploadAndRestore(cluster, view, restore));
  const firstHost = replacedHosts.find(({ name }) => name === uploads[0]?.host);
  const users = firstHost ? planSnapshotUsers(cluster.input.profile, restore.users, firstHost) : [];
  return [
    // Round 0 ends before any other action begins: their default round is 1.
    ...actions.filter(isBeforeStop).map((action) => ({ ...action, round: 0 })),
    ...users,
    // Every upload has the changed users, so it waits for them.
    ...(users.length > 0 ? toRound(0.5, uploads) : uploads),
    ...actions.flatMap((action) => {
      if (isBeforeStop(action)) return [];
      const view = replacedHosts.find(({ name }) => name === action.host);
      if (view === undefined) return [action];
      if (action.id === `stop-member:${action.host}`)
        return [
          {
            ...action,
            title: t`stop etcd`,
            why: t`Its data will be replaced, so SIGHUP ends it once it has closed its client port.`,
          },
        ];
      if (action.kind === 'move-aside') return [moveBeside(action, stamp)];
      // The new data goes in place after the old is moved aside, and before the new configuration, which marks the swap as done.
      // A control plane gets no configuration, so it may have only a start.
      const next = actions.find(({ host, kind }) => host === view.name && (kind === 'files' || kind === 'start'));
      return action === next ? [...planDataSwap(view), action] : [action];
    }),
  ];
}

/** Moves the old data next to its directory instead of into the backup folder. That rename takes no time and no space. */
function moveBeside(action: Extract<Action, { kind: 'move-aside' }>, stamp: string): Action {
  const to = `${action.from}.before-${stamp}`;
  return {
    ...action,
    to,
    why: t`Nothing is deleted; it is moved to ${to}.`,
    commands: [quoteAll(['mv', action.from, to])],
  };
}

/** Restores the snapshot next to the host's current data, unless an interrupted run has already done so. */
function planUploadAndRestore(cluster: ClusterView, view: HostView, restore: RestoreInput): Action[] {
  const { name, layout, facts, member } = view;
  const folder = getRestoreFolder(layout);
  if (facts.files[getRestoredMark(layout)]?.content?.trim() === restore.token) return [];
  // Members that begin at different revisions would disagree for good, so all of them bump it or none does.
  const bump = listHostsWithoutBump(cluster).length === 0 && restore.revisionBump;
  const members = listMembers(cluster.input.profile).map((each) => `${each.name}=${each.peerUrl}`);
  const flags = [
    ...['--name', name],
    ...['--initial-cluster', members.join(',')],
    ...['--initial-cluster-token', restore.token],
    ...['--initial-advertise-peer-urls', member.peerUrl],
    ...(bump ? ['--bump-revision', String(bump), '--mark-compacted'] : []),
  ];
  const data = posix.join(folder, 'data');
  return planAction('snapshot-restore', name, {
    title: t`upload the snapshot and restore it next to the current data`,
    why: t`Each member gets its own name and address in the restored data, and the cluster gets a new token so that former members cannot join.`,
    commands: [quoteAll(['etcdutl', 'snapshot', 'restore', restore.file, '--data-dir', data, ...flags])],
    folder,
    flags,
    token: restore.token,
    round: 0,
  });
}

const listHostsWithoutBump = ({ hosts }: ClusterView): HostView[] =>
  hosts.filter(({ version = '' }) => !canBumpRevision(version));

function planDataSwap({ name, layout, facts, isControlPlane }: HostView): Action[] {
  const folder = getRestoreFolder(layout);
  const { dataDir, walDir } = layout;
  // kubeadm's pod runs as root, unless its data has another owner.
  const { owner = 'root', group = 'root' } = facts.dataDirs[dataDir] ?? {};
  return planAction('snapshot-place', name, {
    title: t`move the new data to ${dataDir}`,
    why: t`The member starts with this data.`,
    commands: [quoteAll(['mv', posix.join(folder, 'data/member'), `${dataDir}/`])],
    folder,
    dataDir,
    ...(walDir !== undefined && { walDir }),
    ...(isControlPlane && { owner: owner === 'UNKNOWN' || group === 'UNKNOWN' ? 'root:root' : `${owner}:${group}` }),
  });
}

function describeRestore(cluster: ClusterView, restore: RestoreInput): Findings {
  const replacedHosts = cluster.hosts.filter(({ getsNewData }) => getsNewData);
  if (replacedHosts.length === 0) return [];
  const { input, serves: isServing } = cluster;
  const { revision, at, present: currentRevision, isConfirmed, command } = restore;
  const moment = at === undefined ? '' : `, ${formatMoment(new Date(at))}`;
  const lostRevisions =
    currentRevision !== undefined && currentRevision > revision ? currentRevision - revision : undefined;
  return [
    isServing &&
      !isConfirmed &&
      stop('cluster-serves', replacedHosts, {
        what: t`The cluster is working, and a restore would replace its data.`,
        why: t`Every change after revision ${revision}${moment} would be lost.`,
        remedy: [
          t`To restore anyway, specify the cluster name:`,
          formatRetry(command, { '--over': input.profile.name }),
        ],
      }),
    (isServing ? warn : note)('snapshot-restore', replacedHosts, {
      what: t`All members are restored to revision ${revision}${moment}.`,
      why: t`Every change acknowledged after that is lost${lostRevisions === undefined ? '' : t`: ${formatCount(lostRevisions, 'revision')} so far`}. The current data is moved aside on each host, not deleted.`,
      // The rescue of a cluster that is down has more exact warnings.
      ...((isServing || restore.rescue === undefined) && { isLoss: true }),
    }),
    restore.programFindings,
    warnOfRepeats(cluster, restore),
  ];
}

function warnOfRepeats(cluster: ClusterView, { revision }: RestoreInput): Findings {
  const hosts = listHostsWithoutBump(cluster);
  if (hosts.length === 0) return [];
  return warn('revision-repeats', hosts, {
    what: t`etcd on ${formatList(hosts)} is too old to bump the revision, so revisions after ${revision} will be reused.`,
    why: t`A program that watches keys can miss new changes without an error.`,
    remedy: [t`After the restore, restart the programs that watch keys, such as all Kubernetes components.`],
  });
}

/**
 * An external CA that is gone causes no error, and the restore would wait for its signatures forever. So the plan mentions
 * `--new-ca`.
 */
function warnOfSignatures(cluster: ClusterView, { command }: RestoreInput): Findings {
  if (planRequests(cluster)?.waiting === undefined) return [];
  return warn('restore-needs-signatures', [], {
    what: t`The restore needs signatures from your CA.`,
    why: '',
    remedy: [
      t`If the CA is gone for good, decline this plan to choose a new CA, or run:`,
      formatRetry(command, { '--new-ca': true }),
    ],
  });
}

/** Former members keep their data and still trust each other. Their start check needs a start, and an answer from this cluster. */
function warnOfSecondCluster({ leftOut = [], formerSize }: RestoreInput): Findings {
  if (formerSize === undefined || leftOut.length < getQuorum(formerSize)) return [];
  const names = formatList(leftOut);
  return warn('second-cluster', [], {
    what: t`If ${names} still run, or start without noticing this cluster, they form a second cluster.`,
    why: t`It has the old data and accepts writes that this cluster never sees.`,
    remedy: [
      t`Remove ${names} from every client’s endpoints. If one of them returns, run the doctor: it offers to stop the old member.`,
    ],
    isLoss: true,
  });
}
