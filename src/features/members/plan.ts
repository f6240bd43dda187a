/**
 * Plans `member add`, `member remove` and `member replace`: adds the membership steps and their checks to the hosts' usual
 * actions. A new member joins as a learner. It has no vote then, so a slow or broken one cannot stop the cluster. Pure.
 */

import { formatList, formatTolerance } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote, quoteAll } from '../../base/quote.ts';
import { formatRetry } from '../../base/suggested-command.ts';
import { findKnownFaults } from '../../etcd/known-faults.ts';
import { formatMemberId, getQuorum, type MemberIdentity } from '../../etcd/members.ts';
import { isHttp } from '../../etcd/peer-tls.ts';
import { findNewestPatch } from '../../etcd/release-table.ts';
import { readClusterName } from '../../etcd/render.ts';
import { planAction } from '../../plan/action.ts';
import { getPresentVersion } from '../../plan/archive-actions.ts';
import { type Findings, flattenFindings, note, stop, warn } from '../../plan/finding.ts';
import { planJobRemovals } from '../../plan/host-jobs.ts';
import type { OperationPlan } from '../../plan/operation.ts';
import { planGuardRemoval } from '../../plan/package-guard.ts';
import { listAdopted, noteKept, stopForAdopted } from '../../plan/preflight/adopted.ts';
import { NO_MEMBER_LIST } from '../../plan/preflight/identity.ts';
import { findOutage } from '../../plan/safety/find-outage.ts';
import { planMemberStop, planMoveAside } from '../../plan/stop-member.ts';
import type { Action } from '../../plan/types.ts';
import { adviseSystemUpgrade, formatUpgradeCommand, toUpgradeTarget } from '../../plan/upgrade-command.ts';
import type { ClusterView } from '../../plan/view.ts';
import type { ProfileHost } from '../../profile/schema.ts';
import { getLayout, getRuntime } from '../../runtimes/index.ts';
import { listDataFolders } from '../../runtimes/layout.ts';
import { arrangeJoins } from './join-steps.ts';
import { checkJoiningVersion } from './joining-version.ts';
import { keepRevocations, restartBeforeRemoval } from './revocation-steps.ts';
import { describeMissingQuorum, isServingCluster, type ServingCluster } from './serving-cluster.ts';

/** A change of members, as the `member` command asks for it. The run's profile already has the resulting hosts. */
export interface MemberChange {
  /** Runs this change again. */
  command: string;
  /** The member that leaves, as the profile knew it. */
  leaves?: MemberIdentity;
  /** The hosts of the profile that become members, in that order. Never empty. */
  joins?: readonly string[];
  /** The leaving member's host, on which etcd is shut down. Absent if the new member runs on the same host. */
  retires?: ProfileHost;
  /** Client URLs of the cluster as the profile had them before. */
  formerUrls: string[];
  /** `--despite-faults`: go on although this etcd version has a known bug with membership changes. */
  acceptsFaults?: boolean;
  /** An interrupted run has begun this change, and decided which member leaves. */
  continues?: true;
  /** The decimal ID of the member that leaves. Absent if none leaves, or until settle.ts has decided. */
  leavingId?: string;
  /** The member that leaves still serves requests. */
  leavingServes?: boolean;
  /** Other members that are down. A removal goes on without them. */
  skipped?: string[];
  /** An earlier `member update` has not finished. */
  isMidMove?: true;
}

/**
 * Guard: members are changed only by the member list of a quorum. Every plan passes here, also the second one under the
 * lock, by which time the quorum may be gone.
 */
export const planMemberChange = (change: MemberChange): OperationPlan => ({
  check(cluster) {
    const { input, profileArg } = cluster;
    if (!isServingCluster(cluster))
      return stop(NO_MEMBER_LIST, [], describeMissingQuorum(input.profile.name, profileArg, input.observed));
    return [
      checkAdopted(cluster, change),
      change.joins !== undefined && checkControlPlane(cluster),
      checkMembershipBug(cluster, change),
      checkJoiningVersion(cluster, change.command),
    ];
  },
  arrange: (cluster, actions) =>
    isServingCluster(cluster)
      ? { actions: arrange(cluster, change, actions), findings: flattenFindings(describeChange(cluster, change)) }
      : { actions: [] },
});

/** Orders the actions: the removal, then the shutdown of the former host, then the joins. */
function arrange(cluster: ServingCluster, change: MemberChange, actions: Action[]): Action[] {
  const removal = planRemoval(cluster);
  const joining = (change.joins ?? []).flatMap((name) => cluster.hosts.filter((view) => view.name === name));
  const isRemoval = joining.length === 0;
  if (!isRemoval) return [...removal, ...planRetirement(cluster), ...arrangeJoins(cluster, joining, actions)];
  const updates = change.skipped ? keepRevocations(cluster, actions) : actions;
  const restartingLast = [...removal, ...updates, ...planRetirement(cluster)];
  if (!change.retires || findOutage(cluster, restartingLast) === undefined) return restartingLast;
  const restartingFirst = [...restartBeforeRemoval(cluster, updates), ...removal, ...planRetirement(cluster)];
  return findOutage(cluster, restartingFirst) === undefined ? restartingFirst : restartingLast;
}

