/**
 * Helps guess.ts with source code that uses a known client library: it finds settings whose values are computed, and
 * adds keyword arguments to the library's call.
 */

import type { ClientFileRole } from '../evidence.ts';
import { type Literal, quoteLike } from './literals.ts';
import { splitName } from './roles.ts';
import { type Field, parseOnce, type Section, type Source, type Splice, slice, type TextRange } from './source.ts';

export interface Library {
  /** Matches code that uses the library. */
  marker: RegExp;
  /** The library's parameter names, such as `cert_key`. They show that a file is set even if its path is computed. */
  names: Partial<Record<ClientFileRole | 'scheme', string>>;
  /**
   * Matches the setting that turns TLS on. Its groups are the setting's name and, if the files are set up elsewhere, a
   * variable.
   */
  tls?: RegExp;
  /** The call that takes these names as keyword arguments. */
  keywordCall?: RegExp;
  /** The marker matches a whole call, and the rest of the file is about other things. */
  isInTemplate?: true;
}

/**
 * Adds settings as keyword arguments to the library's call.
 * @returns undefined if that cannot be done safely
 */
export function addArguments(
  source: Source,
  { names, keywordCall }: Library,
  settings: [string, string][],
): Splice[] | undefined {
  const match = keywordCall?.exec(source.text);
  // A call with single quotes may be part of a template in double quotes.
  const mark = match?.[0].includes("'") ? "'" : '"';
  const keywords = settings.map(([role, value]) => [names[role as ClientFileRole], quoteLike(mark, value)]);
  if (!match || keywords.some(([name]) => name === undefined)) return undefined;
  // Keyword arguments must not come before positional ones, so `name=` or the closing bracket has to follow the match.
  const end = match.index + match[0].length;
  if (!/^\s*(?:\w+\s*=|\))/.test(source.text.slice(end, end + 200))) return undefined;
  const splices: Splice[] = [];
  let text = '';
  for (const [name = '', value = ''] of keywords) {
    const empty = findEmptyArgument(source, end, name);
    if (empty) splices.push({ ...empty, text: `${name}=${value}` });
    else text += `${name}=${value}, `;
  }
  // An insertion covers no text, so the user is shown the start of the call.
  if (text !== '') splices.push({ start: end, end, text, shownRange: { start: match.index, end } });
  return splices;
}

/**
 * Finds an argument such as `cert_key=None`, which has to be replaced because a keyword may not be repeated.
 * @param from the start of the call's arguments
 */
function findEmptyArgument({ text }: Source, from: number, name: string): TextRange | undefined {
  // The arguments up to the call's closing bracket, with at most one level of brackets inside.
  const [list = ''] = /^(?:[^()]|\([^()]*\))*/.exec(text.slice(from, from + 2000)) ?? [];
  const found = new RegExp(`\\b${name}\\s*=\\s*(?:None\\b|""|'')`).exec(list);
  if (found === null) return undefined;
  return { start: from + found.index, end: from + found.index + found[0].length };
}

