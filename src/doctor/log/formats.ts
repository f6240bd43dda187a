/** Formats of log lines: zap's JSON and console format, capnslog, klog, logrus, Go's logger, command-line tools. */
import { clean, cleanLine } from '../../base/clean.ts';
import type { LogLine, Program } from '../evidence.ts';
import { parseIsoTime, stripPrefixes } from './prefix.ts';

type ParsedFormat = Pick<LogLine, 'message' | 'fields'> & Partial<Pick<LogLine, 'program' | 'level' | 'at' | 'error'>>;

const LEVELS: Record<string, LogLine['level']> = {
  D: 'debug',
  I: 'info',
  N: 'info',
  W: 'warn',
  E: 'error',
  C: 'fatal',
  F: 'fatal',
  DEBU: 'debug',
  INFO: 'info',
  WARN: 'warn',
  ERRO: 'error',
  FATA: 'fatal',
};

const FORMATS: readonly ((text: string) => ParsedFormat | undefined)[] = [
  parseZapJson,
  parseZapConsole,
  parseCapnslog,
  parseKlog,
  parseLogrus,
  parseGoLog,
  parseStartScript,
  parseToolOutput,
];

/** Parses a line whose prefixes, such as the journal's, are removed. In an unknown format, all of it is the message. */
export const parseFormat = (text: string): ParsedFormat =>
  FORMATS.reduce<ParsedFormat | undefined>((found, parse) => found ?? parse(text), undefined) ?? {
    message: text,
    fields: {},
  };

/** zap's JSON, and that of loggers with "message" and "severity". */
function parseZapJson(text: string): ParsedFormat | undefined {
  if (!text.startsWith('{')) return undefined;
  const fields = parseJsonFields(text) ?? parseCutJsonFields(text);
  const message = fields?.msg ?? fields?.message;
  if (fields === undefined || message === undefined) return undefined;
  const caller = fields.caller ?? '';
  const level = (fields.level ?? fields.severity ?? '')
    .toLowerCase()
    .replace('warning', 'warn')
    .replace('panic', 'fatal');
  const program = detectZapProgram(fields.logger ?? '', caller);
  return {
    message,
    fields,
    ...(program !== undefined && { program }),
    ...(isLevel(level) && { level }),
    ...parseIsoTime(fields.ts ?? fields.timestamp),
  };
}

const SERVER_PACKAGES =
  /^(?:etcdmain|embed|rafthttp|etcdserver|membership|v3rpc|raft|mvcc|wal|snap|osutil|flags|netutil|auth|etcdhttp|v2http|api|schema|backend)\b/;

/** Any program that uses etcd's Go client counts as etcdctl, because their lines look the same. */
function detectZapProgram(logger: string, caller: string): Program | undefined {
  if (/^(?:client|etcd-client)$/.test(logger) || /clientv3|retry_interceptor/.test(caller)) return 'etcdctl';
  return SERVER_PACKAGES.test(caller) ? 'etcd' : undefined;
}

const isLevel = (text: string): text is NonNullable<LogLine['level']> =>
  ['debug', 'info', 'warn', 'error', 'fatal'].includes(text);

export function parseJsonFields(text: string): Record<string, string> | undefined {
  try {
    const parsed: unknown = JSON.parse(text.slice(0, text.lastIndexOf('}') + 1));
    if (typeof parsed !== 'object' || parsed === null) return undefined;
    return Object.fromEntries(
      Object.entries(parsed).map(([key, value]) => [
        cleanLine(key),
        clean(typeof value === 'string' ? value : JSON.stringify(value)),
      ]),
    );
  } catch {
    return undefined;
  }
}

