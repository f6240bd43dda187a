/**
 * Reads a member's Raft snapshot (member/snap/*.snap), from which etcd 3.6 takes its voters at a start. Pure.
 *
 * etcd 3.6 may write a snapshot while it still replays its log: after 10,000 entries, or at an older cluster version,
 * which it takes for a downgrade (ClusterVersionSet in server/etcdserver/apply). Even a cluster that began on 3.6 can
 * have such an entry. That snapshot has the voters of that point in the log, but today's member list. The next start
 * checks the later member changes against that list, rejects them as done already, and runs with the old voters.
 * etcd 3.5 writes both parts from the same point, and 3.7 takes its voters from the database.
 */

import { t } from '../base/language.ts';
import { computeClusterId } from './member-id.ts';
import type { EtcdMember } from './members.ts';
import { Message } from './protobuf.ts';
import { getMinorVersion } from './versions.ts';

export const canLoseVoters = (version: string | undefined): boolean => getMinorVersion(version ?? '') === '3.6';

export const VOTERS_DIFFER = t`Raft’s voters differ from the member list`;

/** IDs are decimal. */
export interface RaftSnapshot {
  voters: string[];
  learners: string[];
  /** The IDs in its member list. */
  members: string[];
}

/** @returns undefined if the bytes are no snapshot */
export function parseRaftSnapshot(file: Buffer): RaftSnapshot | undefined {
  try {
    // snappb.Snapshot wraps raftpb.Snapshot, whose data is the v2 store as JSON and whose metadata has the ConfState.
    const snapshot = new Message(new Message(file).bytes(2));
    const confState = new Message(new Message(snapshot.bytes(2)).bytes(1));
    const paths = snapshot.text(1).matchAll(/"Path":"\/0\/members\/([0-9a-f]{1,16})"/g);
    const members = [...paths].map(([, id]) => String(BigInt(`0x${id}`)));
    return members.length > 0 ? { voters: confState.ids(1), learners: confState.ids(2), members } : undefined;
  } catch {
    return undefined;
  }
}

export const hasSameIds = (a: readonly string[], b: readonly string[]): boolean =>
  a.toSorted().join() === b.toSorted().join();

/** Whether a start from this snapshot has the wrong voters. */
export const hasWrongVoters = ({ voters, learners, members }: RaftSnapshot): boolean =>
  !hasSameIds([...voters, ...learners], members);

/**
 * Whether a start has these members as its voters without replaying any member change.
 * @param snapshot absent if the member has none. Its log then begins with the founding members
 */
export function startsWithMembers(
  snapshot: RaftSnapshot | undefined,
  { clusterId, members }: { clusterId: string; members: readonly Pick<EtcdMember, 'id' | 'isLearner'>[] },
): boolean {
  const listIds = (isLearner: boolean) => members.filter((each) => each.isLearner === isLearner).map(({ id }) => id);
  if (snapshot === undefined) return computeClusterId(members.map(({ id }) => id)) === clusterId;
  return hasSameIds(snapshot.voters, listIds(false)) && hasSameIds(snapshot.learners, listIds(true));
}

/** What etcd logs for each member change that it rejects while it replays its log. */
export const REJECTED_CHANGE = 'Validation on configuration change failed';
