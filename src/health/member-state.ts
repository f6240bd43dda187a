/** Reads what members report of themselves, to compare it across a restart. */

import { unlessAborted } from '../base/parallel.ts';
import type { MemberState } from '../etcd/member-state.ts';
import { ignoreEndpointError } from '../etcd-client/failure.ts';
import type { Link } from './link.ts';
import { type ClusterTarget, sampleLinks, withLinks } from './wait.ts';

/**
 * Call it after a sample, whose quorum read has brought the member up to date.
 * @returns undefined if it does not answer
 */
export async function readMemberState({ client, endpoint, last }: Link): Promise<MemberState | undefined> {
  if (last === undefined || last.failedAt !== undefined) return undefined;
  const [header, list] = await Promise.all([
    client.header().catch(ignoreEndpointError),
    client.members().catch(ignoreEndpointError),
  ]);
  return header && { name: endpoint.name, ...header, members: list?.members, hasQuorum: last.quorumRead === true };
}

/** Leaves out members that do not answer. @throws the signal's reason */
export const readMemberStates = (target: ClusterTarget, signal: AbortSignal): Promise<MemberState[]> =>
  withLinks(target, async (links) => {
    await sampleLinks(links, signal);
    const states = await unlessAborted(Promise.all(links.map(readMemberState)), signal);
    return states.filter((state) => state !== undefined);
  });
