/**
 * Parses a log line of any program around etcd: zap's JSON, capnslog, klog, logrus, Go's logger, curl, openssl,
 * etcdctl.
 */

import { cleanLine } from '../../base/clean.ts';
import { MAX_COUNT } from '../../base/limits.ts';
import { hideSecrets } from '../../base/secrets/hide.ts';
import { findAlert, formatAlert } from '../../pki/alerts.ts';
import { anyOf } from '../any-of.ts';
import { isStartRefusal } from '../checks/start-refused.ts';
import type { LogLine, Program } from '../evidence.ts';
import { parseFormat, parseJsonFields } from './formats.ts';
import { findError, unwrapError } from './inner-error.ts';
import { type PrefixedLine, stripPrefixes } from './prefix.ts';
import { translateSystemErrors } from './system-errors.ts';
import { completeError } from './truncated-error.ts';
import { correctTypos, findPastedCase } from './typos.ts';
import { decodeEscapes, unwrapText } from './unwrap.ts';

/**
 * @param untrustedLine whatever is kept of it has secrets and control characters removed
 * @param origin what the caller knows about the source
 * @returns undefined for an empty line
 */
export function parseLine(
  untrustedLine: string,
  origin: Pick<LogLine, 'host'> & { program?: Program } = {},
): LogLine | undefined {
  const pasted = hideSecrets(decodeEscapes(untrustedLine.slice(0, MAX_COUNT.logLineCharacters)));
  const text = unwrapText(pasted);
  // A sentence may quote the line in Markdown.
  const raw = straightenQuotes(cleanLine(text))
    .trim()
    .replace(/(?:(?<!`)`+|\*\*)$/, '');
  if (raw === '') return undefined;
  const prefix = unwrapJson(stripPrefixes(raw));
  const verbatim = parseFormat(prefix.rest);
  // etcd's own lines have a level, are English and have no typos. Only other lines may be retyped or localized.
  const mayBeRetyped = verbatim.level === undefined;
  const english = mayBeRetyped ? translateSystemErrors(verbatim.message) : verbatim.message;
  const message = mayBeRetyped ? correctTypos(english) : english;
  const parsed = { ...verbatim, message };
  const { error: rejectionError, ...sender } = parseRejection(parsed.message);
  const fields: Record<string, string> = { ...sender, ...parsed.fields };
  // The error is the first of these that exists: the line's error field, a Go error in its message, a TLS alert, or the whole message if it contained a
  // localized system error.
  const error = completeError(
    unwrapError(parsed.error ?? rejectionError ?? fields.error ?? fields.err ?? '') ||
      findError(parsed.message) ||
      formatAlert(findAlert(parsed.message)) ||
      (english === verbatim.message ? '' : message),
  );
  const host = origin.host ?? prefix.host;
  const at = parsed.at ?? prefix.at;
  // A line counts as etcd's own only if it needed no translation or typo correction. The start check speaks for etcd.
  const isLoggedByEtcd =
    message === verbatim.message &&
    (/^etcd/.test(parsed.program ?? origin.program ?? prefix.program ?? '') || isStartRefusal({ raw: message }));
  const base: LogLine = {
    ...(host !== undefined && { host }),
    ...(isLoggedByEtcd && { isLoggedByEtcd }),
    program: parsed.program ?? origin.program ?? prefix.program ?? guessProgram(parsed.message, fields),
    ...(parsed.level !== undefined && { level: parsed.level }),
    ...(at !== undefined && { at }),
    message: parsed.message,
    error,
    fields,
    count: 1,
    raw,
    ...findPastedCase(pasted, raw),
  };
  return { ...base, ...detectConnection(base) };
}

/** docker's files, Fluentd and journalctl -o json wrap the line in a JSON field. The last bracket may be on a line of its own. */
function unwrapJson(prefix: PrefixedLine): PrefixedLine {
  if (!/^\{.{0,4000}"(?:log|MESSAGE)" ?:/.test(prefix.rest)) return prefix;
  const { log, MESSAGE, _HOSTNAME: host } = parseJsonFields(prefix.rest) ?? parseJsonFields(`${prefix.rest}}`) ?? {};
  const line = log ?? MESSAGE;
  return line === undefined
    ? prefix
    : { ...(host !== undefined && { host }), ...prefix, ...stripPrefixes(line.trim()) };
}

/** etcd up to 3.4: rejected connection from "A" (error "E", ServerName "") */
function parseRejection(message: string): Record<string, string> & { error?: string } {
  const from = /rejected connection from "([^"]{1,300})"/.exec(message)?.[1];
  const error = /\(error "((?:[^"\\]|\\.)*)/.exec(message)?.[1];
  const [, ips, names] = /, IPAddresses (\[[^\]]{0,2000}\]), DNSNames (\[[^\]]{0,2000}\])/.exec(message) ?? [];
  return {
    ...(ips !== undefined && names !== undefined && { 'ip-addresses': ips, 'dns-names': names }),
    ...(from !== undefined && { 'remote-addr': from }),
    ...(error !== undefined && { error: error.replaceAll('\\"', '"') }),
  };
}

