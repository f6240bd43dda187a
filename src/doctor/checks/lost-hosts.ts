/** Hosts that are off or were reinstalled, and what the user can decide about them. */

import { getQuorum } from '../../etcd/members.ts';
import type { Recovery } from '../../plan/recovery.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { NO_ANSWER_CODE } from './dials.ts';
import { evaluateQuorum } from './quorum.ts';

/** Neither SSH nor any port of etcd responds, to this computer or to another member. */
export const listOffHosts = ({ members, dials }: Evidence): string[] =>
  members.flatMap(({ name, sshError }) => {
    const own = dials.filter(({ to }) => to === name);
    const isSilent =
      own.length > 0 && own.every(({ stage, code = '' }) => stage === 'tcp' && NO_ANSWER_CODE.test(code));
    return sshError === 'connect' && isSilent ? name : [];
  });

/** Every run stops at such a host before it changes anything. */
export const blocksRuns = ({ sshError, isReinstalled }: MemberEvidence): boolean =>
  isReinstalled === true || ['connect', 'host-key-changed', 'host-key-revoked'].includes(sshError ?? '');

/** No other fix can run before this is settled. An unreachable host comes first: it may have the data. */
export function findLostHosts(evidence: Evidence): Recovery | undefined {
  const { members, isNotSetUp } = evidence;
  if (isNotSetUp) return undefined;
  const off = listOffHosts(evidence);
  const blank = members.flatMap(({ name, isReinstalled }) => (isReinstalled ? name : []));
  const { hasQuorum } = evaluateQuorum(evidence);
  const describe = (problem: Recovery['problem'], hosts: string[]): Recovery => ({
    problem,
    hosts,
    others: hosts.length === members.length ? 'none' : hasQuorum ? 'quorum' : 'no-quorum',
  });
  if (off.length > 0) return describe('unreachable', off);
  // Members that are only stopped can still form a quorum, and a host that was not inspected may have the data.
  const isInspected = members.every(({ sshError }) => sshError === undefined);
  const isDecided = hasQuorum || (isInspected && members.length - blank.length < getQuorum(members.length));
  return blank.length > 0 && isDecided ? describe('reinstalled', blank) : undefined;
}
