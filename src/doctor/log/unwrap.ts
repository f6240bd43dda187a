/**
 * Restores a log line as its program wrote it. Log exports, web pages, chats and editors wrap it in JSON or CSV, escape
 * its quotes, or replace characters.
 */

import { restoreCase } from './typos.ts';

/** The keys with which a log line in JSON may begin. */
const LOG_KEYS = '(?:level|ts|caller|msg|message|severity)';

/** A string in JSON with a JSON line of etcd in it: exports of Grafana, Loki, Filebeat, Ansible and journald. */
const IN_JSON = new RegExp(`"((?:[^"\\\\]|\\\\.)*?\\{\\\\+"${LOG_KEYS}\\\\+":(?:[^"\\\\]|\\\\.)*)`);
const HAS_ESCAPED_JSON = new RegExp(`\\{\\\\+"${LOG_KEYS}\\\\+":`);
/** docker's and journald's JSON is left for read.ts, which also takes the host's name from it. */
const DOCKER_OR_JOURNAL_JSON = /^\{.{0,4000}"(?:log|MESSAGE)" ?:/;
/** Exports can be nested. */
const MAX_LAYERS = 3;

const ENTITIES: Readonly<Record<string, string>> = { quot: '"', apos: "'", nbsp: ' ', lt: '<', gt: '>', amp: '&' };

/** Exports of Python, Java and Go write `\u041e` and `\u003d`. Quotes and backslashes stay, because they are part of the JSON. */
export const decodeEscapes = (text: string): string =>
  text.replace(/(?<!\\)\\+u([\da-f]{4})/gi, (whole, digits: string) => {
    const character = String.fromCharCode(Number.parseInt(digits, 16));
    return /[\p{L}\p{N}\p{P}\p{S}]/u.test(character) && !/["\\]/.test(character) ? character : whole;
  });

/** @returns the program's own text, as far as it can be restored */
export function unwrapText(text: string): string {
  const plain = restoreCharacters(text);
  // JSON in a CSV cell has doubled quotes.
  if (/\{""\w/.test(plain)) return plain.replaceAll('""', '"');
  if (DOCKER_OR_JOURNAL_JSON.test(plain)) return plain;
  let inner = plain;
  for (let layer = 0; layer < MAX_LAYERS && HAS_ESCAPED_JSON.test(inner); layer++)
    inner = unquote(IN_JSON.exec(inner)?.[1] ?? inner);
  for (let layer = 0; layer < MAX_LAYERS && inner.includes('"'); layer++) inner = readField(inner);
  return restoreQuotes(readCell(inner));
}

/** JSON that is not an export and must stay whole: a structured log line, or an error from etcd's gateway. */
const OWN_JSON = /"(?:level|ts|caller|severity)" ?:.*"(?:msg|message)" ?:|\{"error":/;
/** A string value in JSON, with its quotes. */
const JSON_TEXT = /(?<=^\s*|[[,:]\s?)"(?:[^"\\]|\\.)*"(?=\s?(?:[,}\]]|$))/g;

/** A message alone on its line, as Ansible and log stores export it: `"msg": "…",` */
const ONLY_TEXT = /^\s*(?:"[\w@.-]{1,40}"\s?:\s?)?"((?:[^"\\]|\\.)*)",?\s*$/;

/** The line beside its labels, as log stores export it; a program's own JSON also has a level or an error. */
const EXPORT_FORMATS: readonly RegExp[] = [
  ONLY_TEXT,
  // {"labels":{…},"line":"TEXT"}
  /^\s*[{[].*?"(?:line|_raw|@message|textPayload)"\s?:\s?"((?:[^"\\]|\\.)*)"/,
  // {"host":"pi1","message":"TEXT"}, without a level or an error
  /^\s*[{[](?!.*"(?:level|severity|error|err|errorCode)"\s?:).*?"(?:message|msg)"\s?:\s?"((?:[^"\\]|\\.)*)"/,
  // Loki's pair of a timestamp and a line: ["1700000000000000000","TEXT"]
  /\["\d{10,19}",\s?"((?:[^"\\]|\\.)*)"\]/,
];

