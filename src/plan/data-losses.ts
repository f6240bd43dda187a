/** Compares the data that a plan sets aside with the data that the cluster has afterward. Pure. */

import { formatCount, formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { hasKnownMember } from '../etcd/member-id.ts';
import { formatMemberId, getQuorum } from '../etcd/members.ts';
import type { SnapshotContent } from '../etcd/snapshot-file.ts';
import { isRestore } from './allowed.ts';
import { listGuardedDisks, listMissingFormerDisks } from './disks/missing.ts';
import { type Findings, flattenFindings, note, warn } from './finding.ts';
import { isPackageDefault } from './foreign-etcd.ts';
import type { PlanInput } from './input.ts';
import { listPresentVoters } from './safety/find-outage.ts';
import type { ActionOf, Plan } from './types.ts';
import { buildClusterView, type ClusterView, type HostView } from './view.ts';

interface ReadData {
  host: string;
  content: SnapshotContent;
}

interface UnreadData {
  host: string;
  problem: string;
}

export type DataReading = ReadData | UnreadData;

/** A point in a cluster's history. Revisions are comparable only between two restores, each of which gives the members new IDs. */
export interface RestorePoint {
  revision: number;
  /** Hexadecimal. */
  memberIds: string[];
}

export interface RestoredData extends RestorePoint {
  /** The plan already says how far the serving members are ahead. */
  isCompared: boolean;
}

interface Comparison {
  readings: readonly DataReading[];
  /** Set if this plan replaces the cluster's data. */
  restored: RestorePoint | undefined;
  /** The restores that left hosts out, the latest last. */
  earlier: readonly RestorePoint[];
}

/** A compaction removes the last change if that was a deletion. */
const getRevision = ({ revision, compacted }: SnapshotContent): number => Math.max(revision, compacted);

export const toRestorePoint = (content: SnapshotContent): RestorePoint => ({
  revision: getRevision(content),
  memberIds: content.members.map(({ id }) => id),
});

interface DataFolder {
  host: string;
  from: string;
  /** What to report if the folder has no data. */
  problemIfEmpty?: string;
}

/** The data that the plan moves aside or leaves behind. An uninstall keeps nothing to compare with. */
export function listDataToRead(input: PlanInput, plan: Plan, restored?: RestoredData): (DataFolder | UnreadData)[] {
  if (plan.removal || plan.actions.length === 0) return [];
  const known = restored?.isCompared ? (input.observed?.serving ?? []) : [];
  const moves = plan.actions.filter((action) => action.kind === 'move-aside');
  const moved = moves.filter((move) => isDataFolder(input, move));
  const left = buildClusterView(input).hosts.flatMap(listDataLeftBehind);
  return [...moved, ...left].filter(({ host }) => !known.includes(host));
}

/** A member that gets new data in a new folder leaves its old data where it is. */
function listDataLeftBehind(view: HostView): (DataFolder | UnreadData)[] {
  const { name: host, returns, current, layout } = view;
  const from = current?.ETCD_DATA_DIR;
  if (!returns || from === undefined || from === layout.dataDir) return [];
  const missing = listMissingFormerDisks(view);
  if (missing.length === 0) return [{ host, from }];
  const problem = t`Its disk is not mounted at ${formatList(missing)}.`;
  // A member that does not wait for the disk may have its data below the mount point.
  const isGuarded = missing.some((point) => listGuardedDisks(view).includes(point));
  return [isGuarded ? { host, problem } : { host, from, problemIfEmpty: problem }];
}

function isDataFolder({ facts, retired }: PlanInput, { host, from }: ActionOf<'move-aside'>): boolean {
  const own = retired?.host.name === host ? retired.facts : facts.find((each) => each.host === host);
  const process = own?.etcdProcesses.find(({ dataDir }) => dataDir === from);
  if (process !== undefined) return !isPackageDefault(process);
  return own?.dataDirs[from]?.exists === true;
}

export function withDataLosses(input: PlanInput, plan: Plan, { readings, restored, earlier }: Comparison): Plan {
  const cluster = buildClusterView(input);
  const read = readings.filter((each) => 'content' in each);
  const unread = readings.filter((each) => 'problem' in each);
  const atStake = read.filter((data) => getRevision(data.content) > 1 && !isKept(input, data));
  const points = restored ? [restored] : earlier;
  const findPoint = ({ content }: ReadData) => points.findLast(({ memberIds }) => hasMember(content, memberIds));
  const listData = (point: RestorePoint | undefined) => atStake.filter((data) => findPoint(data) === point);
  return {
    ...plan,
    findings: flattenFindings([
      restored && adviseStart(cluster, read),
      points.map((point) => warnOfNewer(listData(point), point)),
      listData(undefined).map(warnOfSeparate),
      describeUnread(cluster, plan, unread),
      plan.findings,
    ]),
  };
}

const hasMember = ({ members }: SnapshotContent, ids: readonly string[]): boolean =>
  hasKnownMember(members, { ids, token: undefined });

/** True for a copy of the data that the cluster goes on with. */
function isKept({ allowed, observed }: PlanInput, { host, content }: ReadData): boolean {
  // An interrupted run has restored it, and no member has started on it.
  if (allowed.newToken !== undefined) return hasKnownMember(content.members, { ids: [], token: allowed.newToken });
  // With --force-new-cluster a member keeps its own ID, and drops the others.
  const others = observed?.members.filter(({ name }) => name !== host) ?? [];
  const ids = others.map(({ id }) => formatMemberId(id));
  return hasMember(content, ids);
}

/** Once a restore has begun to exchange data, only finishing it brings the cluster back. */
function adviseStart(cluster: ClusterView, read: readonly ReadData[]): Findings {
  const { serves, input, hosts, profileArg } = cluster;
  if (serves || input.state.restore?.exchanges) return [];
  const voters = listPresentVoters(cluster);
  const unable = hosts.filter(
    ({ returns, facts, layout }) => !returns || !facts.dataDirs[layout.walDir ?? layout.dataDir]?.hasWal,
  );
  const able = read.filter(({ host }) => voters.includes(host) && unable.every(({ name }) => name !== host));
  const majority = able
    .map((one) => able.filter(({ content }) => hasMember(content, toRestorePoint(one.content).memberIds)))
    .find((group) => group.length >= getQuorum(voters.length));
  if (majority === undefined) return [];
  const names = majority.map(({ host }) => host);
  return warn('start-instead', names, {
    what: t`The data is still on ${formatList(names)}. Unless it is damaged, getting etcd to run there loses nothing.`,
    why: '',
    remedy: [t`To repair and start the members instead:`, `etcd-wizard doctor ${profileArg} --fix`],
    isLoss: true,
  });
}

function warnOfNewer(all: readonly ReadData[], point: RestorePoint): Findings {
  const listFrom = (least: number) =>
    all.filter(({ content }) => getRevision(content) >= least).map(({ host }) => host);
  const revision = Math.max(0, ...all.map(({ content }) => getRevision(content)));
  if (revision <= point.revision) return [];
  return warn('newer-data', listFrom(point.revision + 1), {
    what: t`The data on ${formatList(listFrom(revision))} is ${formatCount(revision - point.revision, 'revision')} newer than the restored data. The cluster will not have those changes.`,
    why: t`It is at revision ${revision}, and the restored data ends at ${point.revision}. Nothing is deleted.`,
    isLoss: true,
  });
}

const warnOfSeparate = ({ host, content }: ReadData): Findings =>
  warn('separate-data', [host], {
    what: t`The data on ${host}, at revision ${getRevision(content)}, may have changes that the cluster will not have.`,
    why: t`The revisions cannot be compared: a restore came in between, or it is another cluster’s data. Nothing is deleted.`,
    isLoss: true,
  });

function describeUnread(cluster: ClusterView, { findings }: Plan, unread: readonly UnreadData[]): Findings {
  const { serves, input, hosts } = cluster;
  // A rescue reports the survivors that it could not read.
  const reported = findings.some(({ id }) => id === 'data-unread') ? hosts.map(({ name }) => name) : [];
  // A quorum has every write that one of its members has acknowledged.
  const replicas = serves && !isRestore(input) ? listPresentVoters(cluster) : [];
  return unread.map(({ host, problem: why }) => {
    if (reported.includes(host)) return [];
    if (replicas.includes(host) || host === input.retired?.host.name)
      return note('data-unread', [host], { what: t`The data on ${host} could not be read.`, why });
    return warn('data-unread', [host], {
      what: t`The data on ${host} could not be read, and may be newer.`,
      why,
      isLoss: true,
    });
  });
}
