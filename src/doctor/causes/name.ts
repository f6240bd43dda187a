/** What a certificate names, and what it is made for. */
import { t } from '../../base/language.ts';
import { isValidForHost } from '../../pki/hostname.ts';
import { normalizeIp } from '../../pki/ip.ts';
import { isPeerAccepted } from '../../plan/peer-sources.ts';
import { anyCaseOf } from '../any-of.ts';
import type { DialAnswers, Evidence, MemberEvidence } from '../evidence.ts';
import { getPeerUrls, getSettingValue, isFlagOn, isIpAddress, isLoopback } from '../queries.ts';
import { getHostTime } from '../rules/clocks.ts';
import { ofMembers } from '../rules/frame.ts';
import {
  findServerCertificate,
  getPeerClientCertificate,
  hasClientAuth,
  locate,
  verifyHandshake,
} from '../rules/handshakes.ts';
import {
  detectLimitedIssuer,
  detectPrintedNameMissing,
  detectServerUsageAlone,
} from '../rules/printed-certificates.ts';
import { refusedUsageOf } from '../rules/refused-usage.ts';
import { inFamily, likelyInLine, statesInLine } from './family.ts';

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
const detectPeerSourceNotInSan = ofMembers((acceptor, evidence) =>
  hasClientAuth(acceptor, 'peer') && !skipsCheck(acceptor)
    ? evidence.members.flatMap((caller) => (caller === acceptor ? [] : (refusal(evidence, caller, acceptor) ?? [])))
    : undefined,
);

