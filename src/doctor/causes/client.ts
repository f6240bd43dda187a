/** The client’s side: flags, environment, versions of its API. */

import { t } from '../../base/language.ts';
import type { Evidence, LogLine, MemberEvidence } from '../evidence.ts';
import { lacksCertificate, namesOthersOnly } from '../log/typed-command.ts';
import { ifText } from '../log/whole-text.ts';
import {
  CLIENT,
  findMember,
  findSetting,
  formatSetting,
  getSettingUrls,
  getSettingValue,
  isIpAddress,
  isLoopback,
  isReachableAt,
  isWildcardAddress,
  parseUrl,
  type UrlParts,
} from '../queries.ts';
import { detectDialledElsewhere, detectHandedOutAddress, detectListedWildcard } from '../rules/addresses.ts';
import {
  detectGatewayRequest,
  detectMisplacedRecord,
  detectOldClient,
  detectOldServer,
  detectRecordOfV2,
  detectSeparateStores,
} from '../rules/client-apis.ts';
import { ENDED_WATCH, OLD_PORT } from '../rules/client-messages.ts';
import { CERTIFICATE_REQUIRED, mayWithholdCertificate, NONE_PROVIDED } from '../rules/client-tls-settings.ts';
import { ofMembers, type Rule } from '../rules/frame.ts';
import { hasClientAuth, isFromController } from '../rules/handshakes.ts';
import { hasReleaseBefore } from '../rules/releases.ts';
import { ifContainer } from '../types.ts';
import { ANSWERED } from './answered.ts';
import { inFamily, likely, likelyInLine, possibleInLine, states, statesInLine } from './family.ts';
import { LIBRARY_RULES } from './program-rules.ts';
import { NAME_ENDPOINTS, REQUEST_RULES } from './request-rules.ts';
import { detectAdvertisedContainerAddress } from './unit.ts';

const detectClientWithoutCertificate: Rule = (evidence) => {
  const asking = evidence.dials.find((dial) => {
    if (!isFromController(dial) || dial.port !== 'client' || dial.answered === true || /^http:/i.test(dial.url))
      return false;
    const member = findMember(evidence, dial.to);
    return dial.asksCertificate === true || (member !== undefined && hasClientAuth(member, 'client'));
  });
  if (evidence.client === undefined || evidence.client.certificate !== undefined || asking === undefined) return [];
  return { hosts: [CLIENT], text: t`${asking.url} requires a client certificate, but the client has none.` };
};

const servesPlainly = (member: MemberEvidence): boolean => {
  const urls = getSettingUrls(member, 'listen-client-urls');
  const outside = urls.filter(({ host }) => !isLoopback(host));
  return urls.length > 0 && (outside.length > 0 ? outside : urls).every(({ scheme }) => scheme === 'http');
};

/** Ignores wildcard addresses, because all members may listen at 0.0.0.0. */
const listensAt = (member: MemberEvidence, { host, port }: UrlParts): boolean =>
  getSettingUrls(member, 'listen-client-urls').some(
    (each) => !isWildcardAddress(each.host) && each.host === host && each.port === port,
  );

/**
 * The URL has an address of the member's own host, where nothing listens on that port. Behind any other address a router or a load
 * balancer may forward. What a URL that was dialled lacks, its own rules tell.
 */
function isUnserved(
  { url, host, port }: UrlParts,
  { name, addresses, facts, container }: MemberEvidence,
  listening: readonly UrlParts[],
  { lookups, dials }: Evidence,
): boolean {
  if (dials.some((dial) => dial.url === url)) return false;
  // A host may have its own name as a loopback address.
  const found = lookups.flatMap((each) => (each.name === host && each.from !== name ? each.addresses : []));
  const at = isIpAddress(host) ? [host] : found;
  const isListening = (address: string): boolean =>
    listening.some((each) => each.port === port && isReachableAt(each.host, address)) ||
    facts?.listeners.some((each) => String(each.port) === port && isReachableAt(each.address, address)) === true;
  return (
    container?.network === undefined &&
    at.length > 0 &&
    at.every((address) => !isLoopback(address) && addresses.includes(address) && !isListening(address))
  );
}

