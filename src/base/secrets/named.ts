/** Hides the value behind the name of a secret: `password=x`, `"apiKey": "x"`, `--token x`. Takes linear time. */
import { SECRET_WORD } from './names.ts';

const NAME = new RegExp(SECRET_WORD, 'gi');
const ASSIGNED = /\\?["']?\]?[ \t]{0,8}(?:=>|:=|[=:])[ \t]{0,8}/y;
const FOLLOWED = /[ \t]{1,8}(?!-)/y;
/** Hidden already, a variable, a placeholder, standard input, fields, a kind of token, a path, or nothing. */
const PUBLIC =
  /^(?:\[(?:private key )?left out|\$\{?[A-Z_]+\b|\$\(|<[\w -]{1,40}>|\{\{|\{\d\}|…|\.\.\.|-(?!\S)|jwt,|[{[](?:$|[\s"'{])|(?:simple|null|nil|true|false|none|не)(?![\w-])|~\/|\/(?:etc|run|var|home|root|opt|tmp|usr|mnt|srv|data|dev|proc|vault)\/)/;
/** Characters of a value of several lines. */
const LONGEST_BLOCK = 10_000;
/** A profile has the public token of its cluster under `etcd`. */
const PROFILE_TOKEN = /(?:^|[\r\n])etcd:[ \t]*(?:\{[^\r\n}]*|(?:#[^\r\n]*)?(?:[\r\n](?:[ \t][^\r\n]*)?)*[ \t{,])$/;
/** "an invalid token: the member …" */
const PROSE = /^[\p{L}’]+ +[\p{L}"“]/u;

export function hideNamed(text: string, note: string): string {
  let out = '';
  let at = 0;
  for (const { index, 0: name } of text.matchAll(NAME)) {
    if (index < at) continue;
    if (name === 'token' && PROFILE_TOKEN.test(text.slice(Math.max(0, index - 2000), index))) continue;
    const start = findValue(text, index, index + name.length);
    if (start === undefined) continue;
    const isWhole = isSetting(text, index);
    const block = isWhole ? measureBlock(text, index, start) : undefined;
    const [from, to] = block ?? measureValue(text, start, isWhole);
    // In a block a dash is text, not standard input.
    const isDashed = block !== undefined && text[from] === '-';
    if (from === to || (!isDashed && PUBLIC.test(text.slice(from, from + 80)))) continue;
    if (!isWhole && text[from - 1] === ' ' && PROSE.test(text.slice(from, from + 80))) continue;
    out += `${text.slice(at, from)}${note}`;
    at = to;
  }
  return at === 0 ? text : out + text.slice(at);
}

function findValue(text: string, nameStart: number, nameEnd: number): number | undefined {
  const isFlag = /(?:^|[\s"'[,])--?[\w-]{0,40}$/.test(text.slice(Math.max(0, nameStart - 44), nameStart));
  for (const pattern of isFlag ? [ASSIGNED, FOLLOWED] : [ASSIGNED]) {
    pattern.lastIndex = nameEnd;
    if (pattern.test(text)) return pattern.lastIndex;
  }
  return undefined;
}

/** A line of a configuration file that begins with the name. Its value may have spaces. */
const isSetting = (text: string, nameStart: number): boolean =>
  /(?:^|\n)[ \t]{0,40}(?:- )?["']?[\w.-]{0,40}$/.test(text.slice(Math.max(0, nameStart - 90), nameStart));

/** YAML: the value of a setting on the lines below it, which are indented more. */
function measureBlock(text: string, nameStart: number, start: number): [from: number, to: number] | undefined {
  const [head] = /^(?:[|>][-+\d]{0,2})?[ \t\r]{0,80}\n/.exec(text.slice(start, start + 100)) ?? [];
  if (head === undefined) return undefined;
  const lineStart = text.lastIndexOf('\n', nameStart) + 1;
  const indentation = /^[ \t]{0,80}/.exec(text.slice(lineStart, nameStart))?.[0].length ?? 0;
  const from = start + head.length;
  let to = from;
  while (to < text.length && to - from < LONGEST_BLOCK) {
    const end = text.indexOf('\n', to) < 0 ? text.length : text.indexOf('\n', to);
    const line = text.slice(to, end);
    // Without a block indicator it may be a list or a mapping.
    if (
      line.search(/\S/) <= indentation ||
      (head.trim() === '' && /^\s*(?:- |["']?[\w.-]{1,80}["']?:(?:\s|$))/.test(line))
    )
      break;
    to = end + 1;
  }
  return to === from ? undefined : [from + text.slice(from).search(/\S/), Math.min(to - 1, text.length)];
}

/** @returns start and end without quotation marks */
function measureValue(text: string, start: number, isSetting: boolean): [from: number, to: number] {
  const [quote = ''] = /^(?:\\"|["'])/.exec(text.slice(start, start + 2)) ?? [];
  const from = start + quote.length;
  // The quotation mark ends the text around the name.
  if (quote !== '' && /^(?:[\s,})\]]|$)/.test(text.slice(from, from + 1))) return [from, from];
  let to = from;
  for (; to < text.length; to++) {
    const character = text[to] ?? '';
    if (character === '\n' || character === '\r') break;
    if (quote === '' ? endsBareValue(text, to, isSetting) : text.startsWith(quote, to)) break;
    // The next character is escaped.
    if (character === '\\' && quote !== "'") to++;
  }
  return [from, Math.min(to, text.length)];
}

function endsBareValue(text: string, at: number, isSetting: boolean): boolean {
  const [character = '', next = ''] = text.slice(at, at + 2);
  if (/\s/.test(character)) return !isSetting || next === '#';
  if (character === '\\') return /["'nrt]/.test(next);
  return /["',;)}\]]/.test(character) && (next === '' || /[\s"',;)}\]\\]/.test(next));
}
