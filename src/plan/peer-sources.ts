/**
 * Source addresses of connections between members. A member accepts a peer if its certificate has the source address, or a name
 * that resolves to it (etcd's client/pkg/transport/listener_tls.go, checkCertSAN and isHostInDNS).
 */

import { isIP } from 'node:net';
import type { HostFacts } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { formatOnHost, type HostLogin, toRootCommands } from '../hosts/service-commands.ts';
import { normalizeIp } from '../pki/ip.ts';
import type { Profile } from '../profile/schema.ts';

/** The member `from` would connect to the member `to` from `address`, which is not its own address in the profile. */
export interface UnexpectedSource {
  from: string;
  to: string;
  address: string;
}

/**
 * With this feature gate, etcd 3.6 and later dial from their advertised address. The gate has no effect if that is a
 * DNS name, and with an IPv6 address etcd does not start (client/pkg/transport/transport.go).
 */
export const hasLocalAddressGate = (featureGates: unknown): boolean =>
  /(?:^|,)\s*SetMemberLocalAddr=true\s*(?:,|$)/.test(String(featureGates));

/** Whether a member dials from its address in the profile, whatever its host's routes say. */
export const dialsFromOwnAddress = ({ addressing, etcd, hosts }: Profile, member: string): boolean =>
  addressing === 'ip' &&
  hasLocalAddressGate(etcd.extraArgs['feature-gates']) &&
  hosts.some(({ name, address }) => name === member && isIP(address) === 4);

/**
 * Finds the members that would dial a peer from an unexpected address, according to their hosts' routes. Address
 * translation by a router cannot be seen there.
 */
export function findUnexpectedSources(
  profile: Profile,
  facts: readonly Pick<HostFacts, 'host' | 'sources'>[],
): UnexpectedSource[] {
  const { hosts } = profile;
  return hosts.flatMap(({ name: from, address: ownAddress }) => {
    if (dialsFromOwnAddress(profile, from)) return [];
    // By destination: the source address that the host's routes choose.
    const sources = facts.find(({ host }) => host === from)?.sources ?? {};
    return hosts.flatMap(({ name: to, address: destination }) => {
      const address = to === from ? undefined : sources[destination];
      return address === undefined || normalizeIp(address) === normalizeIp(ownAddress) ? [] : [{ from, to, address }];
    });
  });
}

/**
 * The unexpected addresses from which other members would dial this host. They are in no peer certificate, so etcd has
 * to look up their names. Usually empty.
 */
export const listUnnamedSources = (profile: Profile, facts: readonly HostFacts[], host: string): string[] => [
  ...new Set(
    findUnexpectedSources(profile, facts)
      .filter(({ to }) => to === host)
      .map(({ address }) => address),
  ),
];

/**
 * Mirrors etcd's isHostInDNS: a peer is accepted if the reverse lookup of its address gives one of its certificate's
 * `dnsNames`, or if one of those names resolves to the address.
 * @param reverse the receiving host's reverse lookup of the address
 * @param resolves by name, the addresses that the receiving host resolves it to
 */
export function isPeerAccepted(
  address: string,
  dnsNames: readonly string[],
  { reverse = [], resolves }: { reverse?: readonly string[] | undefined; resolves: HostFacts['resolves'] },
): boolean {
  const wildcards = dnsNames.filter((name) => name.startsWith('*.')).map((name) => name.slice(1));
  const names = dnsNames.filter((name) => !name.startsWith('*.'));
  const matchesReverseName = reverse
    .map((name) => name.replace(/\.$/, ''))
    .some((name) => names.includes(name) || wildcards.some((ending) => name.endsWith(ending)));
  return (
    matchesReverseName ||
    names.some((name) => (resolves[name] ?? []).some((each) => normalizeIp(each) === normalizeIp(address)))
  );
}

/** @returns how to stop a host from dialing from this address, if it is a temporary one */
export function adviseOnTemporary(
  host: HostLogin,
  facts: HostFacts,
  source: string,
): [text: string, command: string] | undefined {
  const entry = facts.addresses.find(({ address }) => normalizeIp(address) === normalizeIp(source));
  if (!entry?.isTemporary || !/^[\w.-]+$/.test(entry.interface)) return undefined;
  const file = '/etc/sysctl.d/99-etcd-stable-address.conf';
  const [writeCommand, loadCommand = ''] = toRootCommands(facts, [`tee ${file}`, `sysctl -p ${file}`]);
  return [
    t`${source} is a temporary IPv6 address and will expire. Turn off IPv6 privacy extensions on ${facts.host}, also in NetworkManager or netplan if they enable them:`,
    formatOnHost(host, [`echo net/ipv6/conf/${entry.interface}/use_tempaddr=0 | ${writeCommand}`, loadCommand], facts),
  ];
}

/**
 * Whether each of these members dials all of its peers from the same address. Otherwise the members are on several
 * networks, and only the user knows which one is meant.
 */
export const hasOneSourceEach = ({ hosts }: Profile, sources: readonly UnexpectedSource[]): boolean =>
  sources.every(
    ({ from, address }) =>
      sources.filter((each) => each.from === from && each.address === address).length === hosts.length - 1,
  );
