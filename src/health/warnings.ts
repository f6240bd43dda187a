/** Warnings about members and cluster, worst first, with their thresholds. Pure. */

import { formatBytes, formatCount, formatRelativeTime } from '../base/format.ts';
import { groupBy } from '../base/group.ts';
import { t } from '../base/language.ts';
import { compareMemberList, findListed } from '../etcd/members.ts';
import { compareMembers } from '../etcd/versions.ts';
import { countDaysLeft, isExpiryNear, isShortLived } from '../pki/expiry.ts';
import { describeProgress } from '../plan/unfinished.ts';
import { listOverSsh } from './contact.ts';
import { type Forecast, isNearQuota, isWorthDefragmenting } from './database-size.ts';
import type { BrokenLink, ClusterHealth, HealthContext, MemberHealth, ReleaseWarning } from './types.ts';

/**
 * etcd itself logs "apply request took too long" above this (DefaultWarnApplyDuration), milliseconds. Tests raise it.
 */
export const LATENCY = { slowMs: 100 };
/** etcd refuses requests when this many entries are committed but not applied (maxGapBetweenApplyAndCommitIndex). */
const MAX_APPLY_GAP = 5000;

/** This phrase is exported so that the app can replace it with the key that starts a defragmentation. */
export const RUN_DEFRAG = t`run "defrag"`;

export function listMemberWarnings(
  member: Omit<MemberHealth, 'remarks'>,
  {
    foreign: isInOtherCluster,
    leaderId,
    jobWarnings,
  }: { foreign: boolean; leaderId: string | undefined; jobWarnings: readonly string[] },
): string[] {
  const { sample, renewalFailure } = member;
  const warnings: string[] = [];
  if (sample.error !== undefined) warnings.push(sample.error);
  if (isInOtherCluster) warnings.push(t`belongs to a different cluster`);
  if (sample.complaint !== undefined) warnings.push(sample.complaint);
  warnings.push(...listExpiryWarnings(member));
  if (renewalFailure !== undefined)
    warnings.push(t`certificate renewal is failing on its host. ${renewalFailure} Run the doctor to find out why.`);
  warnings.push(...jobWarnings);
  const hasSampleFailed = sample.failedAt !== undefined;
  if (hasSampleFailed || isInOtherCluster) return warnings;
  return [...warnings, ...listRunningMemberWarnings(member, leaderId)];
}

function listExpiryWarnings({ daysLeft, isShortLived }: Pick<MemberHealth, 'daysLeft' | 'isShortLived'>): string[] {
  if (daysLeft === undefined) return [];
  // -1 stands for anything from a second to two days ago.
  if (daysLeft === -1) return [t`its certificate has expired`];
  if (daysLeft < 0) return [t`its certificate expired ${formatCount(-daysLeft, 'day')} ago`];
  if (!isExpiryNear(daysLeft, isShortLived)) return [];
  if (daysLeft === 0) return [t`its certificate expires today`];
  return [t`its certificate expires in ${formatCount(daysLeft, 'day')}`];
}

/** Warnings that apply only to a member that answered and belongs to this cluster. */
function listRunningMemberWarnings(member: Omit<MemberHealth, 'remarks'>, leaderId: string | undefined): string[] {
  const { sample, lag, role } = member;
  const warnings: string[] = [];
  // `mismatched`: its peers expect TLS. `listed`: the member list has an http URL too, so they can connect.
  if (member.plainPeer === 'mismatched')
    warnings.push(t`its peer port does not use TLS: other members cannot connect to it, but anyone else can`);
  // Plain HTTP on the client port has its own warning.
  if (member.plainPeer === 'listed' && sample.tls !== 'plain')
    warnings.push(t`its peer port does not use TLS: traffic between members is unencrypted`);
  if (sample.alarms.length > 0) warnings.push(t`alarm ${sample.alarms.join(', ')}`);
  // etcd reports the leader ID "0" if a member has no leader.
  const seesOtherLeader = leaderId !== undefined && ![undefined, '0', leaderId].includes(sample.leaderId);
  if (seesOtherLeader) warnings.push(t`sees a different leader: an election is in progress, or it is partitioned`);
  if (lag !== undefined && lag > MAX_APPLY_GAP) warnings.push(t`${lag} entries behind the leader`);
  const unappliedEntries = (sample.raftIndex ?? 0) - (sample.raftAppliedIndex ?? sample.raftIndex ?? 0);
  if (unappliedEntries > MAX_APPLY_GAP)
    warnings.push(t`${unappliedEntries} entries waiting to be applied: its disk or CPU cannot keep up`);
  // `fastestMs` is the lowest latency of the last few samples, so a single slow response gives no warning.
  if (sample.latencyMs !== undefined && (sample.fastestMs ?? sample.latencyMs) > LATENCY.slowMs)
    warnings.push(t`responding slowly (${Math.round(sample.latencyMs)} ms): slow disk, busy host or slow network`);
  warnings.push(...listSizeWarnings(member));
  if (role === 'learner') warnings.push(t`learner: cannot vote yet`);
  if (sample.tls === 'plain') warnings.push(t`plain HTTP: traffic is unencrypted and anyone can connect`);
  return warnings;
}