function refusal(evidence: Evidence, caller: MemberEvidence, acceptor: MemberEvidence) {
  const held = getPeerClientCertificate(caller);
  const [leaf] = held?.certificates ?? [];
  const address = findSource(evidence, caller, acceptor);
  if (held === undefined || leaf === undefined || address === undefined) return undefined;
  const { dnsNames, ipAddresses } = leaf;
  if (dnsNames.length + ipAddresses.length === 0 || isValidForHost({ dnsNames: [], ipAddresses }, address))
    return undefined;
  const plain = dnsNames.filter((name) => !name.startsWith('*.'));
  // The resolver of the dialled member counts. If a name was not queried there, the result is open.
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

/**
 * Names and addresses in certificates. A dialler checks the name that it dialled (Go: crypto/x509 VerifyHostname); an etcd that is
 * dialled by a peer checks the caller's address as well (client/pkg/transport/listener_tls.go, checkCertSAN). What logs say of
 * refused names is judged in refused-names.ts.
 */
export const NAME = inFamily('name', [
  {
    id: 'server-san-missing',
    title: t`The server’s certificate does not name the address that is dialled`,
    explanation: t`A client takes the name or address that it dials and looks for it among the subject alternative names (SANs) of the server’s certificate. Exactly that name or address must be there. The common name does not count, and a DNS name does not cover the address behind it, nor the other way round.`,
    confusedWith: {
      'peer-san-missing': t`If the line is in etcd’s log and has "prober" or "peer", another member refuses the certificate on the peer port.`,
    },
    lineRules: [
      statesInLine(/no alternative certificate subject name matches target host name '(?<name>[^']+)'/, {
        blames: 'other',
      }),
      statesInLine(/certificate subject name '([^']+)' does not match target host ?name '(?<name>[^']+)'/, {
        blames: 'other',
      }),
      statesInLine(
        anyCaseOf([
          'ERR_TLS_CERT_ALTNAME_INVALID',
          'ERR_CERT_COMMON_NAME_INVALID',
          "Hostname/IP does not match certificate's altnames",
          /No subject alternative (?:names matching IP address|DNS name matching) (?<name>.{1,253}?) found/,
          'no certificate subject alternative name matches',
          /No name matching (?<name2>.{1,253}?) found/,
          /No subject alternative (?:DNS )?names? present/,
          /certificate host ?name mismatch/,
          /certificate.{1,3}s owner does not match hostname/,
          'SSL certificate different from the configured one',
          /Peer name (?<name3>\S{1,253}) is not in peer certificate/,
          'Hostname Verification Check failed',
          'certificate not valid for name',
          'RemoteCertificateNameMismatch',
          'SEC_E_WRONG_PRINCIPAL',
          'CERT_E_CN_NO_MATCH',
          'SSL_ERROR_BAD_CERT_DOMAIN',
          'name in the certificate does not match',
          'hostname_check_failed',
          /doesn't match requested host ?name/,
          /(?:Cert)?NotValidForName/,
          /verify error:num=6[24]:/,
          /(?:hostname|IP address) mismatch/,
        ]),
        { blames: 'other' },
      ),
    ],
    observe: detectPrintedNameMissing('client'),
    words: [
      t`Issue the server’s certificate again with {name} among its SANs, or dial a name that is already there.`,
      t`With a profile: add the name to dnsNames of the host, or to certificates.extraSans; a replay issues the certificate again. etcd uses it from the next handshake on, without a restart.`,
    ],
    commands: ['openssl s_client -connect {target} </dev/null 2>/dev/null | openssl x509 -noout -ext subjectAltName'],
    fixedBy: 'replay',
  },
  {
    id: 'peer-san-missing',
    title: t`A peer’s certificate does not name the address that the other members dial`,
    explanation: t`Members dial each other at the peer URLs of the member list. The certificate presented there must hold exactly that host, name or address, in its subject alternative names. Otherwise the dialling member closes the connection, and the dialled member only logs "bad certificate", although its own certificate is the problem.`,
    confusedWith: {
      'peer-source-not-in-san': t`If the line has "rejected connection", the dialled member refuses the source address of the dialling one.`,
      'server-san-missing': t`If the line comes from a client on the client port, the server certificate lacks the name.`,
    },
    observe: detectPrintedNameMissing('peer'),
    words: [
      t`Issue the peer certificate of that member again with {name} among its SANs.`,
      t`If the peer URL is wrong instead, correct it with "etcdctl member update".`,
    ],
    commands: ['etcd-wizard replay PROFILE'],
    fixedBy: 'replay',
  },
  {
    id: 'peer-source-not-in-san',
    title: t`A member refuses a peer whose certificate does not cover the address it connects from`,
    explanation: t`On the peer port etcd checks more than the signature. The source address of the connection must be among the IP addresses of the peer’s certificate, or one of its DNS names must resolve to that address on the member that is dialled. With several addresses on one host, NAT, a container network or a VPN, a member may connect from an unexpected address.`,
    observe: detectPeerSourceNotInSan,
    words: [
      t`Find out why that member connects from {name}: on its host, "ip route get" with another member’s address shows the source address. No address translation (NAT) is allowed between members.`,
      t`If the certificate has DNS names only, the dialled member must be able to resolve them: in its DNS or /etc/hosts, wildcards also by reverse look-up (etcd-wizard handoff dns PROFILE --ptr).`,
      t`Then issue its peer certificate again with that address among the SANs, or make it connect from the right address (routes, NAT, or from etcd 3.6 on feature-gates: SetMemberLocalAddr=true if members advertise addresses).`,
    ],
    fixedBy: 'replay',
  },
  {
    id: 'certificate-of-other-member',
    title: t`Several members present one certificate, and it was issued for one of them`,
    explanation: t`The same pair of files was copied to all members. Its names and addresses are those of one member, so the others refuse every connection that comes from elsewhere with it.`,
    leadsTo: ['peer-source-not-in-san', 'peer-san-missing'],
    words: [
      t`Give each member a certificate of its own, with its own addresses and names; or issue one that lists those of all members.`,
      t`With kubeadm: on each of the other hosts move server.* and peer.* in /etc/kubernetes/pki/etcd away, then run "kubeadm init phase certs etcd-server" and "kubeadm init phase certs etcd-peer".`,
    ],
    fixedBy: 'replay',
  },
  {
    id: 'certificate-without-san',
    title: t`The certificate has the name in a form that Go ignores: as common name, with a dot at its end, or an address as DNS name`,
    explanation: t`Only subject alternative names count. The common name (CN) used to count as the host’s name, but not since Go 1.15, and so not for etcd, etcdctl and Kubernetes. curl and Node still accept such a certificate, so a test with them looks fine. And "etcd1.lan.", as in a zone file, is not "etcd1.lan": the error then reads as if a name did not match itself.`,
    covers: ['san-trailing-dot'],
    lineRules: [
      { match: /^x509: certificate relies on legacy Common Name field/, blames: 'other' },
      // As openssl prints a certificate.
      likelyInLine(/\bDNS:(?<name>\d{1,3}(?:\.\d{1,3}){3})\b/, { blames: 'nobody' }),
      {
        match: /^x509: certificate is valid for (?<has>.{1,2000}), not (?<wanted>[^\s"\\]+)/,
        blames: 'other',
        when: (_line, { groups }) => groups?.has?.split(', ').includes(`${groups.wanted}.`) === true,
      },
    ],
    leadsTo: ['server-san-missing', 'peer-san-missing'],
    words: t`Issue the certificate again with its names (DNS:) and addresses (IP:) as subject alternative names, without a dot at the end. GODEBUG=x509ignoreCN=0 has no effect any more since Go 1.17.`,
    commands: ['openssl x509 -in {file} -noout -subject -ext subjectAltName'],
    fixedBy: 'replay',
  },
]);

/** gRPC's code for "unavailable": the gateway could not reach its own port. */
const UNAVAILABLE = 14;

/** Depending on the release, a gateway that is refused reports that, or keeps retrying while the member is healthy. */
const hasFailingGateway = ({ gateway, health }: DialAnswers): boolean =>
  gateway?.code === UNAVAILABLE || (gateway?.status === 0 && health?.healthy === true);

