import { t } from '../../../base/language.ts';
import { isValidForHost } from '../../../pki/hostname.ts';
import { normalizeIp } from '../../../pki/ip.ts';
import { isPeerAccepted } from '../../../plan/peer-sources.ts';
import { certificateHasName } from '../../checks/contradictions.ts';
import { getPeerClientCertificate, hasClientAuth, locate } from '../../checks/handshakes.ts';
import { forEachMember } from '../../checks/helpers.ts';
import type { Evidence, MemberEvidence } from '../../evidence.ts';
import { getPeerUrls, isFlagOn, isIpAddress, isLoopback } from '../../queries.ts';
import type { Cause } from '../types.ts';

interface Lookup {
  addresses: readonly string[];
  failed?: string;
}

/** By the resolver of one host; undefined if it was not queried. */
function resolve({ lookups }: Evidence, { name: host, facts }: MemberEvidence, name: string): Lookup | undefined {
  const lookup = lookups.find((each) => each.from === host && normalizeIp(each.name) === normalizeIp(name));
  if (lookup) return lookup;
  // Resolved without a query (RFC 6761, 6.3).
  const addresses = facts?.resolves[name] ?? (name === 'localhost' ? ['127.0.0.1', '::1'] : undefined);
  return addresses && { addresses };
}

/** The source address of one member's connections to another, from its routing table. */
function findSource(evidence: Evidence, from: MemberEvidence, to: MemberEvidence): string | undefined {
  for (const { host } of getPeerUrls(from, to)) {
    const destinations = isIpAddress(host) ? [host] : (resolve(evidence, from, host)?.addresses ?? []);
    for (const destination of destinations) {
      const routed = from.facts?.sources?.[destination];
      if (routed !== undefined) return normalizeIp(routed);
      // The system uses the first loopback address as source.
      if (isLoopback(destination)) return destination === '::1' ? '::1' : '127.0.0.1';
    }
  }
  return undefined;
}

const skipsCheck = (member: MemberEvidence): boolean =>
  isFlagOn(member, 'peer-skip-client-san-verification') ||
  isFlagOn(member, 'experimental-peer-skip-client-san-verification');

/** One member refuses the other's source address although the certificate is valid. */
const detectPeerSourceNotInSan = forEachMember((acceptor, evidence) =>
  hasClientAuth(acceptor, 'peer') && !skipsCheck(acceptor)
    ? evidence.members.flatMap((caller) => (caller === acceptor ? [] : (checkCaller(evidence, caller, acceptor) ?? [])))
    : undefined,
);

function checkCaller(evidence: Evidence, caller: MemberEvidence, acceptor: MemberEvidence) {
  const held = getPeerClientCertificate(caller);
  const [leaf] = held?.certificates ?? [];
  const address = findSource(evidence, caller, acceptor);
  if (held === undefined || leaf === undefined || address === undefined) return undefined;
  const { dnsNames, ipAddresses } = leaf;
  if (dnsNames.length + ipAddresses.length === 0 || isValidForHost({ dnsNames: [], ipAddresses }, address))
    return undefined;
  const plain = dnsNames.filter((name) => !name.startsWith('*.'));
  // The resolver of the dialed member counts. If a name was not queried there, the result is open.
  const looked = plain.flatMap((name) => {
    const found = resolve(evidence, acceptor, name);
    return found === undefined ? [] : { name, ...found };
  });
  const reverse = acceptor.facts?.reverse?.[address];
  if (looked.length < plain.length || (plain.length < dnsNames.length && reverse === undefined)) return undefined;
  const resolves = Object.fromEntries(looked.map(({ name, addresses }) => [name, [...addresses]]));
  if (isPeerAccepted(address, dnsNames, { reverse: reverse ?? [], resolves })) return undefined;
  const values = { name: address, remote: caller.name, ...locate(held) };
  const failed = looked.filter(({ addresses }) => addresses.length === 0);
  // The certificate has only DNS names, and none of them resolves.
  if (ipAddresses.length === 0 && failed.length > 0 && failed.length === plain.length) {
    const why = failed.map((each) => t`${each.name} gives ${each.failed || t`no address`}`).join(', ');
    return {
      hosts: [acceptor.name],
      text: t`${held.label} has only DNS names (${dnsNames.join(', ')}); on ${acceptor.name} ${why}, so it refuses connections from ${address}.`,
      values,
    };
  }
  const unresolved = dnsNames.length > 0 ? t`, and on ${acceptor.name} none of these names resolves to ${address}` : '';
  return {
    hosts: [caller.name],
    text: t`${caller.name} connects to ${acceptor.name} from ${address} (by its routes); ${held.label} names ${[...dnsNames, ...ipAddresses].join(', ')}${unresolved}.`,
    values,
  };
}

export const peerSourceNotInSan: Cause = {
  id: 'peer-source-not-in-san',
  family: 'name',
  title: t`A member refuses a peer whose certificate does not cover the address it connects from`,
  explanation: t`On the peer port etcd checks more than the signature. The source address of the connection must be among the IP addresses of the peer’s certificate, or one of its DNS names must resolve to that address on the member that is dialled. With several addresses on one host, NAT, a container network or a VPN, a member may connect from an unexpected address.`,
  checks: [detectPeerSourceNotInSan],
  ruledOutBy: [certificateHasName],
  suggestedBy: { 'address-changed': 4 },
  instructions: [
    t`Find out why that member connects from {name}: on its host, "ip route get" with another member’s address shows the source address. No address translation (NAT) is allowed between members.`,
    t`If the certificate has DNS names only, the dialled member must be able to resolve them: in its DNS or /etc/hosts, wildcards also by reverse look-up (etcd-wizard handoff dns PROFILE --ptr).`,
    t`Then issue its peer certificate again with that address among the SANs, or make it connect from the right address (routes, NAT, or from etcd 3.6 on feature-gates: SetMemberLocalAddr=true if members advertise addresses).`,
  ],
  fixedBy: 'replay',
  remedies: {
    container: {
      instructions: [
        t`{name} is an address of the container network, or of its bridge: a published port hides from where a call comes. Start the members with --network host, so that they see each other’s own addresses.`,
        t`If all members are on one host, put them into one network of containers, and issue certificates with the names that they have there.`,
      ],
    },
    k3s: {
      instructions: [
        t`The server that connects from {name} has more than one address. Set the right one as node-ip in its configuration and restart the service, or remove the second address from the host.`,
        t`No address translation (NAT) is allowed between servers.`,
      ],
    },
  },
};
