/**
 * Derives the URLs at which to dial a member from its settings. If it advertises none, a listen URL is used: K3s, for
 * one, sets no advertised peer URL after its first start.
 */

import type { MemberEvidence } from '../evidence.ts';
import { getSettingUrls, isLoopback, isWildcardAddress } from '../queries.ts';

const ADVERTISED = { client: 'advertise-client-urls', peer: 'initial-advertise-peer-urls' } as const;

const findAdvertised = ({ settings }: MemberEvidence, port: keyof typeof ADVERTISED) =>
  settings.find(({ flag }) => flag === ADVERTISED[port]);

export function chooseOwnUrl(member: MemberEvidence, port: keyof typeof ADVERTISED): string | undefined {
  const setting = findAdvertised(member, port);
  const advertised = setting?.value.split(',')[0] || undefined;
  if (setting?.kind !== 'default') return advertised;
  // Nothing is configured, and etcd's default is only a last resort.
  const listening = getSettingUrls(member, `listen-${port}-urls`).filter(({ host }) => !isWildcardAddress(host));
  return (listening.find(({ host }) => !isLoopback(host)) ?? listening[0])?.url ?? advertised;
}

/**
 * Returns undefined if the peer URL is only etcd's default. The peers do not dial that, and a probe would leave an
 * error in the log of whatever listens there.
 */
export function getDialedPeerUrl(member: MemberEvidence): string | undefined {
  const setting = findAdvertised(member, 'peer');
  return setting?.kind === 'default' && setting.value === member.peerUrl ? undefined : member.peerUrl;
}