/** With the alarm NOSPACE the cluster has a warning already. */
function listSizeWarnings({ sample, quotaBytes }: Pick<MemberHealth, 'sample' | 'quotaBytes'>): string[] {
  const { dbBytes, dbInUseBytes, alarms } = sample;
  if (dbBytes === undefined || dbInUseBytes === undefined || alarms.includes('NOSPACE')) return [];
  const size = { dbBytes, dbInUseBytes };
  const warnings: string[] = [];
  if (quotaBytes !== undefined && isNearQuota(size, quotaBytes))
    warnings.push(
      t`its database is nearly full (${formatBytes(dbBytes)} of ${formatBytes(quotaBytes)}); once it is full, etcd rejects writes`,
    );
  if (isWorthDefragmenting(size, quotaBytes))
    warnings.push(t`${formatBytes(dbBytes - dbInUseBytes)} of its database is unused: ${RUN_DEFRAG} to reclaim it`);
  return warnings;
}

/** Forecasts beyond this are too uncertain to report. */
const FORECAST_DAYS = 90;

export function listClusterWarnings(
  members: readonly MemberHealth[],
  view: {
    /** Names of voting members that were not sampled. */
    unseen: readonly string[];
    leaderId: string | undefined;
    forecast: Forecast | undefined;
    brokenLinks: readonly BrokenLink[];
    options: HealthContext;
  },
): string[] {
  const { unseen, leaderId, forecast, options } = view;
  const up = members.filter((member) => member.up);
  // The list begins with the operations that are running or unfinished.
  const warnings = describeProgress(options);
  const clusters = new Set(members.flatMap((member) => member.sample.clusterId ?? []));
  if (clusters.size > 1)
    warnings.push(
      t`the endpoints belong to ${clusters.size} different clusters: a member was started with a different token or with another cluster’s data`,
    );
  if (leaderId === undefined && up.some(({ sample }) => sample.leaderId !== undefined))
    warnings.push(t`no leader: the cluster cannot accept writes`);
  warnings.push(...describeBrokenLinks(view.brokenLinks));
  warnings.push(...listDatabaseWarnings(members, forecast));
  warnings.push(...(options.warnings ?? []), ...listVersionWarnings(up));
  warnings.push(...listMembershipWarnings(options));
  if (unseen.length > 0) warnings.push(t`not checked: ${unseen.join(', ')}`);
  const membersOverSsh = listOverSsh(members);
  if (membersOverSsh.length > 0) warnings.push(formatDetour(membersOverSsh));
  warnings.push(...listFeatureWarnings(members, options));
  warnings.push(...listOtherCertificateWarnings(members, options));
  return warnings;
}

function listDatabaseWarnings(members: readonly MemberHealth[], forecast: Forecast | undefined): string[] {
  const warnings: string[] = [];
  const alarms = new Set(members.flatMap((member) => member.sample.alarms));
  if (alarms.has('NOSPACE'))
    warnings.push(
      t`NOSPACE alarm: the database is full, so etcd accepts only reads and deletes; ${RUN_DEFRAG} to compact it, defragment it and disarm the alarm`,
    );
  else if (forecast !== undefined && forecast.days <= FORECAST_DAYS)
    warnings.push(
      forecast.days === 0
        ? t`the database will be full within a day: it is growing by ${formatBytes(forecast.bytesPerDay)} per day`
        : t`the database will be full in about ${formatCount(forecast.days, 'day')}: it is growing by ${formatBytes(forecast.bytesPerDay)} per day`,
    );
  if (alarms.has('CORRUPT'))
    warnings.push(
      t`CORRUPT alarm: the members’ data is inconsistent; the doctor shows how to find and replace the corrupt member`,
    );
  return warnings;
}

