/** Proxies and load balancers between etcd and its clients. Pure. */
import { BlockList, isIP, isIPv6 } from 'node:net';
import { t } from '../../base/language.ts';
import { unique } from '../../base/unique.ts';
import { normalizeIp } from '../../pki/ip.ts';
import { anyCaseOf } from '../any-of.ts';
import { quoteLine } from '../engine/patterns.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { CLIENT, isIpAddress, isLoopback, parseUrl, splitList } from '../queries.ts';
import { inText, type Measured, type Rule, type Sign } from './frame.ts';
import { isFromController } from './handshakes.ts';

/** What a proxy answers in the place of etcd, or a client that was sent to one. */
export const PROXY_SAYS = anyCaseOf([
  'proxyconnect tcp',
  'Proxy Authentication Required',
  'from proxy after CONNECT',
  'proxy CONNECT aborted',
  'CONNECT tunnel failed',
  'ERR_ACCESS_DENIED',
  /squid\/\d/,
  'X-Squid-Error',
  'failed to do connect handshake, response: ',
  /Get "?https:\/\/[^\s"]{1,200}"?: (?:Forbidden|Bad Gateway|Service Unavailable|Gateway Time-?out|Method Not Allowed)/,
  /Proxy (?:replied|returned)/,
  'Could not resolve proxy',
]);

/**
 * Go's clients dial gRPC through HTTPS_PROXY (etcdctl since 3.5). Our own dials ignore it, so they may succeed where those fail.
 */
export function detectProxyInEnvironment({ client, dials }: Evidence): Measured | [] {
  const variable = (name: RegExp) => Object.entries(client?.environment ?? {}).find(([key]) => name.test(key));
  const [name, proxy] = variable(/^https_proxy$/i) ?? [];
  const [, exceptions = ''] = variable(/^no_proxy$/i) ?? [];
  const through = dials
    .filter((dial) => isFromController(dial) && dial.port === 'client')
    .flatMap(({ url }) => parseUrl(url) ?? [])
    .filter(({ scheme, host }) => scheme === 'https' && !isLoopback(host) && !isExcepted(host, exceptions));
  if (!proxy || through.length === 0) return [];
  const hosts = unique(through.map(({ host }) => host)).join(', ');
  const text = t`${name} is set here, and NO_PROXY does not include ${hosts}, so etcdctl uses the proxy.`;
  return { id: 'proxy-in-environment', certainty: 'likely', hosts: [CLIENT], text };
}

/** golang.org/x/net/http/httpproxy: addresses, networks, and domains with all of their subdomains. */
function isExcepted(host: string, exceptions: string): boolean {
  const name = host.toLowerCase();
  const familyOf = (address: string) => (isIPv6(address) ? 'ipv6' : 'ipv4');
  return splitList(exceptions).some((entry) => {
    const [, network = '', bits] = /^(.+?)(?:\/(\d{1,3}))?$/.exec(entry.toLowerCase()) ?? [];
    if (bits !== undefined) {
      const isNetwork = isIP(network) !== 0 && Number(bits) <= (isIPv6(network) ? 128 : 32);
      const list = new BlockList();
      if (isNetwork) list.addSubnet(network, Number(bits), familyOf(network));
      return isIP(host) !== 0 && list.check(host, familyOf(host));
    }
    const bare = network.replace(/:\d+$/, '');
    if (isIpAddress(network) || isIpAddress(host))
      return normalizeIp(network) === host || bare === host || network === '*';
    return network === '*' || name === bare || name.endsWith(bare.startsWith('.') ? bare : `.${bare}`);
  });
}

