/** Matches the line rules of causes and symptoms against log lines. */
import { t } from '../../base/language.ts';
import type { LogLine } from '../evidence.ts';
import { type Cause, type LineRule, type Observation, type Symptom, takeSteps } from '../types.ts';

const MAX_QUOTE_LENGTH = 240;

/** Returns one observation for each rule, host and text. */
export function observeLines(
  known: readonly Pick<Cause | Symptom, 'id' | 'lineRules'>[],
  lines: readonly LogLine[],
): Observation[] {
  return known.flatMap((each) => (each.lineRules ?? []).flatMap((rule) => applyRule(each.id, rule, lines)));
}

function applyRule(id: string, rule: LineRule, lines: readonly LogLine[]): Observation[] {
  const found = new Map<string, Observation & { lines: LogLine[] }>();
  for (const line of lines) {
    const match = matchRule(rule, line, lines);
    if (match === null) continue;
    const hosts = listBlamedHosts(rule, line);
    const key = JSON.stringify([hosts, rule.summary === undefined ? '' : fillSummary(rule.summary, match, line)]);
    const before = found.get(key);
    if (before !== undefined) {
      before.lines.push(line);
      if (isOwnStatement(rule, line)) before.certainty = 'proved';
      continue;
    }
    found.set(key, {
      id,
      certainty: rule.certainty ?? (isOwnStatement(rule, line) ? 'proved' : 'likely'),
      ...(rule.certainty === undefined && { isDecisive: true }),
      ...(rule.isManual && { isManual: true }),
      ...takeSteps(rule),
      ...(rule.title !== undefined && { title: rule.title }),
      hosts,
      evidence: [
        rule.summary === undefined ? quoteLine(line) : fillSummary(rule.summary, match, line),
        ...(rule.summary === undefined ? [] : [quoteLine(line)]),
      ],
      values: { ...getLineValues(line), ...getNamedGroups(match), ...rule.values?.(match, line) },
      lines: [line],
    });
  }
  return [...found.values()];
}

/**
 * Only what etcd or its client reports in its own words counts as measured. Other programs use the same words for other things, and
 * a field may quote anything.
 */
const isOwnStatement = (rule: LineRule, line: LogLine): boolean =>
  rule.certainty === undefined &&
  line.isOwn === true &&
  (rule.on !== 'raw' || rule.match.test(selectText({ ...rule, on: 'both' }, line)));

function matchRule(rule: LineRule, line: LogLine, lines: readonly LogLine[] = [line]): RegExpExecArray | null {
  // A line of an unknown program can match rules of any program.
  if (rule.program !== undefined && line.program !== 'unknown' && !rule.program.includes(line.program)) return null;
  if (rule.side !== undefined && line.side !== undefined && rule.side !== line.side) return null;
  if (rule.port !== undefined && line.port !== undefined && rule.port !== line.port) return null;
  const match = matchMessage(rule.match, selectText(rule, line));
  return match !== null && (rule.when === undefined || rule.when(line, match, lines)) ? match : null;
}