/** Compares advertised with listen URLs: clients that ask the cluster for its members dial the advertised ones. */
const detectWrongAdvertisedUrl = ofMembers((member, evidence) => {
  const { members, dials } = evidence;
  // If the member is stopped or serves without TLS by mistake, that is the cause, not its advertised URL.
  if (members.length < 2 || member.notRunning !== undefined) return undefined;
  if (getSettingValue(member, 'cert-file') !== '' && servesPlainly(member)) return undefined;
  const setting = findSetting(member, 'advertise-client-urls');
  const listed = members.flatMap(({ memberList = [] }) => memberList).find(({ name }) => name === member.name);
  const own =
    setting === undefined || setting.kind === 'default' ? [] : getSettingUrls(member, 'advertise-client-urls');
  const urls = listed === undefined ? own : listed.clientUrls.flatMap((url) => parseUrl(url) ?? []);
  const listening = getSettingUrls(member, 'listen-client-urls');
  const listens = listening.length > 0 ? t`; it listens at ${getSettingValue(member, 'listen-client-urls')}` : '';
  // Clients of this member reach another one, which answers: the error shows only when that one is down.
  for (const url of urls) {
    const owner = members.find((each) => each !== member && listensAt(each, url));
    if (owner !== undefined && !listensAt(member, url))
      return t`${member.name} advertises ${url.url}, which is the address of ${owner.name}${listens}.`;
  }
  // Members that dial each other over loopback are all on one machine, and so are their clients.
  const oneMachine = members.every(({ name, peerUrl = '' }) => {
    const reached = dials.flatMap(({ to, address }) => (to === name && address !== undefined ? address : []));
    return isLoopback(parseUrl(peerUrl)?.host ?? '') || (reached.length > 0 && reached.every(isLoopback));
  });
  const onlyHere = listening.length > 0 && listening.every(({ host }) => isLoopback(host));
  const wrong =
    !onlyHere && !oneMachine && urls.every(({ host }) => isLoopback(host) || isWildcardAddress(host))
      ? urls[0]
      : listening.length === 0
        ? undefined
        : urls.find(
            (url) =>
              !listening.some(({ scheme }) => scheme === url.scheme) || isUnserved(url, member, listening, evidence),
          );
  if (wrong === undefined) return undefined;
  const from = listed === undefined && setting ? formatSetting(setting) : t`the member list has ${wrong.url}`;
  return t`${member.name} advertises a URL that clients cannot use: ${from}${listens}.`;
});

/** 0.0.0.0 is a listen address, not an endpoint. Only Linux takes it for the local host. */
const detectMissingEndpoint: Rule = ({ door, members, dials }) => {
  if (door !== 'endpoints') return [];
  if (members.length === 0 && dials.length === 0)
    return { hosts: [CLIENT], text: t`There is no endpoint to dial.`, values: { step: NAME_ENDPOINTS } };
  const every = dials.find((dial) => isFromController(dial) && isWildcardAddress(parseUrl(dial.url)?.host ?? '-'));
  if (every === undefined) return [];
  return {
    hosts: [CLIENT],
    text: t`${every.url} is a listen address for all interfaces, and clients cannot dial it.`,
    values: { step: NAME_ENDPOINTS },
  };
};

const hasOldApi = (lines: readonly LogLine[]): boolean => lines.some(({ raw }) => /\/v2\b/.test(raw));