/** In words, or by the name that clients dial. */
const BALANCER =
  /\b(?:behind|through|in front of)\b.{0,40}\b(?:ELB|ALB|NLB|load ?balancer|haproxy|nginx|envoy|ingress)\b|(?:servers?|endpoints?|address|hosts?)["']?[=: ]+\S{0,80}(?:load-?balancer|\belb\b|\blb\b|haproxy|ingress)/i;
/** Connected, and cut off while speaking HTTP/2. */
const CUT_OFF =
  /transport is closing|code = (?:13|Internal)\b|RST_STREAM|GOAWAY|server preface|connection closed before|http2: /i;

/** One that reads the requests has a certificate of its own, and etcd never sees that of the client. */
const ENDS_TLS =
  /\b(?:AWS )?ALB\b|application (?:load ?balancer|gateway)|\bACM certificate|(?:TLS|SSL)[- ](?:termination|offload\w*)|terminat\w+ (?:the )?(?:TLS|SSL|https)|\bssl_certificate\s+\/|\bbind\b.*\bssl crt\b|kind: Ingress$/i;
/** It may also be etcd's client itself, with a certificate of its own: then its errors are a client's. */
const READS_REQUESTS = /\bproxy_pass\s+https?:|\bgrpc_pass\b|^mode http\b/;
const FORWARDS = /^mode tcp\b|^stream\s*\{|ssl[-_]?passthrough|IngressRouteTCP|\bNLB\b|\blayer 4\b/i;
/** The proxy's own error about its connection to etcd. */
const OF_BACKEND = /, upstream: "|, reason: (?:Layer\d|Socket error)/;
const FAILS =
  /deadline exceeded|bad certificate|certificate required|didn't provide a certificate|handshake|unhealthy|code = Unavailable|UNAVAILABLE/;
const IDLE = /\btimeout (?:client|server|tunnel)\b|proxy_timeout|idle[ _-]?timeout|every \d+ ?(?:s|sec\w*|min\w*)\b/i;

/** A user notices that nothing comes any more, and no program says why. */
const FALLS_SILENT =
  /\b(?:watch\w*|events?|updates?|streams?)\b.{0,60}\b(?:stop\w*|no longer|silent\w*|hang\w*|lost|miss\w*)\b/i;

/** The balancer forwards TCP as it should, and closes what is quiet for too long: a watch without events. */
const ofIdleWatches = (named: LogLine, cut: readonly LogLine[]): Sign => ({
  title: t`The load balancer in front of etcd closes connections that are quiet for a while, such as watches`,
  text: [quoteLine(named), ...cut.slice(0, 2).map(quoteLine)],
  lines: cut,
  words: [
    t`Raise its time limit for quiet connections (HAProxy: timeout client, server and tunnel; nginx: proxy_timeout) to an hour, and let the client send keepalives more often than that: every 30 seconds (Go: DialKeepAliveTime).`,
    t`Or give the client the addresses of all members and no load balancer: etcd’s client balances by itself.`,
  ],
});

const ofEndedTls = (named: LogLine, failed: readonly LogLine[]): Sign => ({
  title: t`The load balancer in front of etcd ends TLS itself, so etcd does not get the client’s certificate`,
  text: [quoteLine(named), ...failed.slice(0, 2).map(quoteLine)],
  lines: failed,
  words: [
    t`Let it forward TCP unchanged (AWS: a network load balancer with a TCP listener; nginx: "stream"; HAProxy: "mode tcp"; an ingress: TLS passthrough). The name that clients dial then belongs into the certificates of all members.`,
    t`Or give the client the addresses of all members and no load balancer: etcd’s client balances by itself.`,
  ],
  commands: ['openssl s_client -connect HOST:PORT -showcerts </dev/null | grep issuer'],
});

/** A load balancer in front of etcd that its clients' requests do not get through. */
export const detectBalancer: Rule = inText(({ lines, clientSettings }) => {
  const forwards = lines.some(({ raw }) => FORWARDS.test(raw));
  const isClient = clientSettings?.certificate !== undefined || lines.some(({ raw }) => OF_BACKEND.test(raw));
  const endsTls = ({ raw, program }: LogLine): boolean =>
    program !== 'etcd' && (ENDS_TLS.test(raw) || (!isClient && READS_REQUESTS.test(raw)));
  const ends = forwards ? undefined : lines.find(endsTls);
  const failed = lines.filter(
    (line) => line !== ends && FAILS.test(line.raw) && !/\bx509: |no such host/.test(line.raw),
  );
  return ends !== undefined && failed.length > 0 ? [ofEndedTls(ends, failed)] : detectCutOff(lines, forwards);
});

function detectCutOff(lines: readonly LogLine[], forwards: boolean): Sign[] {
  const named = lines.find(({ raw, program }) => program !== 'etcd' && BALANCER.test(raw));
  const broken = lines.filter(({ raw, program }) => program !== 'etcd' && CUT_OFF.test(raw));
  const cut = broken.length > 0 ? broken : lines.filter(({ raw, isProse }) => isProse && FALLS_SILENT.test(raw));
  if (named !== undefined && cut.length > 0 && forwards && lines.some(({ raw }) => IDLE.test(raw)))
    return [ofIdleWatches(named, cut)];
  if (named === undefined || broken.length === 0) return [];
  return [
    {
      title: t`The load balancer in front of etcd does not forward gRPC (HTTP/2)`,
      text: [quoteLine(named), ...cut.slice(0, 2).map(quoteLine)],
      lines: cut,
      words: [
        t`Give the client the addresses of all members and no load balancer: etcd’s client balances by itself.`,
        t`If there has to be one, let it forward TCP unchanged (AWS: a network load balancer; nginx: "stream"; HAProxy: "mode tcp"), with time limits above those of idle watches.`,
      ],
    },
  ];
}