/** Compares the cluster's own member list (`known`) with the profile's members (`expected`). */
function listMembershipWarnings({ expected, known }: HealthContext): string[] {
  if (expected === undefined || known === undefined) return [];
  const warnings: string[] = [];
  // etcd lists a member without a name until its first start.
  const surplus = compareMemberList(known, expected).surplus.map(({ name, peerUrls }) => name || peerUrls.join(', '));
  if (surplus.length > 0)
    warnings.push(
      t`the cluster has ${formatCount(surplus.length, 'member')} not listed in the profile: ${surplus.join(', ')}`,
    );
  const absent = expected.flatMap((each) => (findListed(known, each)?.name ? [] : each.name));
  if (absent.length > 0) warnings.push(t`not a cluster member, or never started: ${absent.join(', ')}`);
  return warnings;
}

function listFeatureWarnings(members: readonly MemberHealth[], { features = [] }: HealthContext): string[] {
  // Every feature reports that no host could be asked, so only the first such warning is shown.
  const warnings = features.flatMap(({ unchecked }) => unchecked ?? []).slice(0, 1);
  const samples = members.map(({ sample }) => sample);
  for (const feature of features)
    warnings.push(...(feature.listWarnings?.(samples) ?? []), ...(feature.warnings ?? []));
  return warnings;
}

/** Warns about the expiry of certificates that belong to no member, such as the CA. */
function listOtherCertificateWarnings(members: readonly MemberHealth[], options: HealthContext): string[] {
  const warnings: string[] = [];
  for (const { name, certificate } of options.extraCertificates ?? []) {
    if (members.some((member) => member.name === name)) continue;
    const days = countDaysLeft(certificate.notAfter, options.now);
    if (days < 0) warnings.push(t`${name} expired ${formatRelativeTime(certificate.notAfter, options.now)}`);
    else if (isExpiryNear(days, isShortLived(certificate, options.now)))
      warnings.push(t`${name} expires in ${formatCount(days, 'day')}`);
  }
  return warnings;
}

function describeBrokenLinks(links: readonly BrokenLink[]): string[] {
  return [...groupBy(links, ({ from }) => from)].map(
    ([from, own]) => t`${from} cannot reach the peer port of ${own.map(({ to }) => to).join(', ')}`,
  );
}

/** Every warning of a report as one line. `health` and the doctor both show this list. */
export const listAllWarnings = ({ members, remarks, release }: ClusterHealth): string[] => [
  ...members.flatMap(({ name, sample: { error }, remarks }) =>
    [...(error === undefined ? [] : [error]), ...remarks.filter((each) => each !== error)].map(
      (each) => `${name}: ${each}`,
    ),
  ),
  ...remarks,
  ...(release ? [formatReleaseWarning(release)] : []),
];

/** @param key the key that opens the upgrade page; absent outside the app */
export function formatReleaseWarning({ text, better, command, instead }: ReleaseWarning, key?: string): string {
  // `instead` says what to do if the hosts cannot run the recommended release (`better`).
  if (instead !== undefined) return `${text} ${instead}`;
  if (key !== undefined) return t`${text} Press ${key} to upgrade.`;
  if (command !== undefined) return t`${text} To upgrade: ${command}`;
  return better === undefined ? text : t`${text} Use ${better}.`;
}

/** Clients on this machine cannot use these members, which is no fault of the cluster. The doctor says the same. */
export const formatDetour = (names: readonly string[]): string =>
  t`this computer cannot reach ${names.join(', ')} directly: checked over SSH instead`;

function listVersionWarnings(up: readonly MemberHealth[]): string[] {
  const byVersion = groupBy(
    up.filter(({ sample }) => sample.version),
    ({ sample }) => sample.version ?? '',
  );
  if (byVersion.size < 2) return [];
  const distance = compareMembers([...byVersion.keys()]);
  const list = [...byVersion]
    .map(([version, members]) => `${version} (${members.map(({ name }) => name).join(', ')})`)
    .join(', ');
  if (distance === 'too-far')
    return [t`versions are too far apart: ${list}; members can differ by at most one minor version`];
  return [distance === 'upgrading' ? t`versions differ: ${list}; finish the upgrade` : t`versions differ: ${list}`];
}