/** Reads the pairs of truncated JSON. A string that is cut off is kept as far as it goes. */
function parseCutJsonFields(text: string): Record<string, string> | undefined {
  const pairs = [...text.matchAll(/"([\w-]{1,40})":("(?:[^"\\]|\\.)*(?:"|$)|\[[^\]]*\]|[\w.+-]+)/g)];
  if (pairs.length === 0) return undefined;
  return Object.fromEntries(
    pairs.map(([, key = '', value = '']) => [
      key,
      value.startsWith('"') ? value.slice(1).replace(/"$/, '').replaceAll('\\"', '"') : value,
    ]),
  );
}

/** zap's console format, as of etcd 3.6 with --log-format=console: TIME<tab>warn<tab>caller<tab>message<tab>{…} */
function parseZapConsole(text: string): ParsedFormat | undefined {
  const match = /^(\S+)\s+(debug|info|warn|error|fatal|panic)\s+([\w./-]+\.go:\d+)\s+(.*?)\s*(\{.*\})?$/i.exec(text);
  if (match === null) return undefined;
  const [, time, level = '', caller = '', message = '', json] = match;
  const lowercaseLevel = level.toLowerCase();
  return {
    message,
    fields: { ...(json !== undefined && parseJsonFields(json)), caller },
    program: /clientv3|client/.test(caller) ? 'etcdctl' : 'etcd',
    ...(isLevel(lowercaseLevel) && { level: lowercaseLevel }),
    ...parseIsoTime(time),
  };
}

/** etcd up to 3.4: 2020-03-13 16:19:49.046488 I | embed: rejected connection from "A" (error "E", ServerName "") */
function parseCapnslog(text: string): ParsedFormat | undefined {
  const match = /^(?:(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d(?:\.\d+)?) )?(?:([DINWEC]) \| )?([\w./-]{2,40}): (.+)$/.exec(text);
  if (match === null) return undefined;
  const [, time, levelLetter, pkg = '', afterPackage = ''] = match;
  // Without a level, the package name may be part of the error, as in "etcdserver: …".
  const message = levelLetter === undefined && ERROR_PACKAGES.test(pkg) ? text : afterPackage;
  // Without a level, only a known package or etcd's wording shows that "name: text" is of this format.
  if (levelLetter === undefined && !CAPNSLOG_PACKAGES.test(pkg) && !afterPackage.startsWith('rejected connection'))
    return undefined;
  return {
    message,
    program: 'etcd',
    fields: { package: pkg },
    ...(levelLetter !== undefined && { level: LEVELS[levelLetter] }),
    ...parseIsoTime(time === undefined ? undefined : `${time}Z`),
  };
}
/** Packages whose name also starts their error messages, as in "etcdserver: request timed out". */
const ERROR_PACKAGES = /^(?:etcdserver|discovery|membership|auth)$/;
const CAPNSLOG_PACKAGES =
  /^(?:etcdmain|etcdserver(?:\/.*)?|embed|rafthttp|raft|pkg\/\w+|wal|mvcc|snap|auth|membership|discovery|proxy|netutil|flags|store|lease)$/;

/** Kubernetes: W0223 23:41:28.126612       1 clientconn.go:1223] text */
function parseKlog(text: string): ParsedFormat | undefined {
  const match = /^([IWEF])\d{4} \d\d:\d\d:\d\d(?:\.\d+)?\s+\d+ [\w./-]+:\d+\] (.*)$/.exec(text);
  if (match === null) return undefined;
  const [, levelLetter = '', message = ''] = match;
  return { message, fields: {}, program: 'go', level: LEVELS[levelLetter] };
}

/** time="…" level=fatal msg="…" error="…", and INFO[0000] text */
function parseLogrus(text: string): ParsedFormat | undefined {
  const short = /^(DEBU|INFO|WARN|ERRO|FATA)\[[^\]]*\] (.*)$/.exec(text);
  if (short !== null) return { message: short[2] ?? '', fields: {}, program: 'go', level: LEVELS[short[1] ?? ''] };
  if (!/^(?:time|ts|level)=/.test(text)) return undefined;
  const fields = Object.fromEntries(
    // A pager may have cut off the last quotation mark.
    [...text.matchAll(/([\w.-]+)=("(?:[^"\\]|\\.)*(?:"|$)|\S+)/g)].map(([, key = '', value = '']) => [
      key,
      value.startsWith('"') ? value.slice(1).replace(/"$/, '').replaceAll('\\"', '"') : value,
    ]),
  );
  // A `msg` without a level is a log store's export, which wraps another program's whole line.
  if (fields.level === undefined && fields.msg !== undefined)
    return { ...parseIsoTime(fields.time ?? fields.ts), ...parseFormat(stripPrefixes(fields.msg).rest) };
  const level = (fields.level ?? '').toLowerCase().replace('warning', 'warn');
  return {
    message: fields.msg ?? text,
    fields,
    program: 'go',
    ...(isLevel(level) && { level }),
    ...parseIsoTime(fields.time ?? fields.ts),
  };
}

const GO_LEVELS: Readonly<Record<string, LogLine['level']>> = { WARNING: 'warn', ERROR: 'error', INFO: 'info' };

/** Go's own logger and gRPC's: 2020/03/13 16:19:49 text; WARNING: 2020/03/13 16:19:49 grpc: … */
function parseGoLog(text: string): ParsedFormat | undefined {
  const match =
    /^(?:raft)?(?:(WARNING|ERROR|INFO): )?(\d{4}\/\d\d\/\d\d) (\d\d:\d\d:\d\d)(?:\.\d+)? (?:(WARNING|ERROR|INFO): )?(.*)$/.exec(
      text,
    );
  if (match === null) return undefined;
  const [, levelBeforeTime, day = '', time = '', levelAfterTime, message = ''] = match;
  const level = GO_LEVELS[levelBeforeTime ?? levelAfterTime ?? ''];
  // etcd 2.0 to 2.2: 2015/08/28 10:57:28 etcdserver: text
  const [, pkg = '', messageAfterPackage = ''] = /^([\w/]{2,40}): (.+)$/.exec(message) ?? [];
  const isEtcdPackage = CAPNSLOG_PACKAGES.test(pkg);
  return {
    message: isEtcdPackage ? messageAfterPackage : message,
    fields: isEtcdPackage ? { package: pkg } : {},
    ...(isEtcdPackage && { program: 'etcd' }),
    ...(level !== undefined && { level }),
    ...parseIsoTime(`${day.replaceAll('/', '-')}T${time}Z`),
  };
}

const SCRIPT_LEVELS: Readonly<Record<string, LogLine['level']>> = { WARN: 'warn', ERROR: 'error' };

/** Start scripts of Bitnami's images: etcd 13:07:42.07 ERROR ==> text */
function parseStartScript(text: string): ParsedFormat | undefined {
  const match = /^[a-z][\w-]{0,39} \d\d:\d\d:\d\d\.\d\d(?: +(INFO|WARN|ERROR) +==> )?(.*)$/.exec(text);
  if (match === null) return undefined;
  const [, level = '', message = ''] = match;
  return { message, fields: {}, program: 'container', level: SCRIPT_LEVELS[level] ?? 'info' };
}

/** Output of command-line tools, and what systemd says about a unit in a journal without tags. */
function parseToolOutput(text: string): ParsedFormat | undefined {
  if (/^[\w@.-]{1,100}\.(?:service|slice|scope|socket|mount): /.test(text))
    return { message: text, fields: {}, program: 'systemd' };
  if (/^curl: \(\d+\)/.test(text)) return { message: text, fields: {}, program: 'curl' };
  // "verify error:num=20:…", "error 20 at 0 depth lookup: …", or a code as in "…:error:0A000086:SSL routines…".
  if (/^(?:verify error:num=|\w*:?error:[0-9A-F]{6,8}:|error \d+ at \d+ depth lookup)|:error:[0-9A-F]{8}:/i.test(text))
    return { message: text, fields: {}, program: 'openssl' };
  return undefined;
}
