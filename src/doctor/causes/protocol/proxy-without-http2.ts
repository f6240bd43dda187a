/**
 * Cause: a load balancer or proxy between client and etcd terminates TLS, breaks HTTP/2, or closes idle connections.
 */

import { t } from '../../../base/language.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { checkDials } from '../../checks/dials.ts';
import { inPastedText } from '../../checks/helpers.ts';
import { detectTlsInterception } from '../../checks/trust.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import { ifText } from '../../log/whole-text.ts';
import { PROXY_ERROR } from '../network/shared.ts';
import type { Cause, Check, Observation, Pattern } from '../types.ts';

/** The message of Envoy, the sidecar proxy of a service mesh. */
const SERVICE_MESH: Pattern = {
  match: /upstream connect error or disconnect\/reset before headers/,
  blames: 'unknown',
  when: (_line, _match, lines) =>
    lines.some(({ raw }) => /\b(?:istio|linkerd|service mesh|sidecar|envoy)\b/i.test(raw)),
  title: t`A service mesh proxy between etcd and its clients is breaking their connections`,
  instructions: [
    t`Members find each other and handle TLS themselves, before the mesh proxy is ready. Exclude the etcd pods from the mesh: label them sidecar.istio.io/inject: "false" and recreate them.`,
    t`Also exclude etcd’s ports for clients in the mesh: annotate their pods with traffic.sidecar.istio.io/excludeOutboundPorts: "2379".`,
  ],
  commands: ['kubectl get pods -o wide', 'kubectl get namespace --show-labels'],
};

