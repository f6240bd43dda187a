/**
 * Checks that a restarted member comes back as itself, with the same IDs, data and member list. Pure.
 * The engine runs this check after each start (engine/apply/), and so does a repair of a hand-built cluster
 * (doctor/repair/run/).
 */

import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { type EtcdMember, formatMemberId } from './members.ts';

type ListedMember = Pick<EtcdMember, 'id' | 'name'>;

/** What a member reports of itself. IDs are decimal. */
export interface MemberState {
  name: string;
  clusterId: string;
  memberId: string;
  /** The revision of its own copy of the data. */
  revision: number;
  /** Absent if it refuses the request, as a learner may. */
  members?: readonly ListedMember[] | undefined;
  /** It completed a quorum read just before, so its revision and its member list are current. */
  hasQuorum: boolean;
}

/** What a member has to come back with. An absent field was not known, and is not compared. */
export type Baseline = Partial<Pick<MemberState, 'clusterId' | 'memberId' | 'revision' | 'members'>>;

export interface Difference {
  kind: 'cluster' | 'member' | 'revision' | 'members';
  text: string;
}

/**
 * Works out what a member must report after its restart: from its own earlier answer, or else from another member's.
 * @param states of all members that answered before the start
 * @param size how many members the cluster should have
 */
export function findBaseline(name: string, states: readonly MemberState[], size: number): Baseline {
  // Only members that list a majority count. One that has formed a cluster of its own says nothing about this one, and
  // its restart may be the repair.
  const answers = states.filter(({ members = [] }) => members.length > size / 2);
  const [first] = answers;
  if (first === undefined || answers.some(({ clusterId }) => clusterId !== first.clusterId)) return {};

  const ownState = answers.find((each) => each.name === name);
  const stateWithQuorum = ownState?.hasQuorum ? ownState : answers.find(({ hasQuorum }) => hasQuorum);
  const { clusterId, revision } = ownState ?? stateWithQuorum ?? first;
  // Without a quorum, a member list may be outdated.
  if (stateWithQuorum === undefined) return { clusterId, revision, memberId: ownState?.memberId };

  const listEntry = stateWithQuorum.members?.find((each) =>
    ownState ? each.id === ownState.memberId : each.name === name,
  );
  // A host that joins has no ID yet, and changes the member list.
  if (listEntry === undefined) return { clusterId, revision };
  return { clusterId, revision, memberId: listEntry.id, members: stateWithQuorum.members };
}

/** Clients keep writing during a restart, so only a lower revision is a difference. */
export function listDifferences(before: Baseline, now: MemberState): Difference[] {
  if (before.clusterId !== undefined && before.clusterId !== now.clusterId) {
    const text = t`Its cluster ID changed from ${formatMemberId(before.clusterId)} to ${formatMemberId(now.clusterId)}.`;
    return [{ kind: 'cluster', text }];
  }
  const differences: Difference[] = [];
  if (before.memberId !== undefined && before.memberId !== now.memberId) {
    const text = t`Its member ID changed from ${formatMemberId(before.memberId)} to ${formatMemberId(now.memberId)}.`;
    differences.push({ kind: 'member', text });
  }
  // Without a quorum read the member may still be catching up, so its revision and member list are not compared.
  if (!now.hasQuorum) return differences;

  if (before.revision !== undefined && now.revision < before.revision) {
    const text = t`Its revision fell from ${before.revision} to ${now.revision}, so data is missing.`;
    differences.push({ kind: 'revision', text });
  }
  if (before.members && now.members && joinIds(before.members) !== joinIds(now.members)) {
    const text = t`The members were ${formatNames(before.members)}; it now lists ${formatNames(now.members)}.`;
    differences.push({ kind: 'members', text });
  }
  return differences;
}

/**
 * Whether the member has the wrong data, so that clients must not use it. One that differs only in its member list may
 * be the last that serves the data.
 */
export const hasOtherData = (differences: readonly Difference[]): boolean =>
  differences.some(({ kind }) => kind !== 'members');

/** The headline of the error, whose `step` is {@link COMPARISON}. */
export const describeReturn = (name: string, differences: readonly Difference[]): string =>
  hasOtherData(differences)
    ? t`${name} came back without its data.`
    : t`${name} came back with a different member list.`;

/** @param names of members that were stopped because of {@link hasOtherData} */
export const describeStop = (names: readonly string[]): string =>
  t`etcd on ${formatList(names)} was stopped to keep clients from using the wrong data. It may have accepted a few writes first.`;

/** The `step` of an error about a member that came back different. */
export const COMPARISON = 'compare';

const joinIds = (members: readonly ListedMember[]): string => `${members.map(({ id }) => id).sort()}`;

const formatNames = (members: readonly ListedMember[]): string =>
  formatList(members.map(({ id, name }) => name || formatMemberId(id)).sort());
