/**
 * Finds a leader whose Raft peers are not the cluster's members (etcd/raft-snapshot.ts has the fault). No RPC shows
 * them, but /debug/vars has a leader's progress with each peer.
 */

import { t } from '../base/language.ts';
import { canLoseVoters, hasSameIds, VOTERS_DIFFER } from '../etcd/raft-snapshot.ts';
import type { EndpointClient } from '../etcd-client/endpoint.ts';
import type { Sample } from './types.ts';

/** The page has about 5 kB, most of it Go's memory statistics. */
const MAX_PAGE_BYTES = 2 ** 17;

type Member = Pick<EndpointClient, 'readPage' | 'members'>;

/** @returns a function that adds the finding to the samples of one member */
export function watchVoters(): (sample: Sample, member: Member) => Promise<Sample> {
  /** Voters are only lost at a start, so a correct answer holds until the term changes. */
  let verifiedTerm: number | undefined;
  return async (sample, member) => {
    const { memberId, leaderId, term, version, failedAt } = sample;
    if (failedAt || memberId !== leaderId || !canLoseVoters(version) || term === verifiedTerm) return sample;
    const compare = () => matchesMemberList(member).catch(() => undefined);
    // A member change may come between the two answers, so a difference has to show twice.
    const matches = await compare();
    if (matches) verifiedTerm = term;
    if (matches !== false || (await compare()) !== false) return sample;
    return { ...sample, healthy: false, hasWrongVoters: true, complaint: t`${VOTERS_DIFFER}; run the doctor` };
  };
}

/** @returns undefined if the member has stopped leading @throws if it does not answer */
async function matchesMemberList(member: Member): Promise<boolean | undefined> {
  const [page, { members }] = await Promise.all([member.readPage('/debug/vars', MAX_PAGE_BYTES), member.members()]);
  const peers = Object.keys(JSON.parse(page)['raft.status'].progress).map((id) => String(BigInt(`0x${id}`)));
  if (peers.length === 0) return undefined;
  return hasSameIds(
    peers,
    members.map(({ id }) => id),
  );
}
