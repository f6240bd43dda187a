/** Hides the value behind the name of a secret: `password=x`, `"apiKey": "x"`, `--token x`. Takes linear time. */
import { SECRET_WORD } from './names.ts';

const SECRET_NAME = new RegExp(SECRET_WORD, 'gi');
/** Between a name and its value: a closing quote or bracket, if any, then `=`, `:`, `:=` or `=>`. */
const ASSIGNMENT = /\\?["']?\]?[ \t]{0,8}(?:=>|:=|[=:])[ \t]{0,8}/y;
/** Between a flag and its value: spaces, unless another flag follows. */
const FLAG_SEPARATOR = /[ \t]{1,8}(?!-)/y;
const PUBLIC_VALUES: readonly RegExp[] = [
  // A value that is redacted already.
  /\[(?:private key )?left out/,
  // A shell variable or a command substitution.
  /\$\{?[A-Z_]+\b|\$\(/,
  // A placeholder: <your password>, {{ template }}, {0} or an ellipsis.
  /<[\w -]{1,40}>|\{\{|\{\d\}|…|\.\.\./,
  // A lone dash, which stands for standard input.
  /-(?!\S)/,
  // The start of an object or a list.
  /[{[](?:$|[\s"'{])/,
  // A value of etcd's --auth-token, or a word for "none". `не` is Russian for "not", as in the program's own
  // message "пароль: не указан" (password: not given).
  /jwt,|(?:simple|null|nil|true|false|none|не)(?![\w-])/,
  // The path of a file.
  /~\/|\/(?:etc|run|var|home|root|opt|tmp|usr|mnt|srv|data|dev|proc|vault)\//,
];
/** Matches the start of a value that is no secret, although its name suggests one. */
const PUBLIC_VALUE = new RegExp(`^(?:${PUBLIC_VALUES.map(({ source }) => source).join('|')})`);
/** Limit for a YAML value that spans several lines, in characters. */
const LONGEST_BLOCK = 10_000;
/**
 * Matches the text before `token` in a profile's `etcd:` section. That cluster token is public. After `etcd:` at the
 * start of a line comes one of:
 * - Flow style: a `{` that is still open on this line, as in `etcd: { version: 3.6.4, `.
 * - Block style: an optional comment, lines that are empty or indented, and last a space, tab, `{` or `,`.
 */
const PROFILE_TOKEN = /(?:^|[\r\n])etcd:[ \t]*(?:\{[^\r\n}]*|(?:#[^\r\n]*)?(?:[\r\n](?:[ \t][^\r\n]*)?)*[ \t{,])$/;
/** Two words in a row are a sentence rather than a value: "an invalid token: the member …". */
const PROSE = /^[\p{L}’]+ +[\p{L}"“]/u;

export function hideNamed(text: string, placeholder: string): string {
  let redacted = '';
  let copiedUntil = 0;
  for (const { index, 0: name } of text.matchAll(SECRET_NAME)) {
    if (index < copiedUntil) continue;
    if (name === 'token' && PROFILE_TOKEN.test(text.slice(Math.max(0, index - 2000), index))) continue;
    const start = findValueStart(text, index, index + name.length);
    if (start === undefined) continue;
    const isSettingLine = isSetting(text, index);
    const block = isSettingLine ? measureBlock(text, index, start) : undefined;
    const [from, to] = block ?? measureValue(text, start, isSettingLine);
    // In a block a dash is text, not standard input.
    const startsWithBlockDash = block !== undefined && text[from] === '-';
    const isPublic = !startsWithBlockDash && PUBLIC_VALUE.test(text.slice(from, from + 80));
    if (from === to || isPublic) continue;
    const isProse = !isSettingLine && text[from - 1] === ' ' && PROSE.test(text.slice(from, from + 80));
    if (isProse) continue;
    redacted += `${text.slice(copiedUntil, from)}${placeholder}`;
    copiedUntil = to;
  }
  return copiedUntil === 0 ? text : redacted + text.slice(copiedUntil);
}

/** Where the value after a secret's name starts; undefined if no separator follows the name. */
function findValueStart(text: string, nameStart: number, nameEnd: number): number | undefined {
  // The name may be the end of a longer flag, as `token` is in `--vault-token`.
  const isFlag = /(?:^|[\s"'[,])--?[\w-]{0,40}$/.test(text.slice(Math.max(0, nameStart - 44), nameStart));
  for (const pattern of isFlag ? [ASSIGNMENT, FLAG_SEPARATOR] : [ASSIGNMENT]) {
    pattern.lastIndex = nameEnd;
    if (pattern.test(text)) return pattern.lastIndex;
  }
  return undefined;
}

/** Whether the name begins its line, as a setting in a configuration file does. Its value may then contain spaces. */
const isSetting = (text: string, nameStart: number): boolean =>
  /(?:^|\n)[ \t]{0,40}(?:- )?["']?[\w.-]{0,40}$/.test(text.slice(Math.max(0, nameStart - 90), nameStart));

/** YAML: the value of a setting on the lines below it, which are indented more. */
function measureBlock(text: string, nameStart: number, start: number): [from: number, to: number] | undefined {
  const [blockHeader] = /^(?:[|>][-+\d]{0,2})?[ \t\r]{0,80}\n/.exec(text.slice(start, start + 100)) ?? [];
  if (blockHeader === undefined) return undefined;
  const lineStart = text.lastIndexOf('\n', nameStart) + 1;
  const indentation = /^[ \t]{0,80}/.exec(text.slice(lineStart, nameStart))?.[0].length ?? 0;
  const from = start + blockHeader.length;
  let to = from;
  while (to < text.length && to - from < LONGEST_BLOCK) {
    const end = text.indexOf('\n', to) < 0 ? text.length : text.indexOf('\n', to);
    const line = text.slice(to, end);
    const isIndented = line.search(/\S/) > indentation;
    // Without the indicator `|` or `>`, the lines below may be a list or a mapping instead of a text.
    const isCollection = blockHeader.trim() === '' && /^\s*(?:- |["']?[\w.-]{1,80}["']?:(?:\s|$))/.test(line);
    if (!isIndented || isCollection) break;
    to = end + 1;
  }
  // The value starts behind the first line's indentation, and ends before the last line break, which `to` has passed.
  return to === from ? undefined : [from + text.slice(from).search(/\S/), Math.min(to - 1, text.length)];
}

/** @returns start and end without quotation marks */
function measureValue(text: string, start: number, isSettingLine: boolean): [from: number, to: number] {
  const [quote = ''] = /^(?:\\"|["'])/.exec(text.slice(start, start + 2)) ?? [];
  const from = start + quote.length;
  // This quotation mark closes a string that contains the name, so there is no value.
  if (quote !== '' && /^(?:[\s,})\]]|$)/.test(text.slice(from, from + 1))) return [from, from];
  let to = from;
  for (; to < text.length; to++) {
    const character = text[to] ?? '';
    if (character === '\n' || character === '\r') break;
    if (quote === '' ? endsBareValue(text, to, isSettingLine) : text.startsWith(quote, to)) break;
    // The next character is escaped.
    if (character === '\\' && quote !== "'") to++;
  }
  return [from, Math.min(to, text.length)];
}

/**
 * Whether an unquoted value ends at this position: at a space, an escape, or punctuation that closes the text around
 * it.
 */
function endsBareValue(text: string, at: number, isSettingLine: boolean): boolean {
  const [character = '', next = ''] = text.slice(at, at + 2);
  // In a setting's line a value may contain spaces, so a space ends it only before a comment.
  if (/\s/.test(character)) return !isSettingLine || next === '#';
  // An escaped quotation mark, line break or tab: the value is part of a string, such as a message in a JSON log.
  if (character === '\\') return /["'nrt]/.test(next);
  // Punctuation ends the value in `(token=ab), …`, but belongs to it if more of the value follows, as in `token=a)b`.
  return /["',;)}\]]/.test(character) && (next === '' || /[\s"',;)}\]\\]/.test(next));
}
