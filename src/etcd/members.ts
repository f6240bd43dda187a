/** Names, addresses, ports and URLs of a profile's members. */
import { isIP } from 'node:net';
import type { Profile } from '../profile/schema.ts';

export interface Member {
  name: string;
  address: string;
  clientPort: number;
  peerPort: number;
  /** Advertised URLs, with DNS name or address as the profile sets it. */
  clientUrl: string;
  peerUrl: string;
}

/** A member in the cluster's own list. IDs are decimal; etcdctl shows the same numbers in hexadecimal. */
export interface EtcdMember {
  id: string;
  /** Empty while the member has not been started. */
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  isLearner: boolean;
}

/**
 * IPv6 addresses get brackets in a URL (RFC 3986). `isIP` is used for speed: Node's `isIPv6` would compile its long
 * pattern even for an IPv4 address.
 */
export const formatUrlHost = (host: string): string => (isIP(host) === 6 ? `[${host}]` : host);

export const getPort = (url: URL): number => Number(url.port || (url.protocol === 'https:' ? 443 : 80));

/** A member's id in hexadecimal, as etcdctl shows and takes it; etcd's JSON gateway has it in decimal. */
export const formatMemberId = (id: string): string => (/^\d{1,20}$/.test(id) ? BigInt(id).toString(16) : id);

/** The majority of that many voting members. */
export const getQuorum = (members: number): number => Math.floor(members / 2) + 1;

/** In the profile's order. */
export function listMembers(profile: Profile): Member[] {
  return profile.hosts.map((host) => {
    const advertised = formatUrlHost(profile.addressing === 'dns' ? (host.dnsNames[0] ?? host.address) : host.address);
    const clientPort = host.clientPort ?? profile.etcd.clientPort;
    const peerPort = host.peerPort ?? profile.etcd.peerPort;
    return {
      name: host.name,
      address: host.address,
      clientPort,
      peerPort,
      clientUrl: `https://${advertised}:${clientPort}`,
      peerUrl: `https://${advertised}:${peerPort}`,
    };
  });
}

/** Members always listen on loopback, which works while their hosts' addresses change. */
export const listLoopbackMembers = (profile: Profile): Member[] =>
  listMembers(profile).map((member) => ({
    ...member,
    clientUrl: `https://${isIP(member.address) === 6 ? '[::1]' : '127.0.0.1'}:${member.clientPort}`,
  }));

/** Makes equivalent spellings of a URL compare equal, as they do in etcd. */
export const normalizeUrl = (url: string): string =>
  /^https?:/i.test(url) && URL.canParse(url.trim()) ? new URL(url.trim()).origin : url;

/** An entry of the cluster's own member list. */
interface ListedMember {
  /** Empty before its first start. */
  name: string;
  peerUrls: readonly string[];
  clientUrls?: readonly string[];
}

export interface MemberIdentity {
  name: string;
  peerUrl?: string;
  clientUrl?: string;
}

/**
 * Finds a member in the cluster's list: by name, else by URL, since it may be listed without a name or under another
 * one.
 */
export function findListed<Listed extends ListedMember>(
  list: readonly Listed[],
  { name, peerUrl, clientUrl }: MemberIdentity,
): Listed | undefined {
  const ownUrls = [peerUrl, clientUrl].flatMap((url) => (url === undefined ? [] : normalizeUrl(url)));
  const hasOwnUrl = (urls: readonly string[] = []) => urls.some((url) => ownUrls.includes(normalizeUrl(url)));
  // Several members may advertise one client URL, such as a load balancer's.
  return (
    list.find((each) => each.name === name) ??
    list.find(({ peerUrls }) => hasOwnUrl(peerUrls)) ??
    list.find(({ clientUrls }) => hasOwnUrl(clientUrls))
  );
}

/**
 * Compares the cluster's own list with the members that it should have. Another name at the same URL is another member.
 */
export function compareMemberList<Listed extends ListedMember, Expected extends MemberIdentity>(
  list: readonly Listed[],
  expected: readonly Expected[],
): { missing: Expected[]; surplus: Listed[] } {
  const listEntries = expected.map((each) => {
    const entry = findListed(list, each);
    return entry?.name === '' || entry?.name === each.name ? entry : undefined;
  });
  return {
    missing: expected.filter((_, index) => listEntries[index] === undefined),
    surplus: list.filter((each) => !listEntries.includes(each)),
  };
}

/** The members with the peer URLs that the cluster has for them. */
export const withListedPeerUrls = (members: readonly Member[], list: readonly ListedMember[] = []): Member[] =>
  members.map((member) => ({ ...member, peerUrl: findListed(list, member)?.peerUrls[0] ?? member.peerUrl }));