const planRemoval = ({ leaving }: ClusterView): Action[] =>
  leaving === undefined
    ? []
    : // A member that has never started has no name.
      planAction('member-remove', leaving.name || formatMemberId(leaving.id), {
        title: t`remove it from the cluster`,
        why: t`The other members keep running; its data stays on its host.`,
        commands: [quoteAll(['etcdctl', 'member', 'remove', formatMemberId(leaving.id)])],
        memberId: leaving.id,
        ...(leaving.clientUrls[0] !== undefined && { clientUrl: leaving.clientUrls[0] }),
        // Rounds run in order, and the default is 1, so the removal comes before the hosts' other actions.
        round: 0,
      });

/** Describes the change, with the quorum before and after it, and warns of hosts that are off and of a needless replacement. */
function describeChange(
  { input: { observed, leavingHost: inspectedOldHost }, leaving }: ServingCluster,
  change: MemberChange,
): Findings {
  const { retires, skipped } = change;
  const voters = observed.members.filter(({ name, isLearner }) => !isLearner && name !== '').map(({ name }) => name);
  // In a replacement, the new member may have the name of a current voter.
  const newcomers = change.joins?.filter((name) => leaving !== undefined || !voters.includes(name));
  // An earlier run was interrupted after all new members were promoted.
  if (newcomers?.length === 0) return [];
  const names = newcomers ?? [leaving?.name ?? ''];
  const stayingCount = voters.filter((each) => !newcomers?.includes(each)).length;
  const isRemoval = newcomers === undefined;
  return [
    note('member-change', names, {
      ...summarizeChange(leaving?.name, newcomers, stayingCount),
      ...(isRemoval && { isLoss: true }),
    }),
    retires !== undefined &&
      inspectedOldHost === undefined &&
      warn('former-host-off', [retires], {
        what: t`${retires.name} could not be reached or inspected, so etcd will not be shut down on that host.`,
        why: t`If the host comes back, the members reject it. Disable the service on that host.`,
      }),
    skipped !== undefined &&
      warn('members-off', skipped, {
        what: t`${formatList(skipped, t`does`, t`do`)} not respond and ${skipped.length === 1 ? t`is left unchanged` : t`are left unchanged`}.`,
        why: t`${leaving?.name || t`The member`} can still be removed.`,
      }),
    leaving !== undefined &&
      !isRemoval &&
      change.leavingServes &&
      warn('replaces-healthy', names, {
        what: t`${leaving.name} is working but will be replaced anyway.`,
        why: t`Its data is moved aside, and it resyncs from the other members.`,
        isLoss: true,
      }),
  ];
}

/**
 * @param leavingName undefined if no member leaves; empty for one that has never started
 * @param newcomers undefined for a removal
 * @param stayingCount the number of voting members that stay
 */
function summarizeChange(
  leavingName: string | undefined,
  newcomers: readonly string[] | undefined,
  stayingCount: number,
): { what: string; why: string } {
  const quorumDuring = describeQuorum(stayingCount);
  const quorumAfter = describeQuorum(stayingCount + (newcomers?.length ?? 0));
  if (newcomers === undefined)
    return {
      what: t`${leavingName || t`A member`} leaves; the other members keep running.`,
      why: t`Afterward, ${quorumAfter}.`,
    };
  const names = formatList(newcomers);
  if (leavingName !== undefined)
    return {
      what: t`${leavingName || t`A member`} leaves, and ${names} joins as a new member.`,
      why: t`During the change, ${quorumDuring}; afterward, ${quorumAfter}.`,
    };
  return {
    what: newcomers.length > 1 ? t`${names} join one after another.` : t`${names} has no vote until it has caught up.`,
    why: t`Until then, as now, ${quorumDuring}; afterward, ${quorumAfter}.`,
  };
}

/** "quorum is 2 of 3 (tolerates 1 failure)" */
export function describeQuorum(members: number): string {
  const needed = getQuorum(members);
  return t`quorum is ${needed} of ${members} (${formatTolerance(members - needed)})`;
}

/** Added to the name of a replaced host if the new host has the same name. */
export const OLD_HOST_SUFFIX = t` (old)`;

/**
 * Stops etcd on the host of the member that leaves, and moves its data aside. A host that could not be reached, or that has
 * another cluster's configuration by now, is left alone.
 */
