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
import type {
  BrokenLink,
  ClusterHealth,
  Fault,
  HealthContext,
  MemberHealth,
  ReleaseWarning,
  Sample,
  Warning,
} from './types.ts';

/** etcd itself logs "apply request took too long" above this (DefaultWarnApplyDuration). */
export const SLOW_LATENCY_MS = 100;
/** etcd refuses requests when this many entries are committed but not applied (maxGapBetweenApplyAndCommitIndex). */
const MAX_APPLY_GAP = 5000;

/** This phrase is exported so that the app can replace it with the key that starts a defragmentation. */
export const RUN_DEFRAG = t`run "defrag"`;

interface ClusterView {
  /** Names of voting members that were not sampled. */
  unseen: readonly string[];
  clusterId: string | undefined;
  leaderId: string | undefined;
  forecast: Forecast | undefined;
  brokenLinks: readonly BrokenLink[];
  options: HealthContext;
}

/**
 * Gives each member its warnings, and lists the cluster's. Each fault is reported once. The cluster's warning is
 * preferred, because it covers all members and names the next step.
 */
export function collectWarnings(
  members: readonly MemberHealth[],
  view: ClusterView,
): Pick<ClusterHealth, 'members' | 'remarks'> {
  const clusterWarnings = listClusterWarnings(members, view).map(toWarning);
  const clusterFaults = clusterWarnings.flatMap(({ faults = [] }) => faults);
  return {
    members: members.map((member) => ({
      ...member,
      remarks: omitRepeats(listMemberWarnings(member, view).map(toWarning), clusterFaults),
    })),
    remarks: clusterWarnings.map(({ text }) => text),
  };
}

const toWarning = (warning: Warning | string): Warning => (typeof warning === 'string' ? { text: warning } : warning);

function omitRepeats(warnings: readonly Warning[], earlierFaults: readonly Fault[]): string[] {
  const reported = new Set(earlierFaults);
  return warnings.flatMap(({ text, faults = [] }) => {
    if (faults.length > 0 && faults.every((fault) => reported.has(fault))) return [];
    for (const fault of faults) reported.add(fault);
    return text;
  });
}

/** The sample's error, unless it is about an expired certificate, whose own warning says more. */
function getErrorWarning({ error, failure, chain, at }: Sample): string | undefined {
  const isExpired = failure === 'server-certificate' && chain.some(({ notAfter }) => notAfter < at);
  return isExpired ? undefined : error;
}

function listMemberWarnings(member: MemberHealth, { clusterId, leaderId, options }: ClusterView): (Warning | string)[] {
  const { name, sample, renewalFailure } = member;
  const warnings: (Warning | string)[] = [];
  const error = getErrorWarning(sample);
  if (error !== undefined) warnings.push(error);
  const isInOtherCluster = sample.clusterId !== undefined && sample.clusterId !== clusterId;
  if (isInOtherCluster)
    warnings.push(t`belongs to a different cluster: it was started with another token or another cluster’s data`);
  if (member.up && sample.alarms.length > 0)
    warnings.push({ text: t`alarm ${sample.alarms.join(', ')}`, faults: ['alarm'] });
  if (sample.complaint !== undefined) warnings.push({ text: sample.complaint, faults: classifyComplaint(sample) });
  for (const text of listExpiryWarnings(member)) warnings.push({ text, faults: [`expiry of ${name}`] });
  if (renewalFailure !== undefined)
    warnings.push(t`certificate renewal is failing on its host. ${renewalFailure} Run the doctor to find out why.`);
  const failedJobs = options.features?.flatMap(({ failures = [] }) => failures) ?? [];
  warnings.push(...failedJobs.flatMap((job) => (job.member === name ? (job.text ?? []) : [])));
  return member.up ? [...warnings, ...listRunningMemberWarnings(member, leaderId)] : warnings;
}

