/** The protocol of a port: TLS or plain text, and peer or client port. */

import { t } from '../../base/language.ts';
import { anyCaseOf } from '../any-of.ts';
import type { LogLine } from '../evidence.ts';
import { readTypedCommands } from '../log/typed-command.ts';
import { ifText, judgeOnce } from '../log/whole-text.ts';
import { IN_MESH, PLAIN_TO_TLS } from '../rules/client-messages.ts';
import {
  detectAdvertisedPeerPort,
  detectMembersWithoutCommonTls,
  detectMixedPeerSchemes,
  detectNoCommonCipher,
  detectPeerOnClientPort,
  detectPeersWithoutTls,
  detectRefusedTlsVersion,
  detectTlsOffDespiteFiles,
} from '../rules/protocol.ts';
import { detectBalancer, PROXY_SAYS } from '../rules/proxies.ts';
import { hasReleaseBefore } from '../rules/releases.ts';
import { detectTlsInterception } from '../rules/trust.ts';
import { onlyIf } from '../types.ts';
import {
  inFamily,
  likely,
  likelyInLine,
  possible,
  possibleInLine,
  states,
  statesInLine,
  UPDATE_MEMBER,
} from './family.ts';

export { detectInvalidCipherSuites } from '../rules/protocol.ts';

const PLAIN = /tls: (?:first record does not look like a TLS handshake|oversized record received)/;
const ofPeer = ({ port, message }: LogLine): boolean =>
  port === 'peer' || /\bpeer(?:URL)?\b|^prober |member [0-9a-f]{12,16} |cannot get the version|on stream/.test(message);

/** A member that dials a TLS port in plain HTTP gets no answer. */
const isCutOffByPeer = judgeOnce((lines) =>
  lines.some(
    ({ side, port, error }) => side === 'dialler' && port === 'peer' && /EOF$|reset by peer|malformed HTTP/.test(error),
  ),
);

/** A client for HTTP/2 says so of any answer in HTTP/1, which the peer port gives with TLS, too. */
const FRAMES = /frame too large|error reading server preface/;
const dialsPeerPort = judgeOnce((lines) => lines.some(({ raw }) => /\bendpoints?\b.{0,40}https:\S*:2380\b/.test(raw)));

