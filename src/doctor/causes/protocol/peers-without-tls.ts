/** Cause: the members of a saved cluster talk to each other over http, although the profile requires TLS. */

import { t } from '../../../base/language.ts';
import { findListed } from '../../../etcd/members.ts';
import { isHttp } from '../../../etcd/peer-tls.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { getMemberList, getSettingValue } from '../../queries.ts';
import type { Cause } from '../types.ts';

/**
 * Finds a member whose entry in the member list and whose listener both use http. That works, so it is a fault only for
 * a cluster with a profile, which always requires https. If entry and listener differ, the cause is
 * `peer-http-https-mix`.
 */
const detectPeersWithoutTls = forEachMember((member, evidence) => {
  const urls = findListed(getMemberList(evidence), member)?.peerUrls ?? [];
  const lacksRequiredTls =
    evidence.source === 'profile' && !getSettingValue(member, 'listen-peer-urls').startsWith('https:');
  return lacksRequiredTls && urls.length > 0 && urls.every(isHttp)
    ? t`The member list has ${urls.join(', ')} for ${member.name}, but the profile requires https.`
    : undefined;
});

export const peersWithoutTls: Cause = {
  id: 'peers-without-tls',
  family: 'protocol',
  title: t`Members connect to each other without TLS: their peer URLs are http`,
  explanation: t`Members send each other all keys and values unencrypted, and any host that can reach a peer port can connect. Peer URLs are stored in the cluster’s data, not just in the flags. You can change them one at a time. All data is kept, and no data directory needs to be deleted.`,
  checks: [detectPeersWithoutTls],
  leadsTo: ['tls-to-http-port', 'tls-off-despite-files'],
  instructions: t`First install a peer certificate, key and CA on every member. Then, one member at a time, change its URL with "member update" and in its settings, and restart it. No data is lost.`,
  commands: ['etcd-wizard doctor PROFILE --fix'],
  fixedBy: 'peer-tls',
  approach: t`Change the peer URLs, both in the member list and in each member’s settings.`,
};