/**
 * Extracts the program's line from a log store's JSON export: a known field, or else the longest string that contains
 * quotes.
 */
function readField(text: string): string {
  if (OWN_JSON.test(text)) return text;
  for (const form of EXPORT_FORMATS) {
    const [, line = ''] = form.exec(text) ?? [];
    // A single word is not taken for a log line.
    if (line.includes(' ')) return unquote(line);
  }
  if (!text.includes('\\"')) return text;
  // If every quote is escaped, the whole text is the content of a JSON string.
  if (!/(?<!\\)"/.test(text)) return unquote(text);
  const [longest = ''] = (text.match(JSON_TEXT) ?? [])
    .filter((each) => each.includes('\\"'))
    .sort((a, b) => b.length - a.length);
  return longest === '' ? text : unquote(longest.slice(1, -1));
}

const unquote = (text: string): string => text.replace(/\\(["\\])/g, '$1');

const MARKUP =
  /<\/?(?:pre|code|p|br|div|span|li|td|tr)(?: [^<>]{0,200})?\/?>|\{(?:noformat|code)(?::\w{1,20})?\}|<!\[CDATA\[|\]\]>|^[│┃║]|[│┃║]$/g;

function restoreCharacters(text: string): string {
  const plain = text
    .replace(/[\u00a0\u2000-\u200a\u202f]/g, ' ')
    .replace(/[\u200b\u2060\ufeff]/g, '')
    .replace(/[\u2018\u2019\u02bc]/g, "'")
    // Word processors and chats make one dash of two.
    .replace(/(?<![^\s"'(=])[\u2013\u2014](?=[a-z]{2})/g, '--')
    // Marks of web pages, Jira and tmux.
    .replace(MARKUP, ' ')
    // Also the "erase line" that grep adds to its colors.
    .replace(/\u001b\[[0-9;]*[mK]/g, '')
    .replace(/&(?:#(\d{2,4})|#x([\da-f]{2,4})|(quot|apos|nbsp|lt|gt|amp));/gi, (whole, decimal, hex, name) => {
      if (name !== undefined) return ENTITIES[name.toLowerCase()] ?? whole;
      const code = decimal === undefined ? Number.parseInt(hex, 16) : Number(decimal);
      return code >= 0x20 && code < 0x7f ? String.fromCharCode(code) : whole;
    });
  return restoreCase(plain);
}

/** Returns the longest quoted cell of a CSV row if it looks like a log line: it has quotes, or is most of the row. Otherwise returns the text. */
function readCell(text: string): string {
  const cells = [...text.matchAll(/(?<=^|[,;\t])"((?:[^"]|"")*)"(?=[,;\t]|$)/g)].map(([, cell = '']) => cell);
  const [longest = ''] = cells.sort((a, b) => b.length - a.length);
  const isLine = longest.includes('""') || (longest.includes(' ') && longest.length * 2 > text.length);
  return isLine && longest.length > 2 ? longest.replaceAll('""', '"') : text;
}

/** Python prints JSON with single quotes; a shell's `echo` removes the double ones. */
function restoreQuotes(text: string): string {
  if (text.includes('"')) return text;
  if (new RegExp(`\\{'${LOG_KEYS}':`).test(text)) return text.replaceAll("'", '"');
  // A line without any quotes: {level:warn,msg:slow request}
  const [, before = '', fields] = new RegExp(`^(.*?)\\{(${LOG_KEYS}:.*)\\}?$`).exec(text) ?? [];
  if (fields === undefined) return text;
  const pairs = fields.replace(/\}$/, '').split(/,(?=[a-z][\w-]{0,40}:)/);
  return before + JSON.stringify(Object.fromEntries(pairs.map((each) => each.split(/:(.*)/s).slice(0, 2))));
}