const DIAL_CLIENT_PORT = t`Dial port 2379 (what --listen-client-urls says), with https.`;
/** A member was added with the client port in its peer URL. */
const UNMATCHED =
  /unmatched member while checking PeerURLs \("(?<own>https?:\/\/[^"]{1,260}:2380)"[^!]{0,300}!= "(?<listed>https?:\/\/[^"]{1,260}:2379)"/;
const MEMBER_ID = /ID:(?<id>[0-9a-f]{8,16}) RaftAttributes:\{PeerURLs:\[$/;

export const PROTOCOL = inFamily('protocol', [
  {
    id: 'peer-http-https-mix',
    title: t`Some members dial their peers with http, others with https`,
    explanation: t`The peer URLs are stored in the cluster’s data: --initial-cluster counts at the first start only. If TLS is enabled later by editing flags, the ports use TLS while the members still dial http://. Change the peer URLs in the cluster (member update), one after another. The same happens when --initial-cluster has http for some members.`,
    confusedWith: { 'http-to-tls-port': t`If a client dials http on the client port, correct the client’s URL.` },
    lineRules: [
      likely(PLAIN, {
        blames: 'other',
        when: (line, _match, lines) => ofPeer(line) || (line.port === undefined && isCutOffByPeer(lines)),
      }),
      likely(/http: server gave HTTP response to HTTPS client/, { blames: 'other', when: ofPeer }),
      likelyInLine(/malformed HTTP response "?\\*x15\\*x03/, { when: ofPeer }),
    ],
    observe: detectMixedPeerSchemes,
    leadsTo: ['http-to-tls-port', 'tls-to-http-port', 'cluster-id-mismatch'],
    // Members that cannot reach each other have no quorum, so "member update" would time out if it came first.
    words: [
      t`Reconnect the members first: set --listen-peer-urls back to the scheme that the others dial (usually http://) and restart. Then move one member at a time to https.`,
      onlyIf('quorum', t`For each member, run "member update", set its peer URLs to https://, and restart it.`),
      t`Keep the peer certificate settings on all members throughout. No data is lost.`,
    ],
    commands: ['etcdctl member list', UPDATE_MEMBER],
    fixedBy: 'peer-tls',
  },
  {
    id: 'peers-without-tls',
    title: t`Members connect to each other without TLS: their peer URLs are http`,
    explanation: t`Members send each other every key and value of the cluster unencrypted, and any host that reaches a peer port can connect. The peer URLs are stored in the data of the cluster, not only in the flags. They can be changed there one after another. All data is kept, and no data directory has to be deleted.`,
    observe: detectPeersWithoutTls,
    leadsTo: ['tls-to-http-port', 'tls-off-despite-files'],
    words: t`First give every member its peer certificate, key and CA. Then, one member after another, change its URL with "member update" and in its settings, and restart it. No data is lost.`,
    commands: ['etcd-wizard doctor PROFILE --fix'],
    fixedBy: 'peer-tls',
  },
  {
    id: 'http-to-tls-port',
    title: t`A client uses plain HTTP on a port that expects TLS`,
    explanation: t`The client’s URL begins with http:// (or has no scheme, which etcdctl treats as http), but this port uses TLS. etcd closes the connection; older versions give no answer at all.`,
    confusedWith: { 'peer-http-https-mix': t`If another member dials the peer port, the peer URLs are wrong.` },
    lineRules: [
      states(PLAIN, { blames: 'other', when: (line) => line.side === 'acceptor' && line.port === 'client' }),
      // etcd up to 3.4 prints the same for both of its ports.
      likely(PLAIN, {
        blames: 'other',
        when: (line, _match, lines) =>
          line.side === 'acceptor' && line.port === undefined && !ofPeer(line) && !isCutOffByPeer(lines),
      }),
      // Both ends print this, and the line does not show which one did.
      possible(PLAIN, { blames: 'other', when: (line) => line.side === undefined && !ofPeer(line) }),
      statesInLine(PLAIN_TO_TLS, {
        when: (line, _match, lines) => !ofPeer(line) && !(FRAMES.test(line.raw) && dialsPeerPort(lines)),
      }),
      likelyInLine(
        /Get "?http:\/\/\S{1,200}:(?:2379|4001)\/\S{0,80}: (?:read tcp \S{1,120}: )?.{0,40}(?:connection reset|EOF)/,
        { blames: 'nobody' },
      ),
      // The command is above its output.
      {
        match: /(?:^|[:=] )(?:connection closed|transport is closing|EOF)$/,
        certainty: 'likely',
        on: 'both',
        program: ['etcdctl'],
        blames: 'other',
        when: ifText((lines) => readTypedCommands(lines).isPlain),
      },
    ],
    words: [
      t`Write https:// before the address, and give the client the CA, its certificate and its key.`,
      t`For /metrics and /health alone dial the plain port of --listen-metrics-urls, with kubeadm 2381.`,
    ],
    commands: ['etcdctl --endpoints=https://{target} --cacert CA --cert CERTIFICATE --key KEY endpoint health'],
  },
  {
    id: 'tls-to-http-port',
    title: t`A client uses TLS on a port that answers in plain HTTP`,
    explanation: t`The client’s URL begins with https://, but this port has no TLS: its listen URL is http:// (etcd then ignores its certificate files), it is the metrics port, or another program has the port.`,
    confusedWith: { 'peer-http-https-mix': t`If a member dials a peer, the peer URLs are wrong.` },
    lineRules: [
      states(/http: server gave HTTP response to HTTPS client/, { blames: 'other', when: (line) => !ofPeer(line) }),
      likelyInLine(
        /authentication handshake failed: (?:EOF|read tcp|[^"]{0,120}connection reset)|https:.{0,200} is unhealthy: .{0,40}timed out/,
        {
          blames: 'other',
          when: ifText((lines) =>
            lines.some(({ raw }) =>
              /serving (?:insecure client requests|client traffic insecurely)|healthy result from http:/.test(raw),
            ),
          ),
        },
      ),
      states(PLAIN, { blames: 'other', when: (line) => line.side === 'dialler' && !ofPeer(line) }),
      possible(PLAIN, { blames: 'other', when: (line) => line.side === undefined && !ofPeer(line) }),
      likelyInLine(
        /wrong version number|WRONG_VERSION_NUMBER|bogus greeting\b.{0,20}"\\*x16\\*x03|received record with version|not an SSL\/TLS record|tls: record overflow|packet length too long|http request routines|unknown protocol(?= |$)|record layer failure|Unsupported or unrecognized SSL message/i,
        {
          program: ['curl', 'openssl', 'go', 'etcdctl', 'etcd'],
          blames: 'other',
          when: ({ raw }) => /SSL|TLS|curl|greeting/i.test(raw) && !/unsupported protocol/.test(raw),
        },
      ),
    ],
    words: t`Dial http://, or turn on TLS for this port with an https:// listen URL and certificate files.`,
    commands: ['curl -sS http://{target}/version', ({ settings }) => settings],
    fixedBy: 'replay',
  },
  {
    id: 'tls-off-despite-files',
    title: t`Certificate files are configured, but the listen URL is http, so TLS is off`,
    explanation: t`The scheme of the listen URL decides whether etcd uses TLS. With http:// it ignores certificate, key and CA, and accepts every client without a certificate.`,
    lineRules: states(
      /scheme is (?:HTTP|http or unix) while|The scheme of (?:client|peer) url \S{1,200} is HTTP while|ignoring (?:key and cert files|client cert auth)|key\/cert files are presented\. Ignored/i,
    ),
    observe: detectTlsOffDespiteFiles,
    leadsTo: ['tls-to-http-port', 'peer-http-https-mix'],
    words: t`Change --listen-client-urls and --advertise-client-urls (or the peer ones) to https:// and restart the member. Change the peer URLs of an existing cluster with "member update".`,
    fixedBy: 'peer-tls',
  },
  {
    id: 'client-dials-peer-port',
    title: t`A client dials the peer port`,
    explanation: t`Clients use the client port (2379); on the peer port (2380) only members talk to each other. A client that dials the peer port gets "404", an end of file or nothing.`,
    lineRules: [
      likelyInLine(
        /(?:endpoint(?:s)?[= /:"]|^|[`'" ])(?:https?:\/\/)?[\w.[\]:-]{1,80}:2380 is unhealthy|Failed to get the status of endpoint \S{1,120}:2380\b/,
        { blames: 'nobody' },
      ),
      // The client port has locks and elections since 3.2.
      likelyInLine(/unknown service (?:v3lockpb|v3electionpb)\b/, {
        blames: 'nobody',
        when: ifText((lines) => !hasReleaseBefore(lines, '3.2.0')),
        words: [
          DIAL_CLIENT_PORT,
          t`If the client does so already, this etcd is older than 3.2, which has no locks and elections yet: upgrade it.`,
        ],
      }),
      // The paths of clients are not served there.
      likelyInLine(/\bcurl\b.{0,400}:2380\/(?:health|metrics|v[23]\w*\/)/, {
        blames: 'nobody',
        when: ifText((lines) => lines.some(({ raw }) => /\b404\b|not found/i.test(raw))),
      }),
      likelyInLine(/"target":"[^"]{1,120}:2380"|--?endpoints?[= ]\S{0,200}:2380\b/, {
        blames: 'nobody',
        when: ({ program, raw }) => program !== 'etcd' && !/grpc-proxy/.test(raw),
      }),
      possibleInLine(
        /grpc: Server\.Serve failed to complete security handshake|transport: received the unexpected content-type "text\/plain/,
        { blames: 'nobody' },
      ),
    ],
    observe: detectAdvertisedPeerPort,
    // Whatever such a client says, the port answers as it does to members.
    leadsTo: ['http-to-tls-port'],
    words: DIAL_CLIENT_PORT,
    commands: ['etcdctl --endpoints=https://ADDRESS:2379 endpoint health'],
  },
  {
    id: 'peer-dials-client-port',
    title: t`A peer URL points to a client port`,
    explanation: t`A peer URL in --initial-cluster or in the member list has the client port (2379). What answers there does not talk to peers, and it may show another certificate.`,
    lineRules: [
      likelyInLine(
        /unexpected http status (?:Not Found|"?404)|(?:PeerURLs|peer-urls?|remote-peer-url|peer url)\W{0,3}[^,\s]{0,60}:2379\b/i,
        { program: ['etcd'], blames: 'other', when: ({ error }) => !UNMATCHED.test(error) },
      ),
      states(UNMATCHED, {
        summary: t`The member list has $2 for HOST, which starts with $1.`,
        // The line lists all members: the id is that of the one with the wrong URL.
        values: ({ groups = {} }, { error }) => ({
          address: new URL(groups.own ?? '').host.replace(/:\d+$/, ''),
          ...MEMBER_ID.exec(error.slice(0, error.indexOf(`[${groups.listed}]`) + 1))?.groups,
        }),
      }),
    ],
    observe: detectPeerOnClientPort,
    leadsTo: ['peer-url-not-registered', 'wrong-ca', 'cluster-id-mismatch'],
    words: t`Correct the peer URL: "member update", or --initial-cluster before the first start. Then start the member again.`,
    commands: [onlyIf('quorum', 'etcdctl member update {id} --peer-urls=https://{address}:2380')],
  },
  {
    id: 'no-common-version',
    title: t`The two ends have no TLS version or cipher suite in common`,
    explanation: t`etcd supports TLS 1.2 and 1.3, with --tls-min-version=TLS1.3 only the latter; older clients, proxies and libraries are refused. --cipher-suites limits TLS 1.2: an ECDSA certificate needs suites with ECDSA in their names, an RSA one those with RSA. TLS 1.3 has its own suites, so clients that use it do not show the problem. FIPS mode (GODEBUG=fips140=only) forbids X25519, Ed25519, ChaCha20, MD5 and short keys.`,
    lineRules: [
      statesInLine(
        /tls: client offered (?:only unsupported|an unsupported, maximum protocol) versions?|tls: client offered TLS version older|tls: (?:server selected unsupported protocol version|protocol version not supported|no supported versions satisfy|unsupported SSLv2 handshake|client using inappropriate protocol fallback)|alert protocol version|ALERT_PROTOCOL_VERSION|unsupported protocol|legacy sigalg disallowed|no protocols available|NO_PROTOCOLS_AVAILABLE/i,
        { blames: 'nobody', when: ({ raw }) => !/unsupported protocol scheme/.test(raw) },
      ),
      statesInLine(
        /tls: no (?:cipher suite|ECDHE curve|key exchanges) supported by both|tls: no supported elliptic curves|tls: peer doesn't support (?:any of )?the certificate(?:'s| custom) signature algorithms|tls: server (?:chose an unconfigured cipher suite|selected unsupported (?:curve|group))|tls: (?:server )?certificate (?:cannot be used with the selected cipher|contains incorrect key type for)|tls: (?:client )?certificate used with invalid signature algorithm|Ed25519 public keys are not supported before|BAD_ECC_CERT|tls: client doesn't support (?:certificate curve|selected certificate)|no shared cipher|insufficient security level|NO_SHARED_CIPHER|NO_CIPHER_MATCH|no ciphers available/i,
        { blames: 'nobody' },
      ),
      statesInLine(
        /not allowed\s+in FIPS 140-only mode|FIPS 140-only|tls: no FIPS compatible|FIPS 140-3 requires|fips140: |disabled for fips|FIPS mode requested|FIPS_mode_set|use of (?:X25519|Ed25519|ChaCha20|MD5|SHA-1) is not allowed/i,
      ),
      possibleInLine(/(?<!SSL )handshake.failure/i, { blames: 'nobody' }),
    ],
    observe: [detectMembersWithoutCommonTls, detectRefusedTlsVersion, detectNoCommonCipher],
    words: [
      t`Bring the older end up to TLS 1.2 or later, or lower --tls-min-version to TLS1.2. Take --cipher-suites out, or add suites that fit the kind of the key.`,
      t`In FIPS mode use ECDSA P-256 or P-384 and suites with AES-GCM, or run with fips140=on, which allows the rest.`,
    ],
    commands: ['openssl s_client -connect {target} -tls1_2 -cipher ALL </dev/null'],
  },
  {
    id: 'proxy-without-http2',
    title: t`A load balancer or proxy decrypts TLS itself, or does not forward gRPC (HTTP/2)`,
    explanation: t`Clients use gRPC to connect to etcd. gRPC needs HTTP/2 on the whole path, and the client certificate has to reach etcd. A load balancer that reads the requests (layer 7), a company proxy or a virus scanner breaks both and presents its own certificate; one that forwards TCP (layer 4, TLS passthrough) works.`,
    lineRules: [
      IN_MESH,
      likelyInLine(
        anyCaseOf([
          'missing selected ALPN property',
          'unexpected ALPN protocol',
          /tls: (?:server|client) (?:did not|selected unadvertised|advertised unrequested) .{0,30}(?:ALPN|application protocol)/,
          'unsupported application protocols',
          'frame header looked like an HTTP/1.1 header',
          /unexpected HTTP status code received from server: (?!404)\d{3}/,
          /received (?:the )?unexpected content-type "?text\/html/,
          'malformed header: missing HTTP content-type',
          /Hex dump for first \d bytes: 48545450|Trying to connect an http1\.x server/,
          'transport: missing content-type',
          /http2: server sent GOAWAY.{0,80}HTTP_1_1_REQUIRED/,
          'HTTP_1_1_REQUIRED',
          /first record does not look like a TLS handshake.{0,80}nginx/,
          'tls: no application protocol',
          'ALERT_NO_APPLICATION_PROTOCOL',
          /(?:400 No required SSL certificate|The plain HTTP request was sent to HTTPS port)/,
        ]),
        // These mean that the proxy itself does not reach etcd.
        { blames: 'nobody', when: ({ raw }) => !/\b50[234] \(/.test(raw) },
      ),
      likelyInLine(
        /\b(?:Zscaler|Netskope|BlueCoat|Blue Coat|Palo Alto|FortiGate|Fortinet|Sophos|Cisco Umbrella|Kaspersky|Avast|ESET|Check Point|WatchGuard|mitmproxy|Squid)\b|Kubernetes Ingress Controller Fake Certificate|TRAEFIK DEFAULT CERT|tls: downgrade attempt detected/,
        // The proxy's own refusal is the cause of its own.
        { blames: 'nobody', when: ({ raw }) => !PROXY_SAYS.test(raw) },
      ),
      possibleInLine(/client connection is closing|client transport was broken|transport is closing/, {
        blames: 'nobody',
        when: ifText((lines) =>
          lines.some(({ raw }) => /\b(?:nginx|haproxy|traefik|envoy|load ?balancer)\b/i.test(raw)),
        ),
      }),
    ],
    observe: [detectTlsInterception, detectBalancer],
    leadsTo: ['client-without-certificate', 'wrong-ca'],
    words: [
      t`Configure the load balancer to forward TCP unchanged, or give the clients all member URLs and no load balancer: etcd’s client balances itself.`,
      t`Exempt the members from a company’s proxy (no_proxy).`,
    ],
    commands: ['openssl s_client -connect {target} -showcerts </dev/null | grep issuer'],
  },
]);
