/** Strips prefixes from log lines: quote marks, names of pods and containers, journald, syslog, container runtimes. */
import { anyOf } from '../any-of.ts';
import type { Program } from '../evidence.ts';

export interface PrefixedLine {
  /** The line without its prefixes. */
  rest: string;
  host?: string;
  program?: Program;
  /** Epoch milliseconds. */
  at?: number;
}

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
const RFC3339 = String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)?`;

interface PrefixFormat {
  match: RegExp;
  read(groups: Record<string, string | undefined>): Omit<PrefixedLine, 'rest'>;
}

const readNoFields = () => ({});
const PREFIX_FORMATS: readonly PrefixFormat[] = [
  // Quote marks of an issue or mail, and Markdown's marks for code, tables and emphasis.
  { match: /^(?:>|`+|\||\*\*|[_*]+(?=\{"))\s?/, read: readNoFields },
  // journalctl -o export or verbose, grep's names of files
  { match: /^(?:MESSAGE=|\/var\/log\/[\w./-]+:(?:\d+:)?(?=\S))/, read: readNoFields },
  // Line numbers before JSON or a date: 12: {…, or 12) Aug 08 …
  { match: /^\s*\d{1,6}[:)]\s+(?=\{|\d{4}-|[A-Z][a-z]{2} +\d)/, read: readNoFields },
  // kubectl logs --prefix: [pod/etcd-pi1/etcd]. A static pod is named after its node, but etcd-0 is a StatefulSet's
  // pod.
  {
    match: /^\[pod\/(?<host>[\w.-]+)\/[\w.-]+\]\s*/,
    read: ({ host }) => ({ host: host?.replace(/^etcd-(?!\d+$)/, '') }),
  },
  // docker compose, goreman: etcd-1  | …; goreman adds a time before it
  {
    // The lookaheads exclude the level in `W | rafthttp: …`, an ID in the table of members, and any word that is
    // followed by a package's name, as in `… | rafthttp: …`.
    match:
      /^(?:\d\d:\d\d:\d\d )?(?![DINWEC] \|)(?![\da-f]{8,16} \| (?:un)?started )(?<host>[A-Za-z][\w.-]{0,62})\s+\|\s(?!\s*\w+: )/,
    read: ({ host }) => ({ host }),
  },
  // stern, kubetail: POD CONTAINER {…
  { match: /^(?<host>[a-z0-9][\w.-]{0,252}) [\w.-]{1,63} (?=\{"|\d{4}-\d\d-\d\d )/, read: ({ host }) => ({ host }) },
  // journalctl and syslog: Aug 08 15:31:57 pi1 etcd[123]: …; the host may be missing, the month is localized
  {
    match:
      /^(?:<\d{1,3}>)?(?<month>\p{L}{3,5}\.?|\d{1,2}[月월]) +(?<day>\d{1,2}) (?<time>\d\d:\d\d:\d\d)(?:\.\d+)?\s+(?:(?<host>[\w.:-]+)\s+)?(?<tag>[\w.@/-]+?)(?:\[\d+\])?: /u,
    read: ({ month, day, time, host, tag }) => ({
      ...(host !== undefined && { host }),
      ...detectProgram(tag),
      ...parseSyslogTime(month, day, time),
    }),
  },
  // journalctl -o short-iso
  {
    match: new RegExp(`^(?<at>${RFC3339})\\s+(?<host>[\\w.:-]+)\\s+(?<tag>[\\w.@/-]+?)\\[\\d+\\]: `),
    read: ({ at, host, tag }) => ({ host, ...detectProgram(tag), ...parseIsoTime(at) }),
  },
  // Container runtime files: 2021-02-13T18:17:09.929226824Z stderr F …
  { match: new RegExp(`^(?<at>${RFC3339})\\s+(?:stdout|stderr)\\s+[FP]\\s`), read: ({ at }) => parseIsoTime(at) },
  // docker logs -t, kubectl logs --timestamps: followed by a second timestamp or JSON
  {
    match: new RegExp(`^(?<at>${RFC3339})\\s+(?=\\{|\\d{4}[-/]|[IWEFD]\\d{4} |WARNING:)`),
    read: ({ at }) => parseIsoTime(at),
  },
  // journalctl -o cat, or a tag alone: etcd[402254]: …
  {
    match: /^(?<tag>etcd|etcdctl|etcdmain|k3s|kube-apiserver|kubelet|systemd)(?:\[\d+\])?: (?=\S)/,
    read: ({ tag }) => detectProgram(tag),
  },
  // talosctl, ansible, pssh: 172.16.0.11: {…
  {
    // Log levels and the labels that stat prints, such as `Modify: 2024-…`, are not hosts.
    match:
      /^(?!WARNING|ERROR|INFO|FATAL|panic|Access|Modify|Change|Birth)(?<host>[\w.-]{1,64}|\[?[0-9a-fA-F:]{3,45}\]?): (?=\{"|[DINWEC] \| |\d{4}[-/]\d\d[-/]\d\d[T ]|(?:WARNING|ERROR): (?:\[|\d{4}\/))/,
    read: ({ host }) => ({ host: host?.replace(/^\[|\]$/g, '') }),
  },
];

/**
 * Start of a program's own line after unknown text: labels of Loki or Rancher, a user's sentence, a log that quotes a
 * log. Unknown text is removed only before an unmistakable start.
 */
const PROGRAM_LINE = anyOf([
  // zap's JSON
  /\{"(?:level|severity|caller|ts|msg|log)":/,
  // capnslog with its time
  /(?<!\d)\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{1,6} [DINWEC] \\?\| \S/,
  // capnslog without it
  /(?<![\w|])[DINWEC] \\?\| [a-z][\w./-]{1,39}: /,
  // klog
  /(?<!\w)[IWEF]\d{4} \d\d:\d\d:\d\d\.\d{6} +\d+ [\w./-]{1,80}:\d+\] /,
  // logrus
  /\btime="?\d{4}-[\dT:.Z+-]+"? level=/,
]);
const MAX_LABEL_LENGTH = 400;
const MAX_NESTED_PREFIXES = 8;

/** Strips all prefixes. The outermost host and program count, but the innermost time, which is the program's own. */
export function stripPrefixes(line: string): PrefixedLine {
  let result: PrefixedLine = { rest: line };
  for (let rounds = 0; rounds < MAX_NESTED_PREFIXES; rounds++) {
    const prefix = matchPrefix(result.rest);
    if (prefix === undefined || prefix.match[0] === '') return stripLabels(result);
    const prefixFields = prefix.format.read(prefix.match.groups ?? {});
    result = {
      ...prefixFields,
      ...result,
      ...(prefixFields.at !== undefined && { at: prefixFields.at }),
      rest: result.rest.slice(prefix.match[0].length),
    };
  }
  return stripLabels(result);
}

function matchPrefix(text: string): { format: PrefixFormat; match: RegExpExecArray } | undefined {
  for (const format of PREFIX_FORMATS) {
    const match = format.match.exec(text);
    if (match !== null) return { format, match };
  }
  return undefined;
}

/** Drops unknown text in front of the program's own line. */
function stripLabels(result: PrefixedLine): PrefixedLine {
  const lineStart = PROGRAM_LINE.exec(result.rest.slice(0, MAX_LABEL_LENGTH))?.index ?? 0;
  // Markdown tables escape "|" with a backslash.
  return { ...result, rest: result.rest.slice(lineStart).replace(/^((?:.{20,40} )?[DINWEC] )\\\| /, '$1| ') };
}

function detectProgram(tag: string | undefined): { program?: Program } {
  if (tag === undefined) return {};
  if (/^etcdctl$/.test(tag)) return { program: 'etcdctl' };
  if (/(?:^|[.-])etcd(?:main|\d|-member|-wrapper)?$/.test(tag)) return { program: 'etcd' };
  if (tag === 'systemd') return { program: 'systemd' };
  if (tag === 'kernel' || tag === 'audit') return { program: 'kernel' };
  // 'go' is the evidence's common name for these clients of etcd.
  return /^(?:k3s|kube|calico|cilium|patroni|prometheus)/.test(tag) ? { program: 'go' } : {};
}

/** @returns {} if the text is not a time */
export function parseIsoTime(text: string | undefined): { at?: number } {
  const at =
    text === undefined
      ? Number.NaN
      : Date.parse(
          text
            .replace(',', '.')
            .replace(' ', 'T')
            .replace(/([+-]\d\d)(\d\d)$/, '$1:$2'),
        );
  return Number.isNaN(at) ? {} : { at };
}

/** syslog has no year. Lines of one paste are only compared with each other, so any leap year works. */
function parseSyslogTime(month = '', day = '', time = ''): { at?: number } {
  const index = /^\d/.test(month) ? Number.parseInt(month, 10) - 1 : MONTHS.indexOf(month);
  return index < 0 ? {} : parseIsoTime(`2000-${String(index + 1).padStart(2, '0')}-${day.padStart(2, '0')}T${time}Z`);
}
