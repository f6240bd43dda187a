/**
 * During a move (`member update`), the profile has the members' new addresses while they still run at the old ones.
 * These functions find the old addresses. Pure.
 */

import { isIP } from 'node:net';
import { uniq } from 'es-toolkit/array/uniq';
import { type EtcdMember, findListed, normalizeUrl } from '../etcd/members.ts';
import { stripBrackets } from '../pki/hostname.ts';
import { isLoopback, normalizeIp } from '../pki/ip.ts';
import { isMove } from './allowed.ts';
import { OLD_ADDRESSES_FILE } from './questions.ts';
import { type ClusterView, type HostView, inspectFile } from './view.ts';

/** The names and addresses in these URLs. */
export const listUrlHosts = (urls: readonly string[] = []): string[] =>
  urls.filter((url) => URL.canParse(url)).map((url) => normalizeIp(stripBrackets(new URL(url).hostname)));

/**
 * Whether the address is "borrowed": etcd-wizard has given the host its old address back only for the time of the move.
 * OLD_ADDRESSES_FILE has the commands that remove such addresses again.
 */
export const isBorrowed = ({ facts }: HostView, address: string): boolean =>
  facts.files[OLD_ADDRESSES_FILE]?.content?.includes(`address del ${address}/`) === true;

/** Whether the address is on one of the host's interfaces, and not only borrowed. */
export const hasAddress = (view: HostView, address: string): boolean =>
  !isBorrowed(view, address) && view.facts.addresses.some((each) => normalizeIp(each.address) === address);

/** The host's entry in the cluster's member list, if its member has data and the list is known. */
export const findEntry = ({ input }: ClusterView, { member, hasStarted }: HostView): EtcdMember | undefined =>
  hasStarted && input.observed ? findListed(input.observed.members, member) : undefined;

export const hasOldPeerUrl = ({ peerUrls }: EtcdMember, { member }: HostView): boolean =>
  !peerUrls.map(normalizeUrl).includes(normalizeUrl(member.peerUrl));

/** The member's old names and addresses: those at which it listens or is dialed, other than the profile's. */
export function listOldHosts(cluster: ClusterView, view: HostView): string[] {
  const { process, configuredVariables, runtime, host, member, hasStarted } = view;
  if (!hasStarted) return [];
  // After an interruption, the process may be older than its configuration file, so both are read.
  const processSettings = process && runtime.readProcessSettings(process, {});
  const listeners = [processSettings, configuredVariables].flatMap(
    (settings) => settings?.ETCD_LISTEN_PEER_URLS?.split(',') ?? [],
  );
  const { peerUrls = [], clientUrls = [] } = findEntry(cluster, view) ?? {};
  const wantedHosts = [normalizeIp(host.address), ...listUrlHosts([member.peerUrl])];
  return uniq(listUrlHosts([...listeners, ...peerUrls, ...clientUrls])).filter((each) => !wantedHosts.includes(each));
}

export function isChangingAddress(cluster: ClusterView, view: HostView): boolean {
  const entry = findEntry(cluster, view);
  return (entry !== undefined && hasOldPeerUrl(entry, view)) || listOldHosts(cluster, view).length > 0;
}

/**
 * Old addresses that stay in a host's certificates until all members have moved. Clients dial them until the member's turn, and the host
 * may dial from them as long as another member is on the old network.
 */
export function listKeptAddresses(cluster: ClusterView, view: HostView): string[] {
  const { input, hosts } = cluster;
  // During an unfinished move, peers are on both networks. The certificates need every address from which the host
  // would connect to them.
  if (input.allowed.isMidMove) return uniq(Object.values(view.facts.sources ?? {}).map(normalizeIp));
  if (!isMove(input) || !hosts.some((each) => isChangingAddress(cluster, each))) return [];
  const addressesInCertificate =
    inspectFile(input, view.facts.files[view.layout.certificates.peer.cert])?.ipAddresses ?? [];
  return uniq([...listOldHosts(cluster, view), ...addressesInCertificate.map(normalizeIp)])
    .filter((each) => isIP(each) !== 0 && !isLoopback(each) && each !== normalizeIp(view.host.address))
    .filter((address) => hasAddress(view, address));
}