/** etcd lists a missing leader and its alarms among the errors of its status. */
function classifyComplaint({ leaderId, alarms, quorumRead, ignoresWrites }: Sample): Fault[] {
  if (leaderId === '0') return ['no-leader'];
  // CORRUPT makes reads fail, too. NOSPACE does not, so a failed read then has another cause.
  const hasOtherCause = ignoresWrites || (quorumRead === false && !alarms.includes('CORRUPT'));
  return alarms.length > 0 && !hasOtherCause ? ['alarm'] : [];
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
function listRunningMemberWarnings(member: MemberHealth, leaderId: string | undefined): string[] {
  const { sample, lag, role } = member;
  const warnings: string[] = [];
  if (member.plainPeer === 'mismatched')
    warnings.push(t`its peer port does not use TLS: other members cannot connect to it, but anyone else can`);
  // Plain HTTP on the client port has its own warning.
  if (member.plainPeer === 'listed' && sample.tls !== 'plain')
    warnings.push(t`its peer port does not use TLS: traffic between members is unencrypted`);
  // etcd reports the leader ID "0" if a member has no leader.
  const seesOtherLeader = leaderId !== undefined && ![undefined, '0', leaderId].includes(sample.leaderId);
  if (seesOtherLeader) warnings.push(t`sees a different leader: an election is in progress, or it is partitioned`);
  if (lag !== undefined && lag > MAX_APPLY_GAP) warnings.push(t`${lag} entries behind the leader`);
  const unappliedEntries = (sample.raftIndex ?? 0) - (sample.raftAppliedIndex ?? sample.raftIndex ?? 0);
  if (unappliedEntries > MAX_APPLY_GAP)
    warnings.push(t`${unappliedEntries} entries waiting to be applied: its disk or CPU cannot keep up`);
  // The fastest of the last few samples counts, so that a single slow response gives no warning.
  if (sample.latencyMs !== undefined && (sample.fastestMs ?? sample.latencyMs) > SLOW_LATENCY_MS)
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

function listClusterWarnings(members: readonly MemberHealth[], view: ClusterView): (Warning | string)[] {
  const { unseen, leaderId, forecast, options } = view;
  const up = members.filter((member) => member.up);
  // The list begins with the operations that are running or unfinished.
  const warnings: (Warning | string)[] = describeProgress(options);
  if (leaderId === undefined && up.some(({ sample }) => sample.leaderId !== undefined))
    warnings.push({ text: t`no leader: the cluster cannot accept writes`, faults: ['no-leader'] });
  warnings.push(...describeBrokenLinks(view.brokenLinks, members));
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

function listDatabaseWarnings(members: readonly MemberHealth[], forecast: Forecast | undefined): (Warning | string)[] {
  const warnings: (Warning | string)[] = [];
  const alarms = new Set(members.flatMap((member) => member.sample.alarms));
  if (alarms.has('NOSPACE'))
    warnings.push({
      text: t`NOSPACE alarm: the database is full, so etcd accepts only reads and deletes; ${RUN_DEFRAG} to compact it, defragment it and disarm the alarm`,
      faults: ['alarm'],
    });
  else if (forecast !== undefined && forecast.days <= FORECAST_DAYS)
    warnings.push(
      forecast.days === 0
        ? t`the database will be full within a day: it is growing by ${formatBytes(forecast.bytesPerDay)} per day`
        : t`the database will be full in about ${formatCount(forecast.days, 'day')}: it is growing by ${formatBytes(forecast.bytesPerDay)} per day`,
    );
  if (alarms.has('CORRUPT'))
    warnings.push({
      text: t`CORRUPT alarm: the members’ data is inconsistent; the doctor shows how to find and replace the corrupt member`,
      faults: ['alarm'],
    });
  return warnings;
}

function listMembershipWarnings({ expected, listedMembers }: HealthContext): string[] {
  if (expected === undefined || listedMembers === undefined) return [];
  const warnings: string[] = [];
  // etcd lists a member without a name until its first start.
  const surplus = compareMemberList(listedMembers, expected).surplus.map(
    ({ name, peerUrls }) => name || peerUrls.join(', '),
  );
  if (surplus.length > 0)
    warnings.push(
      t`the cluster has ${formatCount(surplus.length, 'member')} not listed in the profile: ${surplus.join(', ')}`,
    );
  const absent = expected.flatMap((each) => (findListed(listedMembers, each)?.name ? [] : each.name));
  if (absent.length > 0) warnings.push(t`not a cluster member, or never started: ${absent.join(', ')}`);
  return warnings;
}

function listFeatureWarnings(members: readonly MemberHealth[], { features = [] }: HealthContext): (Warning | string)[] {
  // Every feature reports that no host could be asked, so only the first such warning is shown.
  const warnings: (Warning | string)[] = features.flatMap(({ unchecked }) => unchecked ?? []).slice(0, 1);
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

/** Names each pair of members once. The member with the most broken links comes first, so that it needs one line. */
function describeBrokenLinks(links: readonly BrokenLink[], members: readonly MemberHealth[]): string[] {
  // A member whose peer port lacks TLS has a warning that says why the others cannot connect.
  const plainNames = members.flatMap(({ name, plainPeer }) => (plainPeer === 'mismatched' ? name : []));
  const unexplained = links.filter(({ to }) => !plainNames.includes(to));
  const isMutual = ({ from, to }: BrokenLink) => unexplained.some((each) => each.from === to && each.to === from);
  const linksByMember = [...groupBy(unexplained, ({ from }) => from)].sort(([, a], [, b]) => b.length - a.length);
  const reportedNames = new Set<string>();
  return linksByMember.flatMap(([from, own]) => {
    const newLinks = own.filter((link) => !(isMutual(link) && reportedNames.has(link.to)));
    reportedNames.add(from);
    return [...groupBy(newLinks, (link) => (isMutual(link) ? 'mutual' : 'one-way'))].map(([kind, group]) => {
      const text = t`${from} cannot reach the peer port of ${group.map(({ to }) => to).join(', ')}`;
      return kind === 'mutual' ? t`${text}, and vice versa` : text;
    });
  });
}

/** A member's warnings, preceded by its connection error unless one of them already quotes it. */
export function listWarnings({ sample, remarks }: MemberHealth): readonly string[] {
  const error = getErrorWarning(sample);
  return error === undefined || remarks.some((remark) => remark.includes(error)) ? remarks : [error, ...remarks];
}

/** Every warning of a report as one line. `health` and the doctor both show this list. */
export const listAllWarnings = ({ members, remarks, release }: ClusterHealth): string[] => [
  ...members.flatMap((member) => listWarnings(member).map((each) => `${member.name}: ${each}`)),
  ...remarks,
  ...(release ? [formatReleaseWarning(release)] : []),
];

/** @param key the key that opens the upgrade page; absent outside the app */
export function formatReleaseWarning({ text, better, command, instead }: ReleaseWarning, key?: string): string {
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
