/**
 * Handles a single-member cluster whose peer port lacks TLS. No peer uses that port, so a repair does not restart the
 * member for it, and only warns.
 */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { getSettingUrls, getSettingValue } from '../queries.ts';

/**
 * Whether a running member has no peers and a peer port without TLS. Only a member list shows that it is alone: the
 * settings of a cluster's first member stay the same when others join.
 */
export function hasIdlePlainPeerPort(evidence: Evidence, member: MemberEvidence): boolean {
  // This applies only to a cluster that the user named by its endpoints, not to one with a profile.
  if (evidence.source !== 'endpoints' || member.process === undefined) return false;
  if (getSettingUrls(member, 'listen-peer-urls').some(({ scheme }) => scheme === 'https')) return false;
  const answered = evidence.dials.find(({ to, etcd }) => to === member.name && etcd?.members)?.etcd?.members;
  return (answered ?? member.memberList ?? evidence.storedMembers)?.length === 1;
}

export const warnOfIdlePeerPorts = (evidence: Evidence): string[] =>
  evidence.members
    .filter((member) => getSettingValue(member, 'peer-cert-file') !== '' && hasIdlePlainPeerPort(evidence, member))
    .map(({ name }) =>
      cleanLine(
        t`${name}: TLS is off on the peer port, because its listen URL is http. It has no peers, so --fix does not restart it for that.`,
      ),
    );
