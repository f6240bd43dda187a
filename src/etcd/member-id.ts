/**
 * Recognizes a cluster's database by its member IDs. A database does not name its cluster, and a cluster that is
 * rebuilt on the same hosts has the same names and addresses, but other IDs.
 */

import { createHash } from 'node:crypto';

export interface KnownMembers {
  /** Hexadecimal ids of present and former members. */
  ids: readonly string[];
  /** The cluster token. */
  token: string | undefined;
}

/** etcd's id of a founding member (server/etcdserver/api/membership, computeMemberId). */
const computeId = (peerUrls: readonly string[], token: string): string =>
  createHash('sha1')
    .update(peerUrls.toSorted().join('') + token)
    .digest()
    .readBigUInt64BE()
    .toString(16);

/** etcd's id of a cluster with these founding members (genID there). These ids are decimal. */
export function computeClusterId(memberIds: readonly string[]): string {
  const digits = memberIds.map((id) => BigInt(id).toString(16).padStart(16, '0')).sort();
  return String(createHash('sha1').update(digits.join(''), 'hex').digest().readBigUInt64BE());
}

/** One known member is enough: others may have joined and left since. */
export const hasKnownMember = (
  members: readonly { id: string; peerUrls: readonly string[] }[],
  { ids, token }: KnownMembers,
): boolean =>
  members.some(({ id, peerUrls }) => ids.includes(id) || (token !== undefined && computeId(peerUrls, token) === id));