/** Opens a client of python-etcd3, etcd3gw or Node's etcd3, which may be imported under any name. boto3 has a `client(` too. */
export const CALL = /\b(?:Etcd3Client|Etcd3|(?<!(?:boto3|[sS]ession)\.)client)\(/;

/** A configuration file or a Dockerfile may name a library, but does not call it. */
const isCode = parseOnce(({ text, currentFile: { path = '' } }) =>
  /\.\w+$/.test(path) ? /\.(?:py|[cm]?[jt]s|java|kt|go)$/.test(path) : CALL.test(text),
);

const OPEN_CALL = /(?<![\w.])([\w.]+)\((?:[^()]|\([^()]*\))*$/;
const getTextBefore = ({ text }: Source, start: number): string => text.slice(Math.max(0, start - 500), start);

/** The name of the call, such as `redis.Redis`, among whose arguments an offset is. */
const findCallee = (source: Source, start: number): string | undefined =>
  OPEN_CALL.exec(getTextBefore(source, start))?.[1];

/** Whether an offset is among the arguments of the library's call. */
export const isArgument = (source: Source, start: number, { isInTemplate }: Library): boolean =>
  isInTemplate ?? CALL.test(`${findCallee(source, start)}(`);

const listDefined = parseOnce(
  ({ text }) => new Set(Array.from(text.matchAll(/\b(?:def|class|function) (\w+)/g), ([, name]) => name)),
);

/**
 * Whether an expression may have this literal's value: as a variable, as an entry of an object, or as a parameter of a function
 * in this file.
 * @param expressions in lowercase words, such as "config host"
 */
export function isReferredTo(source: Source, literal: Literal, expressions: ReadonlySet<string>): boolean {
  const name = splitName(literal.name);
  const objects = literal.enclosingNames.split(' ').map((_, index, words) => words.slice(index).join(' '));
  if (objects.some((object) => expressions.has(`${object} ${name}`))) return true;
  if (/^hosts?$/.test(name) && objects.some((object) => expressions.has(object))) return true;
  if (!expressions.has(name)) return false;
  const callee = findCallee(source, literal.start);
  return callee === undefined || listDefined(source).has(callee);
}

const IDENTIFIER = /^(?!(?:true|false)$)[a-z_$][\w$.]*$/i;

/** Whether a literal is a name (`HOST`, `self.key`) or an index (`settings["host"]`), and so not the value itself. */
export function isExpression(source: Source, { values: [value], within }: Literal, library?: Library): boolean {
  const isInCode = library?.isInTemplate ?? (within === undefined && isCode(source));
  if (!isInCode || value === undefined) return false;
  const isIndex = /[\w\]]\[$/.test(source.text.slice(Math.max(0, value.start - 2), value.start));
  return isIndex || IDENTIFIER.test(source.text.slice(value.start, value.end));
}

/** A name with its attributes and keys, as in `config.etcd["host"]`. */
const EXPRESSION = /[a-z_$][\w$.]{0,99}(?:\[["']\w{1,99}["']\]){0,9}/.source;
/**
 * `host=os.getenv(…)`, `hosts: [URL]`, `{ hosts }`, or a first argument without a keyword: `client(HOST, 2379)`,
 * `client(**options)`.
 */
const COMPUTED_HOST = new RegExp(
  `(?<![\\w.])(?<name>hosts?)(?: ?[=:][\\s[.]{0,40}(?<value>${EXPRESSION})|(?=\\s{0,40}[,})]))|(?<=\\([\\s*]{0,40})(?<first>${EXPRESSION})(?![\\w$.]| ?=)`,
  'gi',
);
const OPEN_COMMENT = /(?<!\S)(?:#|\/\/).*$/;

/** The hosts that the library's call computes. Each has the start of its expression as its text. */
export function listComputedHosts(source: Source, range: TextRange, library: Library): Literal[] {
  if (!(library.isInTemplate ?? isCode(source))) return [];
  return [...slice(source, range).matchAll(COMPUTED_HOST)].flatMap(({ 0: whole, groups = {}, index }) => {
    const { name = 'host', first, value: text = first ?? name } = groups;
    const start = range.start + index;
    const end = start + whole.length;
    // A template's first argument is the lookup's name.
    if (first !== undefined && library.isInTemplate) return [];
    if (!isArgument(source, start, library) || OPEN_COMMENT.test(getTextBefore(source, start))) return [];
    const values = [{ start: end - text.length, end, text, requote: String }];
    return { key: '', name, start, end, values, text, enclosingNames: '', isUnusablePath: false };
  });
}

/** The expression as a variable whose value is not known. */
export function toUnresolved(literal: Literal): Literal {
  const text = `\${${literal.name}}`;
  return { ...literal, text, values: literal.values.map((value) => ({ ...value, text })) };
}

/** Finds a setting by its name alone, because its value may be computed. Comments and empty values do not count. */
function findComputedSetting(source: Source, role: string, name: string): Field | undefined {
  const notInComment = '^(?![ \\t]*(?:#|//)).{0,400}?';
  const empty = `\\s{0,9}[=:]\\s{0,9}(?:None|null|nil|""|'')`;
  const use = new RegExp(`${notInComment}\\b(?:${name})\\b(?!${empty})`, 'm').exec(source.text);
  if (use === null) return undefined;
  const end = use.index + use[0].length;
  // The suffix "Data" marks a file that is set, but not by a path that could be checked.
  return { key: `${role}Data`, name: /\w+$/.exec(use[0])?.[0] ?? name, start: end, end, values: [] };
}

/** The settings that the code shows without a literal value. */
export function readLibraryUse(source: Source, library: Library | undefined): Pick<Section, 'fields' | 'unreadPart'> {
  const names = Object.entries(library?.names ?? {});
  const fields = names.flatMap(([role, name]) => findComputedSetting(source, role, name) ?? []);
  const tls = library?.tls?.exec(source.text);
  if (!tls) return { fields };
  const [, name = '', variable] = tls;
  const place = { name, start: tls.index, end: tls.index };
  fields.push({ ...place, key: 'plaintext', values: [{ ...place, text: 'false', requote: String }] });
  // The variable's value may hold the TLS settings.
  return { fields, unreadPart: variable ? { ...place, key: '', values: [] } : undefined };
}
