/** Cause: etcd runs, but not on the address or port that is dialed. Usually it listens on 127.0.0.1 only. */

import { uniq } from 'es-toolkit/array/uniq';
import { t } from '../../../base/language.ts';
import { formatUrlHost } from '../../../etcd/members.ts';
import { anyCaseOf, anyOf } from '../../any-of.ts';
import { isRunning } from '../../checks/answers.ts';
import { clusterIsHealthy, portIsOpen } from '../../checks/contradictions.ts';
import { checkDials, isRefused } from '../../checks/dials.ts';
import { detectRefusedClient } from '../../checks/failed-requests.ts';
import { forEachDial, inPastedText } from '../../checks/helpers.ts';
import { formatFlags, KEEP_DATA, lacksAdvertisedUrl, listenOnAll } from '../../checks/listeners.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { LogLine } from '../../evidence.ts';
import { hasListedAddresses } from '../../fix/conditions.ts';
import { memoizeByLog } from '../../log/whole-text.ts';
import { listFacts } from '../../printed/later.ts';
import {
  findCommand,
  findMember,
  getSettingUrls,
  hasKnownSettings,
  isLoopback,
  isReachableAt,
  isWildcardAddress,
  parseUrl,
} from '../../queries.ts';
import type { Cause, Check, Pattern, Remedy } from '../types.ts';
import { findPublishedPort } from './shared.ts';

/** A client dials port 2381, which kubeadm and K3s open only for metrics. */
const METRICS_PORT: Pattern = {
  match: /(?:--endpoints?[= ]|"target":")[^\s"]{0,120}:2381\b/,
  blames: 'unknown',
  when: ({ program }) => program !== 'etcd',
  title: t`The client connects to etcd’s metrics port, which serves no other requests`,
  instructions: t`Connect to port 2379 with https, the CA and a client certificate and key. Port 2381 serves only /metrics and /health.`,
  commands: ['etcdctl --endpoints=https://127.0.0.1:2379 endpoint health'],
};

/**
 * The ports of the non-loopback listen URLs in a JSON log line. K3s listens on the same port on both kinds of address:
 * `"listen-peer-urls":["https://127.0.0.1:2380","https://10.0.0.1:2380"]`.
 */
const listExternalPorts = (raw: string): string[] =>
  [...raw.matchAll(/listen-(?:peer|client)-urls":\[([^ ]{1,500}?)"\]/g)]
    .flatMap(([, urls = '']) => urls.split('"').flatMap((url) => parseUrl(url) ?? []))
    .flatMap(({ host, port }) => (isLoopback(host) ? [] : port));

/** For each port in etcd's log, ss or netstat: whether it is open on loopback only. */
const mapLoopbackOnlyByPort = memoizeByLog((lines) => {
  const ports = new Map<string, boolean>();
  for (const { raw } of lines) {
    if (!/listen/i.test(raw)) continue;
    const externalPorts = listExternalPorts(raw);
    for (const [, port = ''] of raw.matchAll(/:(\d{1,5})\b/g)) {
      const isOnLoopback = raw.includes(`127.0.0.1:${port}`) || raw.includes(`localhost:${port}`);
      const wasSeenExternal = ports.get(port) === false;
      ports.set(port, isOnLoopback && !externalPorts.includes(port) && !wasSeenExternal);
    }
  }
  return ports;
});

/**
 * Whether the line's connection went to a non-loopback address, at a port that the text shows open on loopback only.
 */