/** A load balancer that the user mentions, or that the dialed host name suggests. */
const BALANCER = anyCaseOf([
  /\b(?:behind|through|in front of)\b.{0,40}\b(?:ELB|ALB|NLB|load ?balancer|haproxy|nginx|envoy|ingress)\b/,
  /(?:servers?|endpoints?|address|hosts?)["']?[=: ]+\S{0,80}(?:load-?balancer|\belb\b|\blb\b|haproxy|ingress)/,
]);
/** Errors of a client that connected, and was then cut off while speaking HTTP/2. */
const CUT_OFF = anyCaseOf([
  'transport is closing',
  /code = (?:13|Internal)\b/,
  'RST_STREAM',
  'GOAWAY',
  'server preface',
  'connection closed before',
  'http2: ',
  'missing HTTP content-type',
]);

/** Signs of a layer 7 balancer, which presents its own certificate and hides the client's from etcd. */
const ENDS_TLS = anyCaseOf([
  /\b(?:AWS )?ALB\b/,
  /application (?:load ?balancer|gateway)/,
  /\bACM certificate/,
  /(?:TLS|SSL)[- ](?:termination|offload\w*)/,
  /terminat\w+ (?:the )?(?:TLS|SSL|https)/,
  /\bssl_certificate\s+\//,
  /\bbind\b.*\bssl crt\b/,
  /kind: Ingress$/,
]);
/**
 * Settings of a proxy that reads HTTP requests. They count as TLS termination unless the proxy is itself etcd's client,
 * with its own certificate.
 */
const READS_REQUESTS = /\bproxy_pass\s+https?:|\bgrpc_pass\b|^mode http\b/;
/** Settings of a proxy that forwards TCP unchanged. */
const FORWARDS_TCP = /^mode tcp\b|^stream\s*\{|ssl[-_]?passthrough|IngressRouteTCP|\bNLB\b|\blayer 4\b/i;
/** The proxy's own error about its connection to etcd. */
const BACKEND_ERROR = /, upstream: "|, reason: (?:Layer\d|Socket error)/;
const REQUEST_FAILED = anyOf([
  'deadline exceeded',
  'bad certificate',
  'certificate required',
  /didn't provide a certificate/,
  'handshake',
  'unhealthy',
  'code = Unavailable',
  'UNAVAILABLE',
]);
const IDLE_TIMEOUT =
  /\btimeout (?:client|server|tunnel)\b|proxy_timeout|idle[ _-]?timeout|every \d+ ?(?:s|sec\w*|min\w*)\b/i;

/** The user reports that updates stop, without an error. */
const FALLS_SILENT =
  /\b(?:watch\w*|events?|updates?|streams?)\b.{0,60}\b(?:stop\w*|no longer|silent\w*|hang\w*|lost|miss\w*)\b/i;

/** A TCP balancer that closes idle connections, such as a watch without events. */
const describeIdleTimeout = (balancerLine: LogLine, interruptions: readonly LogLine[]): Observation => ({
  title: t`The load balancer in front of etcd closes idle connections, such as watches`,
  text: [quoteLine(balancerLine), ...interruptions.slice(0, 2).map(quoteLine)],
  lines: interruptions,
  instructions: [
    t`Raise its idle timeout (HAProxy: timeout client, server and tunnel; nginx: proxy_timeout) to one hour, and have the client send keepalives every 30 seconds (Go: DialKeepAliveTime).`,
    t`Or skip the load balancer and give the client all member addresses: the etcd client does its own load balancing.`,
  ],
});

const describeTlsTermination = (balancerLine: LogLine, failed: readonly LogLine[]): Observation => ({
  title: t`The load balancer in front of etcd terminates TLS, so etcd never sees the client certificate`,
  text: [quoteLine(balancerLine), ...failed.slice(0, 2).map(quoteLine)],
  lines: failed,
  instructions: [
    t`Configure it to forward TCP unchanged (AWS: a network load balancer with a TCP listener; nginx: "stream"; HAProxy: "mode tcp"; an ingress: TLS passthrough).`,
    t`Every member’s certificate must then include the name that clients connect to.`,
    t`Or skip the load balancer and give the client all member addresses: the etcd client does its own load balancing.`,
  ],
  commands: ['openssl s_client -connect HOST:PORT -showcerts </dev/null | grep issuer'],
});

/** A load balancer in front of etcd that its clients' requests do not get through. */
const detectBalancer: Check = inPastedText(({ lines, clientSettings }) => {
  const forwardsTcp = lines.some(({ raw }) => FORWARDS_TCP.test(raw));
  const isProxyTheClient =
    clientSettings?.certificate !== undefined || lines.some(({ raw }) => BACKEND_ERROR.test(raw));
  const endsTls = ({ raw, program }: LogLine): boolean =>
    program !== 'etcd' && (ENDS_TLS.test(raw) || (!isProxyTheClient && READS_REQUESTS.test(raw)));
  const terminationLine = forwardsTcp ? undefined : lines.find(endsTls);
  const failed = lines.filter(
    (line) => line !== terminationLine && REQUEST_FAILED.test(line.raw) && !/\bx509: |no such host/.test(line.raw),
  );
  return terminationLine !== undefined && failed.length > 0
    ? [describeTlsTermination(terminationLine, failed)]
    : detectCutOff(lines, forwardsTcp);
});

/** Finds a balancer that breaks connections: by an idle timeout if it forwards TCP, else by not forwarding HTTP/2. */
function detectCutOff(lines: readonly LogLine[], forwardsTcp: boolean): Observation[] {
  const balancerLine = lines.find(({ raw, program }) => program !== 'etcd' && BALANCER.test(raw));
  const brokenConnections = lines.filter(({ raw, program }) => program !== 'etcd' && CUT_OFF.test(raw));
  const interruptions =
    brokenConnections.length > 0
      ? brokenConnections
      : lines.filter(({ raw, isProse }) => isProse && FALLS_SILENT.test(raw));
  if (
    balancerLine !== undefined &&
    interruptions.length > 0 &&
    forwardsTcp &&
    lines.some(({ raw }) => IDLE_TIMEOUT.test(raw))
  )
    return [describeIdleTimeout(balancerLine, interruptions)];
  if (balancerLine === undefined || brokenConnections.length === 0) return [];
  return [
    {
      title: t`The load balancer in front of etcd does not forward gRPC (HTTP/2)`,
      text: [quoteLine(balancerLine), ...interruptions.slice(0, 2).map(quoteLine)],
      lines: interruptions,
      instructions: [
        t`Skip the load balancer and give the client all member addresses: the etcd client does its own load balancing.`,
        t`If you need a load balancer, have it forward TCP unchanged (AWS: a network load balancer; nginx: "stream"; HAProxy: "mode tcp"), with timeouts long enough for idle watches.`,
      ],
    },
  ];
}

export const proxyWithoutHttp2: Cause = {
  id: 'proxy-without-http2',
  family: 'protocol',
  title: t`A load balancer or proxy terminates TLS or does not forward gRPC (HTTP/2)`,
  explanation: t`Clients use gRPC to connect to etcd. gRPC needs HTTP/2 end to end, and the client certificate must reach etcd. A layer 7 load balancer, corporate proxy or virus scanner breaks both and presents its own certificate; a load balancer that forwards TCP (layer 4, TLS passthrough) works.`,
  patterns: [
    SERVICE_MESH,
    {
      match: anyCaseOf([
        'missing selected ALPN property',
        'unexpected ALPN protocol',
        /tls: (?:server|client) (?:did not|selected unadvertised|advertised unrequested) .{0,30}(?:ALPN|application protocol)/,
        'unsupported application protocols',
        'frame header looked like an HTTP/1.1 header',
        /unexpected HTTP status code received from server: (?!404)\d{3}/,
        /received (?:the )?unexpected content-type "?text\/html/,
        // Without an HTTP status before it, this comes from a member that is stopping.
        /\); malformed header: missing HTTP content-type/,
        // 48545450 is "HTTP" in hexadecimal: the start of an HTTP/1 response.
        /Hex dump for first \d bytes: 48545450|Trying to connect an http1\.x server/,
        'transport: missing content-type',
        /http2: server sent GOAWAY.{0,80}HTTP_1_1_REQUIRED/,
        'HTTP_1_1_REQUIRED',
        /first record does not look like a TLS handshake.{0,80}nginx/,
        'tls: no application protocol',
        'ALERT_NO_APPLICATION_PROTOCOL',
        /(?:400 No required SSL certificate|The plain HTTP request was sent to HTTPS port)/,
      ]),
      blames: 'unknown',
      // Excludes the statuses 502 to 504, which mean that the proxy itself cannot reach etcd.
      when: ({ raw }) => !/\b50[234] \(/.test(raw),
    },
    // Products that intercept TLS, and the default certificates of ingress controllers.
    {
      match: anyOf([
        /\b(?:Zscaler|Netskope|BlueCoat|Blue Coat|Palo Alto|FortiGate|Fortinet|Sophos|Cisco Umbrella|Kaspersky|Avast|ESET|Check Point|WatchGuard|mitmproxy|Squid)\b/,
        'Kubernetes Ingress Controller Fake Certificate',
        'TRAEFIK DEFAULT CERT',
        'tls: downgrade attempt detected',
      ]),
      blames: 'unknown',
      // A refusal by the proxy belongs to the cause `proxy-in-environment`.
      when: ({ raw }) => !PROXY_ERROR.test(raw),
    },
    {
      match: /client connection is closing|client transport was broken|transport is closing/,
      certainty: 'possible',
      blames: 'unknown',
      when: ifText((lines) => lines.some(({ raw }) => /\b(?:nginx|haproxy|traefik|envoy|load ?balancer)\b/i.test(raw))),
    },
  ],
  checks: [checkDials, detectTlsInterception, detectBalancer],
  blocksRequests: true,
  leadsTo: ['client-without-certificate', 'wrong-ca'],
  instructions: [
    t`Configure the load balancer to forward TCP unchanged, or skip it and give clients all member URLs: the etcd client does its own load balancing.`,
    t`Exempt the members from any corporate proxy (no_proxy).`,
  ],
  commands: ['openssl s_client -connect {target} -showcerts </dev/null | grep issuer'],
};