/**
 * The gateway dials its own client port with the server's certificate. Reported only if that failed, because etcdctl works
 * without it.
 */
const detectRefusedGateway = ofMembers((member, evidence) => {
  const held = findServerCertificate(evidence, member, 'client');
  const dials = evidence.dials.filter(({ to, port }) => to === member.name && port === 'client');
  const failed = dials.find(({ etcd }) => etcd !== undefined && hasFailingGateway(etcd));
  const verifies = hasClientAuth(member, 'client') || dials.some(({ asksCertificate }) => asksCertificate);
  if (held === undefined || failed === undefined || !verifies) return undefined;
  const problems = verifyHandshake({ presented: held, purpose: 'client' }, getHostTime(evidence, member.name));
  if (getSettingValue(member, 'client-cert-file') !== '' || !problems.some(({ code }) => code === 'incompatible-usage'))
    return undefined;
  return {
    text: t`${held.label} has only the usage ${held.certificates[0]?.extendedKeyUsage?.join(', ')}; etcd’s JSON gateway at ${failed.url} cannot reach its own port.`,
    values: locate(held),
  };
});

/** Extended key usages of certificates. Go checks them for the whole chain. What logs say of refused ones is judged in refused-usage.ts. */
export const USAGE = inFamily('usage', [
  {
    id: 'server-without-client-auth',
    title: t`The server certificate lacks the client usage that etcd’s own gateway needs`,
    explanation: t`etcd answers JSON requests (curl, /v3/kv/range) by connecting to itself over gRPC, and presents its server certificate there. If that certificate is for servers only (extended key usage serverAuth), etcd refuses itself: etcdctl works, JSON does not, and the log fills with refusals from its own address.`,
    confusedWith: {
      'client-without-client-auth': t`If the server certificate has clientAuth, the refused certificate belongs to a client on the same host.`,
    },
    lineRules: refusedUsageOf('gateway'),
    observe: [detectRefusedGateway, detectServerUsageAlone],
    words: [
      t`Reissue the server certificate with both usages, serverAuth and clientAuth.`,
      t`etcd 3.5 and later can instead use a separate pair: --client-cert-file and --client-key-file.`,
      t`If no client uses JSON, the log lines are harmless.`,
    ],
    commands: ['openssl x509 -in {file} -noout -ext extendedKeyUsage'],
    fixedBy: 'replay',
  },
  {
    id: 'peer-without-client-auth',
    title: t`A member’s certificate lacks one of the two usages that it needs`,
    explanation: t`The side that is dialled must present a certificate with the extended key usage serverAuth, the side that dials one with clientAuth. Members do both with their peer certificate. Every client refuses a certificate that was issued with a client profile. If a CA above it lists usages, those are limits, too. One direction is enough for Raft, so the cluster may still look healthy.`,
    covers: ['peer-without-server-auth'],
    lineRules: [
      ...refusedUsageOf('peer'),
      statesInLine(
        /unsuitable certificate purpose|INVALID_PURPOSE\b|verify error:num=26:|unsupported certificate purpose/i,
        { blames: 'other' },
      ),
    ],
    words: t`Issue the certificate of {remote} again with serverAuth and clientAuth.`,
    commands: ['openssl x509 -in {file} -noout -ext extendedKeyUsage'],
    fixedBy: 'replay',
  },
  {
    id: 'ca-usage-limited',
    title: t`The CA is limited to other usages than the certificate needs`,
    explanation: t`A CA’s certificate can list extended key usages. They limit every certificate below it: one for serverAuth alone cannot sign a client’s or a peer’s certificate, whatever that certificate itself lists. A new certificate from the same CA is refused in the same way.`,
    observe: detectLimitedIssuer,
    leadsTo: ['client-without-client-auth', 'peer-without-client-auth', 'server-without-client-auth'],
    words: t`Issue the CA’s certificate again, with the same key and without extended key usages (or with serverAuth and clientAuth), and install it wherever it is trusted or sent along. Certificates that it signed stay valid.`,
    commands: ['openssl x509 -in {file} -noout -subject -ext extendedKeyUsage'],
  },
  {
    id: 'client-without-client-auth',
    title: t`A client’s certificate lacks the client usage`,
    explanation: t`A client must present a certificate with the extended key usage clientAuth (or with none listed). Often the client has a server certificate, or one issued with the server’s profile. If a CA above it lists usages, those are limits, too.`,
    confusedWith: {
      'server-without-client-auth': t`If the refused address is etcd’s own, its gateway is refused.`,
      'peer-without-client-auth': t`If the line is about the peer port, a peer certificate lacks the usage.`,
    },
    lineRules: refusedUsageOf('client'),
    words: t`Issue the certificate of the client at {remote} again with clientAuth.`,
    commands: [
      'openssl x509 -in {file} -noout -ext extendedKeyUsage',
      'etcd-wizard certs export PROFILE --client root --out .',
    ],
    fixedBy: 'renew',
  },
]);
