/** Which members refuse a repaired peer until their own restart, and which start has to wait for that. */

import { getQuorum } from '../../../etcd/members.ts';
import { isIssuedBy, isSameCa } from './certificates.ts';
import type { Cluster, MemberChange } from './change.ts';
import { listVoters, mayHaveQuorum } from './restart-steps.ts';

export function markRefusingMembers(changes: readonly MemberChange[], cluster: Cluster): void {
  const ahead = changes.filter((change) => isAhead(change, cluster));
  const voters = listVoters(changes, cluster);
  // A joining member exits if the cluster refuses it. Members that have a quorum without it can be restarted first.
  for (const change of changes.filter(isDown)) {
    const refuses = (other: MemberChange) => other.refusesPeers || (other.hasNewCa && ahead.includes(change));
    const refusing = voters.filter((other) => !isDown(other) && refuses(other));
    change.startsLast = refusing.length >= getQuorum(voters.length) && mayHaveQuorum(voters, cluster);
  }
  if (ahead.every(({ startsLast }) => startsLast)) return;
  for (const change of changes) change.refusesPeers ||= change.hasNewCa;
}

/** The member gets a peer certificate from the new CA at once, which the others accept only after their own restart. */
function isAhead({ presents, awaitsCertificate }: MemberChange, { move }: Cluster): boolean {
  const [first] = presents.peer ?? [];
  if (move === undefined || first === undefined || awaitsCertificate) return false;
  return isSameCa(first, move.successor) || isIssuedBy(first, move.successor);
}

/** A member that keeps exiting may have been inspected between two exits. */
function isDown({ member: { process, sample } }: MemberChange): boolean {
  return process === undefined || (Boolean(process.restarts) && sample?.healthy !== true);
}