const OWN_CAUSES = inFamily('client', [
  {
    id: 'client-without-certificate',
    title: t`The client presents no certificate, but the server requires one`,
    explanation: t`With --client-cert-auth, and also with --trusted-ca-file alone, etcd accepts only clients that present a certificate. This client presents none: a health check, Prometheus, a browser, or etcdctl without --cert and --key. --insecure-skip-tls-verify does not help, because it only skips the check of the server.`,
    confusedWith: {
      'wrong-ca': t`If etcd’s log has "unknown authority", the client does present a certificate, but its CA is not trusted.`,
      'routine-warnings': t`If etcd’s log has "EOF", the client closed the connection before the handshake.`,
    },
    lineRules: [
      states(NONE_PROVIDED, {
        blames: 'other',
        when: ifText(mayWithholdCertificate),
        title: t`The client sends no certificate: it has none, or withholds one from another CA`,
      }),
      states(NONE_PROVIDED, { blames: 'other' }),
      states(CERTIFICATE_REQUIRED, { when: ifText((lines) => !mayWithholdCertificate(lines)) }),
      // What the client was given is above its error.
      likelyInLine(
        /^curl: \(\d+\).{0,200}(?:alert handshake failure|reset by peer)|bad certificate|malformed version message: ""|etcd cluster is unavailable or misconfigured$|non-zero return code/i,
        {
          blames: 'nobody',
          when: ({ side, port }, _match, lines) => side !== 'acceptor' && port !== 'peer' && lacksCertificate(lines),
        },
      ),
      likelyInLine(
        /No client certificate (?:sent|provided)|ERR_BAD_SSL_CLIENT_AUTH_CERT|(?<!\(58\) NSS: )client certificate not found|peer did not return a certificate/i,
        { blames: 'other' },
      ),
    ],
    observe: detectClientWithoutCertificate,
    words: [
      t`Give the client a certificate and key from the CA that etcd trusts. Some clients do not send a certificate from another CA.`,
      t`A health check can ask the plain listener of --listen-metrics-urls instead.`,
    ],
    commands: [
      'export ETCDCTL_CACERT=CA ETCDCTL_CERT=CERTIFICATE ETCDCTL_KEY=KEY',
      'etcd-wizard certs export PROFILE --client root --out .',
    ],
  },
  {
    id: 'etcdctl-api-version',
    title: t`The client asks for an API that this etcd does not serve`,
    explanation: t`The old API (v2, under /v2/) and today’s (v3) have other commands, flags and data. Up to 3.3 etcdctl used v2 unless ETCDCTL_API=3 was set. From 3.4 on etcd does not serve v2 (until 3.5 --enable-v2 brings it back), and clients of v2 get "404 page not found". An etcd 2 does not know v3.`,
    lineRules: [
      likelyInLine(/No help topic for '/, {
        when: ifText((lines) => lines.some(({ raw }) => /(?:^|[$#] )ETCDCTL_API=3\s*$/.test(raw))),
        words: t`ETCDCTL_API=3 on a line of its own stays in the shell, and etcdctl does not get it. Export it, or write it before the command.`,
        commands: ['export ETCDCTL_API=3'],
      }),
      statesInLine(
        /unknown (?:service|method) (?:\w{1,30} for service )?(?:etcdserverpb|authpb)|etcdserver: not capable/,
        { blames: 'nobody' },
      ),
      likelyInLine(/unknown service (?:v3lockpb|v3electionpb)\b/, {
        blames: 'nobody',
        when: ifText((lines) => hasReleaseBefore(lines, '3.2.0')),
        words: t`etcd has locks and elections since 3.2: upgrade it, from each minor version to the next.`,
      }),
      likelyInLine(
        /No help topic for '|unknown flag: --(?:ca-file|cert-file|key-file|endpoint|peers|no-sync|username)\b|unknown command "(?:cluster-health|ls|mk|mkdir|rm|rmdir|set|setdir|update|exec-watch|import|backup)" for "etcdctl"|flag provided but not defined: -(?:cacert|cert|key|endpoints|insecure-skip-tls-verify|prefix|write-out|w)\b/,
      ),
      // The client says which release it needs.
      likelyInLine(
        /Detected Etcd version (?<has>\S{1,20}) is lower than (?<release>[\d.]+\d)|not supported on version lower than (?<release2>[\d.]+\d)|etcd cluster version (?<old>\S{1,20}) is less than the required version (?<release3>[\d.]+\d)/,
        {
          blames: 'nobody',
          words: t`This client needs etcd {release} or later. Upgrade etcd, from each minor version to the next, or use an older release of the client.`,
          commands: ['etcd --version'],
        },
      ),
      likelyInLine(/gRPC gateway is not enabled in etcd cluster/, {
        blames: 'nobody',
        words: t`This client uses etcd’s gateway for HTTP and JSON. A configuration file switches it off unless it has enable-grpc-gateway: true. Add that on each member, and restart them one by one.`,
        commands: [({ settings }) => settings, ({ restart }) => restart],
      }),
      // The path of the JSON gateway depends on the release, too: /v3alpha up to 3.2, /v3beta in 3.3, /v3 from 3.4 on.
      likelyInLine(
        /\/v[23](?:alpha|beta)?\b.{0,400}404 page not found|\/v2\/(?:keys|members|stats|machines|auth|cluster)\b.{0,200}(?:404|not found)|\betcd\b.{0,200}(?:response|status) code:? 404|invalid character 'p' after top-level value|client: response is invalid json\. The endpoint is probably not valid etcd cluster endpoint|flag provided but not defined: -enable-v2/i,
        { blames: 'nobody' },
      ),
      likelyInLine(/\bETCDCTL_(?:CA|CERT|KEY)_FILE=/, {
        blames: 'nobody',
        when: ifText((lines) => lines.some(({ raw }) => /ETCDCTL_API=3/.test(raw))),
      }),
      // The command or the URL is above the error.
      likelyInLine(/404 page not found/, { blames: 'nobody', when: ifText(hasOldApi) }),
      possibleInLine(/unrecognized environment variable ETCDCTL_API|unknown flag: --(?:cacert|cert)\b/, {
        blames: 'nobody',
      }),
    ],
    observe: [detectOldClient, detectOldServer],
    words: [
      t`Set ETCDCTL_API=3 for an etcdctl before 3.4, and use today’s commands, flags and variables: endpoint health, --cacert, --cert, --key, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY. Let other clients speak v3 (Patroni: the section etcd3).`,
      t`If a client of v3 gets "404" (Patroni with etcd3): set enable-grpc-gateway: true in etcd’s configuration file, which older releases need, and restart the members one by one.`,
      t`Compare the versions and upgrade the older side. Keys that were stored with v2 are migrated while etcd is still of version 3.4 or earlier.`,
    ],
    commands: ['ETCDCTL_API=3 etcdctl endpoint health', 'etcdctl version'],
  },
  {
    id: 'api-stores-apart',
    title: t`A key was written through one API of etcd and is read through the other: v2 and v3 have separate data`,
    explanation: t`etcd keeps the keys of its old API (v2: /v2/keys, etcdctl set, ls and mk) and of today’s (v3: /v3/kv, etcdctl put) apart. Each key exists only where it was written, also if the name is the same, and no data is lost. Up to 3.3 etcdctl uses v2 unless ETCDCTL_API=3 is set, from 3.4 on v3.`,
    observe: [detectSeparateStores, detectRecordOfV2],
    leadsTo: ['request-wrong'],
    words: t`Write and read with the same API, best with v3: etcd 3.6 has no other.`,
    commands: ['ETCDCTL_API=3 etcdctl put KEY VALUE'],
  },
  {
    id: 'request-wrong',
    title: t`The client’s command, option or request is wrong`,
    explanation: t`An argument or the endpoint is missing or has the wrong form, the request is larger than etcd takes (1.5 MiB, 128 operations), or it names something (a member, a key, a lease, a user, a role) that does not exist, or exists already. Certificates, network and cluster have nothing to do with it.`,
    lineRules: [...REQUEST_RULES, ...LIBRARY_RULES, ENDED_WATCH, OLD_PORT],
    observe: [detectMissingEndpoint, detectGatewayRequest, detectMisplacedRecord],
    leadsTo: ['server-san-missing'],
    words: '{step}',
  },
  {
    id: 'advertised-client-url-wrong',
    title: t`A member advertises a URL that others cannot use`,
    explanation: t`Clients that ask the cluster for its members (etcdctl --cluster, Calico, Patroni, the v2 etcdctl) dial the URLs of --advertise-client-urls, and members dial each other’s peer URLs. With localhost, 0.0.0.0, an address inside a container’s network (172.17.0.2) or http on a TLS port, the first call works and the next one fails.`,
    confusedWith: { 'http-to-tls-port': t`If the endpoint itself was given with http://, correct the endpoint.` },
    lineRules: [
      statesInLine(/failed to check the health of member \S{1,40} on http:.{0,300}malformed HTTP/, { blames: 'other' }),
      likelyInLine(
        /member \S{1,40} (?:is unreachable: \[|on )http:\/\/|failed to check the health of member \S{1,40} on http:/,
        { blames: 'other', when: ({ raw }) => /malformed HTTP response|https:\/\/|\\x15\\x03/.test(raw) },
      ),
      possibleInLine(
        /member https?:\/\/(?:0\.0\.0\.0|127\.0\.0\.1|localhost|\[::\])\S* (?:has no leader|is unhealthy|is unreachable)/,
        { blames: 'nobody' },
      ),
      // The endpoint answered with a list of members.
      likelyInLine(/dial tcp (?:0\.0\.0\.0|\[::\]):\d/, {
        blames: 'other',
        when: ({ target = '' }) => !/^(?:0\.0\.0\.0|\[::\])?(?::|$)/.test(target),
      }),
      likelyInLine(/(?:127\.0\.0\.1|localhost|::1).{0,400}refused/, { blames: 'other', when: ifText(namesOthersOnly) }),
      likely(/advertise client URLs are not set/),
      likelyInLine(/cluster has no published client endpoints/, { blames: 'nobody' }),
    ],
    observe: [
      detectWrongAdvertisedUrl,
      detectAdvertisedContainerAddress,
      detectListedWildcard,
      detectHandedOutAddress,
      detectDialledElsewhere,
    ],
    leadsTo: ['http-to-tls-port', 'peer-unreachable'],
    words: [
      t`Set --advertise-client-urls to the address that clients reach, with https, and restart the member.`,
      ifContainer(
        t`In a container that is the address of the host, with published ports; the certificate needs it, too.`,
      ),
      t`The same holds for --initial-advertise-peer-urls and --initial-cluster. A member that is already in the cluster keeps the peer URL of the member list: change it with "etcdctl member update".`,
    ],
    commands: ['etcdctl member list -w table'],
    fixedBy: 'replay',
  },
]);

export const CLIENT_CAUSES = [...OWN_CAUSES, ...ANSWERED];