/** Flags and keys hold the words of errors: --max-snapshots, --skip-hash-check, corrupt-check-time. */
const SETTING_NAME = /(?<![\w-])(?:--?[a-z]\w*(?:-\w+)+=?|[a-z]\w*(?:-\w+)+["']?\s?[:=])/g;

/** A match within the name of a setting says only that somebody uses it. */
function matchMessage(pattern: RegExp, text: string): RegExpExecArray | null {
  const match = pattern.exec(text);
  const isName = [...(match === null ? [] : text.matchAll(SETTING_NAME))].some(
    ({ 0: name, index }) =>
      match !== null && index <= match.index && match.index + match[0].length <= index + name.length,
  );
  return isName ? pattern.exec(text.replace(SETTING_NAME, (name) => '-'.repeat(name.length))) : match;
}

function selectText({ on = 'error' }: LineRule, line: LogLine): string {
  if (on === 'raw') return toPlainText(line);
  if (on === 'message') return line.message;
  if (on === 'both')
    return line.error === '' || line.message.includes(line.error) ? line.message : `${line.message}: ${line.error}`;
  return line.error;
}

/**
 * The line without JSON's backslashes before quotes, so that patterns need not handle them. If parsing changed the
 * error (translated an alert, completed a cut-off end), it is appended.
 */
const plainTexts = new WeakMap<LogLine, string>();
function toPlainText(line: LogLine): string {
  const known = plainTexts.get(line);
  if (known !== undefined) return known;
  const said = line.raw.replaceAll('\\"', '"');
  const text = line.error === '' || said.includes(line.error) ? said : `${said}\n${line.error}`;
  plainTexts.set(line, text);
  return text;
}

function listBlamedHosts(rule: LineRule, line: LogLine): string[] {
  const host = rule.blames === 'nobody' ? undefined : rule.blames === 'other' ? line.remote : line.host;
  return host === undefined ? [] : [host];
}

/** Formats a line as evidence, with its host and number of occurrences. */
export function quoteLine(line: LogLine): string {
  const times = line.count > 1 ? t` (${line.count} times)` : '';
  const said = quoteLetters(summarizeLine(line), line);
  const text = said.length > MAX_QUOTE_LENGTH ? `${said.slice(0, MAX_QUOTE_LENGTH)}…` : said;
  const host = line.host === undefined || text.startsWith(`${line.host}:`) ? '' : `${line.host}: `;
  return `${host}${text}${times}`;
}

/** In the letters that were pasted. */
function quoteLetters(text: string, { letters }: LogLine): string {
  if (letters === undefined) return text;
  return letters === 'small' ? text.toLowerCase() : text.toUpperCase();
}

/** The raw line, or for JSON only time, message, other end and error. */
function summarizeLine({ raw, message, error, remote, at }: LogLine): string {
  const stderr = /^(?:fatal|failed): .{1,4000}?"stderr": "((?:[^"\\]|\\.)+)"/.exec(raw)?.[1];
  // Ansible prints the whole command first; the reason is at the end of its output.
  if (stderr !== undefined && raw.length > MAX_QUOTE_LENGTH)
    return `${raw.split(' => ')[0]}: ${stderr.split('\\n').findLast((each) => each.trim() !== '') ?? ''}`;
  if (!/\{\s*"/.test(raw) || message === '') return raw;
  const time = at === undefined ? '' : `${new Date(at).toISOString().slice(11, 19)} `;
  const from = remote === undefined || message.includes(remote) || error.includes(remote) ? '' : ` (${remote})`;
  return `${time}${message}${from}${error === '' || message.includes(error) ? '' : `: ${error}`}`;
}

const fillSummary = (template: string, match: RegExpExecArray, line: LogLine): string =>
  template
    .replaceAll('HOST', line.host ?? t`the member that printed this`)
    .replaceAll('REMOTE', line.remote ?? t`the other end`)
    .replace(/\$(\d)/g, (_, group: string) => match[Number(group)] ?? '');

/**
 * The named groups of a match are values of the fix. A group may have its name only once in a pattern, so a second one has a number
 * behind it. A value at the end of a quoted message has no part of its quotation mark.
 */
export const getNamedGroups = ({ groups = {} }: RegExpExecArray): Record<string, string> =>
  Object.fromEntries(
    Object.entries(groups).flatMap(([name, value]) =>
      value === undefined ? [] : [[name.replace(/\d$/, ''), value.replace(/\\?["']$/, '')]],
    ),
  );

export const getLineValues = (line: LogLine): Record<string, string> => ({
  ...(line.host !== undefined && { host: line.host }),
  ...(line.remote !== undefined && { remote: line.remote }),
  // A client's port is temporary: nothing listens there.
  ...(line.target !== undefined && line.side !== 'acceptor' && { target: line.target }),
  remotePort: findDialledPort(line),
});

/** As logged, also in words ("connect to 10.0.0.5 port 2379"); else etcd's usual one. */
function findDialledPort({ target = '', raw, side, port }: LogLine): string {
  const logged = /:(\d+)(?:\/|$)/.exec(target) ?? /\bport[ =](\d+)/.exec(raw);
  return (side === 'acceptor' ? undefined : logged?.[1]) ?? (port === 'client' ? '2379' : '2380');
}
