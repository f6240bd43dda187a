/**
 * Finds the members of a cluster that has no profile, using the hosts that the user can log in to. Members without a
 * login are then observed from those hosts.
 */

import { t } from '../../base/language.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { findMembership } from '../membership.ts';
import { THIS_COMPUTER } from '../progress.ts';
import { getMemberList } from '../queries.ts';
import { listLeftOut } from '../unchecked-members.ts';
import type { DialCredentials } from './client.ts';
import { addHostAnswers } from './host-client.ts';
import { observeOthers } from './other-members.ts';
import type { RunCheck } from './request.ts';
import { readStoredMembers } from './stored-members.ts';

interface Context {
  /** By member name. */
  transports: ReadonlyMap<string, Transport>;
  credentials: DialCredentials;
  /** Runs one step of the inspection and shows its progress. It returns undefined if the step fails. */
  runCheck: RunCheck;
}

/** Asks the running members from their own hosts, if this computer got no member list. */
export async function askOnHosts(evidence: Evidence, { transports, runCheck }: Context): Promise<MemberEvidence[]> {
  const { members } = evidence;
  if (getMemberList(evidence).length > 0 || !members.some(({ process }) => process)) return members;
  const ask = (signal: AbortSignal) => addHostAnswers({ evidence, transports, signal });
  return (await runCheck(THIS_COMPUTER, t`requests from the hosts`, ask)) ?? members;
}

/**
 * If the members are known only from etcd's settings so far, reads the member list from the databases. Then observes
 * the listed members that have no login.
 */
export async function addOtherMembers(known: Evidence, context: Context): Promise<Evidence> {
  const { transports, credentials, runCheck } = context;
  const evidence = { ...known };
  if (findMembership(evidence).source === 'settings' && evidence.members.some(({ dataDir }) => dataDir?.hasWal)) {
    const read = (signal: AbortSignal) => readStoredMembers({ evidence, transports, signal });
    evidence.storedMembers = await runCheck(THIS_COMPUTER, t`member list`, read);
  }
  if (findMembership(evidence).source !== 'settings' && listLeftOut(evidence).length > 0) {
    const observe = (signal: AbortSignal) => observeOthers({ evidence, transports, signal }, credentials);
    evidence.otherMembers = await runCheck(THIS_COMPUTER, t`other members`, observe);
  }
  return evidence;
}