/** Restores straight quotes that blogs and chats replace, unless the text has both. */
const straightenQuotes = (text: string): string =>
  text.includes('"') ? text : text.replace(/«\s?(.*?)\s?»/g, '"$1"').replace(/[“”„]/g, '"');

const ETCDCTL_OUTPUT = anyOf([
  /^Error: +/,
  /^\S+ is (?:un)?healthy: /,
  /^[0-9a-f]{12,16}, (?:un)?started, /,
  /^\{"(?:health|etcdserver|header)":/,
  /^Failed to get the status of endpoint/,
  /^(?:\S+ )?etcdctl\b/,
  // The border, the heading and a row of a table.
  /^\+-{9,}/,
  /^(?:ID|ENDPOINT) +\| /,
  /^[0-9a-f]{12,16} \| (?:un)?started/,
]);

/** For a line whose format and prefix do not show its program. */
function guessProgram(message: string, fields: Record<string, string>): Program {
  if (fields['remote-addr'] !== undefined || /rejected connection|^prober |^etcdmain: |etcd --help/.test(message))
    return 'etcd';
  if (ETCDCTL_OUTPUT.test(message)) return 'etcdctl';
  if (/^type=AVC |apparmor="DENIED"|Out of memory: Kill/.test(message)) return 'kernel';
  if (/^ERROR: for |Error response from daemon|OCI runtime/.test(message)) return 'container';
  return 'unknown';
}

/**
 * Captures the dialed address. It has to follow a phrase such as "dial tcp" or "Get", or have a port, so that links to
 * documentation, forums or packages do not match.
 */
const DIALED_ADDRESS = anyOf([
  /\b(?:dial tcp (?:[\d.[\]:a-f]+->)?|lookup |cannot validate certificate for )([\w.[\]:-]+)/,
  /\b(?:Get|Post|Put|Head|GET|POST|PUT|HEAD) "?(https?:\/\/[\w.[\]:-]+)/,
  /(https?:\/\/(?:[\w.-]+|\[[\da-fA-F:.]+\]):\d+)/,
  // A bare "pi1:2379" with one of etcd's ports, but not the address in "listen tcp …". 4001 and 7001 are etcd 2's.
  /(?<![\w.:/$%-]|\blisten tcp[46]? )(?!\d+:)((?:[\w.-]+|\[[\da-fA-F:.]+\]):(?:2379|2380|4001|7001))\b/,
]);

/** A connection from one of etcd's own ports was opened by the other end. Captures the port if it is a client port, then the other end. */
const ACCEPTED = /\b(?:read|write) tcp \S{3,60}:(?:(2379|4001)|2380|7001)->(\S{3,60}?):?(?=\s|$)/;

/** Detects which end of a connection logged the line, and the other end's address. */
function detectConnection(line: LogLine): Partial<Pick<LogLine, 'side' | 'port' | 'remote' | 'target' | 'names'>> {
  const { message, fields } = line;
  // Users also paste the line within a sentence, or its end alone.
  const rejected =
    /^(?:\S+: )?rejected connection(?: on (client|peer) endpoint)?|\brejected connection from "|", ServerName "/.exec(
      message,
    );
  const handshake = /TLS handshake error from (\S+):/.exec(line.raw);
  if (rejected !== null || handshake !== null) {
    const target = fields['remote-addr'] ?? handshake?.[1] ?? /from "([^"]+)"/.exec(message)?.[1];
    const port = rejected?.[1] === 'client' || rejected?.[1] === 'peer' ? rejected[1] : undefined;
    return {
      side: 'acceptor',
      ...(port !== undefined && { port }),
      ...parseTarget(target),
      ...parseCallerNames(fields),
    };
  }
  const [acceptedText, clientPort, remoteAddress] = ACCEPTED.exec(line.raw) ?? [];
  if (acceptedText !== undefined)
    return { side: 'acceptor', port: clientPort === undefined ? 'peer' : 'client', ...parseTarget(remoteAddress) };
  const isPeerTraffic =
    /\(prober "|"?ROUND_TRIPPER_|\bhealth check for peer\b|\brafthttp: /.test(line.raw) ||
    /^(?:prober |failed to (?:reach the peer|dial|get (?:version|cluster response))|could not get cluster response|cannot get the version|lost TCP|peer |health check for peer|rafthttp: |unexpected|request (?:cluster ID|sent was ignored))/.test(
      message,
    );
  const dialedAddress =
    fields['remote-peer-url'] ??
    fields.url ??
    fields.target
      // Removes gRPC's prefix from a target such as "etcd-endpoints://0xc000123456/10.0.11.1:2379".
      ?.replace(/^(?:etcd-endpoints|endpoint|passthrough|dns):\/\/[^/]*\//, '')
      // etcdctl 3.5 lists all its endpoints, as "#initially=[A;B]". The first is taken.
      .replace(/^#initially=\[([^\];]*).*$/, '$1') ??
    fields.endpoint ??
    DIALED_ADDRESS.exec(line.raw)
      ?.slice(1)
      .find((each) => each !== undefined)
      ?.replace(/:+$/, '');
  // Only gRPC clients log this; servers log "transport credentials handshake".
  const isGrpcClient = /\btransport: (?:authentication handshake failed|Error while dialing)/.test(line.raw);
  if (isPeerTraffic || isGrpcClient || line.program === 'etcdctl' || dialedAddress !== undefined)
    return { side: 'dialler', ...(isPeerTraffic && { port: 'peer' as const }), ...parseTarget(dialedAddress) };
  return {};
}

function parseTarget(target: string | undefined): Partial<Pick<LogLine, 'remote' | 'target'>> {
  if (target === undefined || target === '') return {};
  const bare = target.replace(/^https?:\/\//, '').replace(/\/.*$/, '');
  // Without brackets, two colons mean an IPv6 address that has no port.
  const host = /^\[([^\]]+)\]/.exec(bare)?.[1] ?? (/:.*:/.test(bare) ? bare : bare.replace(/:\d*$/, ''));
  return { target, ...(host !== '' && { remote: host }) };
}

/** etcd logs the certificate names of a client whose chain is valid but which it rejects. */
function parseCallerNames(fields: Record<string, string>): Partial<Pick<LogLine, 'names'>> {
  const list = (text: string | undefined): string[] =>
    [...(text ?? '').matchAll(/"([^"]*)"/g)].map(([, each = '']) => each);
  return fields['ip-addresses'] === undefined && fields['dns-names'] === undefined
    ? {}
    : { names: { ips: list(fields['ip-addresses']), dns: list(fields['dns-names']) } };
}