function planRetirement({ input }: ClusterView): Action[] {
  const { leavingHost, profile, stamp, state } = input;
  if (leavingHost === undefined) return [];
  const { host, facts } = leavingHost;
  const layout = getLayout(profile, { name: host.name, init: facts.init });
  // An interrupted run may have parked a static pod's manifest already.
  const configText = (facts.files[layout.confFile] ?? facts.files[layout.stagedConfFile ?? ''])?.content;
  const configCluster = configText === undefined ? undefined : readClusterName(configText);
  const { name } = host;
  const dataFolders = listDataFolders(layout);
  const hasData = dataFolders.some((path) => facts.dataDirs[path]?.exists && !facts.dataDirs[path].empty);
  // An adopted member (set up without the wizard) has this cluster's data, but no wizard configuration until a replay.
  const adopted =
    configCluster === undefined && hasData ? state.adopted?.[name.replace(OLD_HOST_SUFFIX, '')] : undefined;
  if (configCluster !== profile.name && !adopted) return [];
  const serviceName = adopted?.service ?? layout.serviceName;
  // An adopted static pod still has a manifest to move aside.
  const hasConfiguration = !adopted || getRuntime(layout).usesKubelet;
  return [
    ...planMemberStop(name, { ...layout, serviceName }, facts.init, t`stop etcd permanently`),
    ...planJobRemovals(input, { name, facts }, t`It is no longer a member.`),
    ...planGuardRemoval({ name, facts }, t`It is no longer a member.`),
    // The configuration is moved last, because a resumed run recognizes the host as this cluster's by it.
    ...[...dataFolders, ...(hasConfiguration ? [layout.stagedConfFile ?? layout.confFile] : [])].flatMap((from) =>
      planMoveAside(name, layout, from, stamp),
    ),
  ];
}

/**
 * Checks for adopted members that have had no replay yet. A new member cannot join those that talk to their peers without TLS.
 */
function checkAdopted(cluster: ServingCluster, { joins, leavingServes }: MemberChange): Findings {
  const { input, leaving, profileArg } = cluster;
  const hasPlainPeers = input.observed.members.some(({ peerUrls }) => peerUrls.some(isHttp));
  if (joins === undefined || !hasPlainPeers)
    return noteKept(
      listAdopted(cluster),
      t`Only the membership change is applied now. The rest is applied on the next replay.`,
    );
  // A replay inspects every host, so a member that is down has to be removed before it.
  const removalSteps = leaving &&
    !leavingServes && [
      t`Remove ${leaving.name} first, run a replay, then add the new member:`,
      `etcd-wizard member remove ${profileArg} ${quote(leaving.name)}`,
    ];
  return stopForAdopted(
    cluster,
    t`They communicate without TLS, which a new member cannot do.`,
    removalSteps || undefined,
  );
}

/**
 * Stops the plan for a Kubernetes control plane. There, kubeadm creates the certificates, the manifest and the member when a
 * node joins.
 */
export function checkControlPlane({ hosts, leaving, profileArg }: ClusterView): Findings {
  const views = hosts.filter(({ isControlPlane }) => isControlPlane);
  if (views.length === 0) return [];
  return stop('control-plane-members', views, {
    what: t`${formatList(views, t`belongs`, t`belong`)} to a Kubernetes control plane, where kubeadm adds the members.`,
    why: t`A member added by the wizard would have no Kubernetes on its host.`,
    remedy: [
      ...(leaving ? [t`Remove the old member:`, `etcd-wizard member remove ${profileArg} ${quote(leaving.name)}`] : []),
      t`Join the new node; this prints the join command:`,
      'kubeadm token create --print-join-command --certificate-key "$(kubeadm init phase upload-certs --upload-certs | tail -n 1)"',
      t`Then adopt the cluster again.`,
    ],
  });
}

/**
 * Stops the plan for an etcd version with the known fault `promoted-learners`, which can keep members from starting after later
 * membership changes.
 */
function checkMembershipBug(cluster: ServingCluster, change: MemberChange): Findings {
  const { input, leaving, hosts } = cluster;
  if (change.acceptsFaults) return [];
  // If all new members are listed already, an interrupted run has added them, and the remaining steps are harmless.
  const isListed = (name: string) => input.observed.members.some((member) => member.name === name);
  if (leaving === undefined && change.joins?.every(isListed)) return [];
  const versions = hosts.flatMap((view) => getPresentVersion(view) ?? []);
  const [faultyVersion] = versions.filter((version) => findFault(version) !== undefined);
  if (faultyVersion === undefined) return [];
  const fixedVersion = findNewestPatch(faultyVersion) ?? faultyVersion;
  const target = toUpgradeTarget(cluster, leaving?.name);
  const upgrade = formatUpgradeCommand(target, fixedVersion);
  return stop(
    'release-breaks-members',
    hosts.filter((view) => getPresentVersion(view) === faultyVersion),
    {
      what: `etcd ${faultyVersion}: ${findFault(faultyVersion)?.harm}`,
      why: t`Everything works at first. Then each member fails on its next start, until quorum is lost.`,
      remedy: [
        ...(upgrade === undefined
          ? [
              adviseSystemUpgrade(target) ??
                t`First upgrade every member to etcd ${fixedVersion}, using the method that installed etcd on these hosts.`,
            ]
          : [t`Upgrade to ${fixedVersion} first:`, upgrade]),
        t`Or change the members anyway, and upgrade before any of them restarts:`,
        formatRetry(change.command, { '--despite-faults': true }),
      ],
    },
  );
}

const findFault = (version: string) => findKnownFaults(version).find(({ id }) => id === 'promoted-learners');