function dialsLoopbackOnlyPort({ target = '', remote = '' }: LogLine, lines: readonly LogLine[]): boolean {
  const port = /:(\d+)(?:\/|$)/.exec(target.replace(/^\w+:\/\//, ''))?.[1] ?? '';
  return !/^(?:127\.|localhost$|::1$)/.test(remote) && mapLoopbackOnlyByPort(lines).get(port) === true;
}

/** A command that starts an etcd container. The official images add no listen URL. */
const RUNS_ETCD = /\b(?:docker|podman|nerdctl)\b.* (?:run|create)\b.*\betcd\b/;
/** An option that publishes the client port (2379, formerly 4001) or all ports (-P). */
const PUBLISHES = /(?:\s(?:-p|--publish)[= ]?|^\s*-\s+)["']?(?:\S{1,80}:)?(?<port>2379|4001)\b|\s-P\s/;
const COMPOSE_IMAGE = /^image:\s*\S*\betcd\b/;
/**
 * Signs that the container is reachable after all: a listen URL beyond loopback, Bitnami's image (which sets one), or
 * the host's network.
 */
const IS_REACHABLE = anyCaseOf([
  // The setting, with any value but a single loopback URL.
  /listen[-_]client[-_]urls["']?[= :"'[]{1,4}(?!https?:\/\/(?:127\.|localhost|\[::1\])[^,\s"']*(?:[\s"']|$))/,
  /\bbitnami\b/,
  /--net(?:work)?[= ]host/,
  /network_mode:\s*["']?host/,
  // The flags that etcd had for this before version 2.
  /\s-(?:bind-)?addr[= ]/,
  /serving .{0,80} (?:0\.0\.0\.0|\[::\]):\d/,
]);
const ETCDCTL_IN_CONTAINER = /\bexec\b.{0,200}\betcdctl\b/;
const FAILURE_WORD =
  /\b(?:error|fail(?:s|ed|ure|ing)?|refused|reset|unreachable|unhealthy|unavailable|timed? ?out|exceeded|can ?not|can't|could ?n[o']t|unable|Empty reply|does ?n[o']t (?:work|answer|respond|connect))\b/i;
/**
 * Errors that show another fault: etcd did answer, or the container did not start. The numbers are error codes of the
 * v2 API ("Error: 100: Key not found") and HTTP statuses.
 */
const OTHER_FAULT =
  /x509|\btls: |certificate|etcdserver: |Error response from daemon|already (?:allocated|in use)|: 1\d\d: |\b40\d\b|not found/i;
/** Errors that only a failed connection produces. */
const CONNECTION_ERROR =
  /refused|reset|unreachable|not reachable|unavailable|timed? ?out|deadline exceeded|Empty reply|cannot sync|connection failed/i;

/** The lines of a run command or Compose file that publish etcd's client port. */
function findPublished(lines: readonly LogLine[]): readonly LogLine[] | undefined {
  const runCommand = findCommand(lines, /\b(?:docker|podman|nerdctl)\b.* (?:run|create)\b/);
  if (RUNS_ETCD.test(runCommand.text) && PUBLISHES.test(runCommand.text)) return runCommand.rows;
  const rows = lines.filter(({ raw }) => COMPOSE_IMAGE.test(raw) || (raw.startsWith('- ') && PUBLISHES.test(raw)));
  return rows.some(({ raw }) => COMPOSE_IMAGE.test(raw)) && rows.length > 1 ? rows : undefined;
}

/** The client port inside the container. Old commands publish both, and then the current one counts. */
function getPublishedPort(published: readonly LogLine[]): number {
  const options = published.flatMap(({ raw }) => [...` ${raw} `.matchAll(new RegExp(PUBLISHES, 'g'))]);
  const ports = options.map(({ groups }) => groups?.port);
  return ports.includes('4001') && !ports.includes('2379') ? 4001 : 2379;
}

const LOOPBACK_TITLE = t`etcd listens only on 127.0.0.1 in its container, so the published port cannot reach it`;
const adviseListeningOnAll = (port = 2379): string =>
  t`Start etcd with --listen-client-urls=http://0.0.0.0:${port} (https for TLS) and --advertise-client-urls set to the address clients use. Both are required.`;
const LOOPBACK_EVIDENCE = t`The port is published, but etcd listens on 127.0.0.1 in its container.`;

/**
 * Finds an inspected container whose published port leads to an etcd that listens on loopback only. Docker's proxy
 * accepts such a connection and then closes it, so a closed connection counts like a refused one.
 */
const detectPublishedLoopback = forEachDial((dial, evidence) => {
  const member = findMember(evidence, dial.to);
  const isUnanswered = isRefused(dial) || dial.plain === 'closed';
  if (member === undefined || !isRunning(member) || !hasKnownSettings(member) || !isUnanswered) return undefined;
  const published = findPublishedPort(member, dial);
  const listening = getSettingUrls(member, 'listen-client-urls').filter(({ port }) => port === `${published?.inside}`);
  const [{ scheme, port } = {}] = listening;
  if (port === undefined || !listening.every(({ host }) => isLoopback(host))) return undefined;
  const settings = listenOnAll(member, 'listen-client-urls', (url) => url.port === port);
  if (lacksAdvertisedUrl(member))
    settings['advertise-client-urls'] =
      `${scheme}://${formatUrlHost(member.login?.address ?? 'localhost')}:${published?.outside}`;
  return {
    title: LOOPBACK_TITLE,
    text: LOOPBACK_EVIDENCE,
    settings,
    values: { flags: formatFlags(settings) },
    instructions: [t`Start etcd with {flags}.`, KEEP_DATA],
    commands: [],
  };
});

/** By default etcd listens on 127.0.0.1, so no client outside its container can connect. */
const detectContainerLoopback: Check = inPastedText(({ lines }) => {
  const published = findPublished(lines);
  // After a fatal line, etcd does not listen at all.
  if (published === undefined || lines.some(({ raw, level }) => level === 'fatal' || IS_REACHABLE.test(raw))) return [];
  const isFailure = (line: LogLine): boolean =>
    line.program !== 'etcd' && !published.includes(line) && FAILURE_WORD.test(line.raw) && !OTHER_FAULT.test(line.raw);
  const allFailures = lines.filter(isFailure);
  // If etcdctl ran inside the container, its errors say nothing about the published port. Only curl's count then.
  const failures = lines.some(({ raw }) => ETCDCTL_IN_CONTAINER.test(raw))
    ? allFailures.filter(({ raw }) => /^curl: \(/.test(raw))
    : allFailures;
  const connectionFailures = failures.filter(({ raw }) => CONNECTION_ERROR.test(raw));
  const failed = connectionFailures[0] ?? failures[0];
  if (failed === undefined) return [];
  return {
    title: LOOPBACK_TITLE,
    text: [LOOPBACK_EVIDENCE, quoteLine(failed)],
    lines: connectionFailures,
    instructions: adviseListeningOnAll(getPublishedPort(published)),
  };
});

const LOOPBACK_REFUSED =
  /(?:127\.0\.0\.1|localhost|\[::1\]):(?<port>\d{4,5})\b.{0,80}(?:connection refused|actively refused)/i;

/** A client was refused at 127.0.0.1, its default, and ss or netstat shows that port open only on other addresses. */
const detectListenerElsewhere: Check = ({ lines, printed = [] }) => {
  const refused = lines.filter(({ raw, program }) => program !== 'etcd' && LOOPBACK_REFUSED.test(raw));
  const port = Number(LOOPBACK_REFUSED.exec(refused[0]?.raw ?? '')?.groups?.port);
  const portListeners = listFacts(printed, 'listeners')
    .flatMap(({ fact }) => fact)
    .filter((each) => each.port === port);
  const addresses = uniq(portListeners.map(({ address }) => address));
  const [address] = addresses;
  if (address === undefined || addresses.some((each) => isLoopback(each) || isWildcardAddress(each) || each === '*'))
    return [];
  return {
    title: t`etcd listens only on {address}, but the client connects to 127.0.0.1`,
    text: [t`Port ${port} is open on ${addresses.join(', ')} but not on 127.0.0.1.`, ...refused.map(quoteLine)],
    lines: refused,
    values: { address: `${address}:${port}` },
    instructions: [
      t`Pass --endpoints=https://{address}, or http:// if that port has no TLS. By default, etcdctl connects to 127.0.0.1.`,
      t`To use 127.0.0.1 as well, add it to --listen-client-urls and restart the member.`,
    ],
    commands: ['export ETCDCTL_ENDPOINTS=https://{address}'],
  };
};

const CLIENT_PORT = 2379;

const LISTEN_ON_HOST: Remedy = {
  instructions: [
    t`Set --listen-client-urls to 0.0.0.0 or the host’s address, and --advertise-client-urls to the address clients use. Without TLS, anyone who can reach the port can then read and write all data.`,
    t`In Debian’s /etc/default/etcd, these are ETCD_LISTEN_CLIENT_URLS and ETCD_ADVERTISE_CLIENT_URLS.`,
  ],
  commands: [({ settings }) => settings, ({ restart }) => restart, 'sudo ss -ltnp | grep etcd'],
};
const PASS_ENDPOINT: Remedy = {
  instructions: t`Pass the address to etcdctl with --endpoints, prefixed with https:// if etcd uses TLS. Or add http://127.0.0.1:2379 to --listen-client-urls.`,
};
const NO_ANSWER = /refused|deadline exceeded|unhealthy|timed? ?out|unreachable|unavailable/i;

/** ss and netstat show the client port open, but not at the address where a client gets no answer. */
const detectOtherListenAddress = inPastedText(({ lines, printed = [] }) => {
  const clientListeners = listFacts(printed, 'listeners')
    .flatMap(({ fact }) => fact)
    .filter(({ port }) => port === CLIENT_PORT);
  const failed = lines.find(
    ({ raw, remote, isProse }) =>
      isProse !== true && remote !== undefined && raw.includes(`:${CLIENT_PORT}`) && NO_ANSWER.test(raw),
  );
  const { remote = '' } = failed ?? {};
  const [listening] = clientListeners;
  if (failed === undefined || listening === undefined) return [];
  if (clientListeners.some(({ address }) => isReachableAt(address, remote === 'localhost' ? '127.0.0.1' : remote)))
    return [];
  const isOnLoopback = clientListeners.every(({ address }) => isLoopback(address));
  // The client may have dialed a different host than the one whose listeners were pasted.
  if (!isOnLoopback && !isLoopback(remote)) return [];
  return {
    title: isOnLoopback
      ? t`etcd listens only on 127.0.0.1, so other hosts cannot reach it`
      : t`etcd listens on ${listening.address}, but etcdctl connects to 127.0.0.1 by default`,
    text: [t`etcd listens on ${listening.address}:${CLIENT_PORT}.`, quoteLine(failed)],
    lines: [failed],
    ...(isOnLoopback
      ? LISTEN_ON_HOST
      : { ...PASS_ENDPOINT, commands: ['etcdctl --endpoints={listening} endpoint health'] }),
    values: { listening: `${listening.address}:${CLIENT_PORT}` },
  };
});

export const listensElsewhere: Cause = {
  id: 'listens-elsewhere',
  family: 'network',
  title: t`Connections go to an address or port that etcd does not listen on`,
  explanation: t`If the listen URL is 127.0.0.1 (the default) or another interface’s address, connections work from the host itself but are refused from other hosts. By default, etcd listens on 2379 for clients and 2380 for peers; older installations use 4001 and 7001, and K3s and kubeadm use 2381 and 2382 for metrics. With --listen-client-http-urls, the client port serves only gRPC, and /health, /metrics and the JSON gateway get their own port.`,
  patterns: [
    METRICS_PORT,
    {
      match: /connection refused/,
      searchIn: 'message-and-error',
      blames: 'other-end',
      summary: t`REMOTE listens only on 127.0.0.1, so it refuses other hosts.`,
      when: (line, _match, lines) => line.port !== 'peer' && dialsLoopbackOnlyPort(line, lines),
    },
    // The text shows the listen URLs of the dialing member. The others were probably started the same way.
    {
      match: /connection refused/,
      searchIn: 'message-and-error',
      blames: 'other-end',
      summary: t`The etcd in this text listens only on 127.0.0.1. REMOTE refuses other hosts, as it would if started the same way.`,
      when: (line, _match, lines) => line.port === 'peer' && dialsLoopbackOnlyPort(line, lines),
    },
    // An HTTP client reached a port that serves only gRPC, or the reverse.
    {
      match: anyOf([
        /malformed HTTP response "?(?:\\*x00){2}/,
        /bogus greeting\b.{0,20}"(?:GET|POST|PUT|HEAD) /,
        'invalid gRPC request content-type',
        'unexpected HTTP status code received from server: 404',
      ]),
      blames: 'unknown',
    },
  ],
  checks: [
    checkDials,
    detectPublishedLoopback,
    detectRefusedClient,
    detectContainerLoopback,
    detectListenerElsewhere,
    detectOtherListenAddress,
  ],
  ruledOutByLaterOutput: [portIsOpen, clusterIsHealthy],
  blocksRequests: true,
  instructions: t`Connect to a URL in --listen-client-urls (for HTTP requests, --listen-client-http-urls if set), or add the host’s address to --listen-client-urls and --listen-peer-urls.`,
  commands: ['sudo ss -ltnp | grep etcd'],
  fixedBy: 'replay',
  isFixable: hasListedAddresses,
};
