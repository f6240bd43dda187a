/**
 * Adds TLS files to the configuration of an unknown program. The doctor does not know its setting names, so it uses
 * those that the file itself shows: in commented-out lines, or with an empty value.
 */

import type { ClientFileRole } from '../evidence.ts';
import { CERTIFICATE_FILE, type Literal, SECRET } from './literals.ts';
import { guessRole, splitName } from './roles.ts';
import {
  getLine,
  getLineSpan,
  isPlainWord,
  locate,
  type SettingPair,
  type Source,
  type Splice,
  slice,
  type TextRange,
} from './source.ts';

/**
 * Matches the names of settings for the program's own listener or its peers, which are not about its connection to
 * etcd.
 */
export const OTHER_SIDE = /\b(?:listen\w*|advertise\w*|bind|restapi|peer|serving)\b/;

/**
 * A line with one setting, which may be commented out (`mark`) and may lack its value: `# ca_file: "/etc/ca.pem"`,
 * `export ETCD_CERT=`, `#ETCD_KEY_FILE`.
 */
const SETTING =
  /^(?<before>[ \t]*)(?<mark>[#;]*)(?<after>[ \t]*)(?<keyword>export |- |Environment=)?(?<name>[A-Za-z][\w.-]{1,80})(?:(?<separator> ?[=:] ?)(?<value>"[^"]*"|'[^']*'|[^\s#]*))?(?:[ \t]+#.*)?[ \t]*$/;
const VARIABLE = /^[A-Z][A-Z\d]*_[A-Z\d_]+$/;

interface Row extends TextRange {
  text: string;
  /** Its possible indents without the comment mark, which may or may not come with a space of its own. */
  indents: number[];
  isComment: boolean;
}

function listRows(source: Source): Row[] {
  return source.lineStarts.map((offset) => {
    const span = getLineSpan(source, offset);
    const text = slice(source, span);
    const [, before = '', mark = '', after = ''] = /^([ \t]*)([#;]*)([ \t]*)/.exec(text) ?? [];
    const indent = before.length + after.length;
    return { ...span, text, indents: after === '' ? [indent] : [indent, indent - 1], isComment: mark !== '' };
  });
}

/**
 * The role of a setting that names a file. Its name has to end like one, and a bare "key" is often a key in etcd
 * instead.
 */
function findRole(name: string, value: string): ClientFileRole | undefined {
  const words = splitName(name);
  if (SECRET.test(name) || OTHER_SIDE.test(words) || !/(?:ca|cert|certificate|crt|key|file|path)$/.test(words))
    return undefined;
  const role = guessRole(name);
  return role !== 'key' || CERTIFICATE_FILE.test(value) || /file|tls|ssl|private/.test(words) ? role : undefined;
}

/** The lines of the block that has the endpoint, without those of the blocks within it. */
function listSiblings(source: Source, rows: Row[], endpoint: Literal): { indent: number; siblings: Row[] } {
  const above = rows.slice(0, getLine(source, endpoint.start));
  const endpointRow = above.findLast(({ text, isComment }) => !isComment && text.includes(endpoint.name));
  const [indent = 0] = endpointRow?.indents ?? [];
  if (endpointRow === undefined) return { indent, siblings: [] };
  // A block ends at a [header], at another file, or at a line with less indent. Of comments, only "# name:" counts.
  const endsBlock = ({ text, indents, isComment, start }: Row) =>
    /^[\s#;]*\[[\w. "-]+\]+\s*$/.test(text) ||
    locate(source, start).file !== locate(source, endpointRow.start).file ||
    (Math.max(...indents) < indent && (isComment ? /^[\s#]*[\w-]+:\s*$/.test(text) : text.trim() !== ''));
  const first = rows.findLastIndex((row) => row.start < endpointRow.start && endsBlock(row)) + 1;
  const end = rows.findIndex((row) => row.start > endpointRow.start && endsBlock(row));
  const block = rows.slice(first, end < 0 ? undefined : end);
  return { indent, siblings: block.filter(({ indents }) => indents.includes(indent)) };
}

/**
 * The unused settings for TLS files that belong to the endpoint, each with the text (`lead`) that a new line needs
 * before its value.
 */
function listShown(source: Source, endpoint: Literal) {
  const rows = listRows(source);
  const { indent, siblings } = listSiblings(source, rows, endpoint);
  return rows.flatMap((row) => {
    const { keyword = '', name = '', separator, value = '' } = SETTING.exec(row.text)?.groups ?? {};
    const [quoteMark = ''] = /^["']/.exec(value) ?? [];
    const text = quoteMark === '' ? value : value.slice(1, -1);
    const role = findRole(name, text);
    const isInUse = !row.isComment && text !== '';
    if (role === undefined || isInUse) return [];
    const isVariable = VARIABLE.test(name) && !separator?.includes(':');
    // A name without "=" or ":" counts only as a commented-out variable, such as "#ETCD_KEY_FILE".
    if (separator === undefined && !(isVariable && row.isComment)) return [];
    const isSibling = siblings.includes(row);
    const namesEtcd = /etcd/i.test(name);
    // A unit passes on the variables of its environment file, wherever the endpoint is set. List items and indented
    // lines are not from such a file.
    const isEnvironmentFileLine = namesEtcd && isVariable && keyword !== '- ' && /^[#;]* ?\w/.test(row.text);
    // Any other setting has to be in the endpoint's block, and its name or an enclosing block's has to say "etcd".
    if (!isEnvironmentFileLine && !(isSibling && (namesEtcd || endpoint.enclosingNames.includes('etcd')))) return [];
    const lead = `${' '.repeat(isSibling ? indent : 0)}${keyword}${name}${separator?.replace(/:$/, ': ') ?? '='}`;
    return { row, role, name, lead, quoteMark };
  });
}

/**
 * Sets files under the names that the text shows. A comment stays, and the setting goes below it.
 * @param settings each file's role and path
 * @returns undefined unless the text is a file, not pasted, and shows exactly one name for each role
 */
export function addShownSettings(source: Source, endpoint: Literal, settings: SettingPair[]): Splice[] | undefined {
  const shown = source.isVerbatimFile ? listShown(source, endpoint) : [];
  const splices: Splice[] = [];
  for (const [role, path] of settings) {
    const candidates = shown.filter((each) => each.role === role);
    const chosen = candidates.find(({ row }) => !row.isComment) ?? candidates[0];
    if (chosen === undefined || candidates.some(({ name }) => name !== chosen.name)) return undefined;
    // The rules for quoting are not known either.
    if (!isPlainWord(path)) return undefined;
    const { row, lead, quoteMark } = chosen;
    const text = `${lead}${quoteMark}${path}${quoteMark}`;
    splices.push(row.isComment ? { belowLineAt: row.start, text } : { start: row.start, end: row.end, text });
  }
  return splices;
}
