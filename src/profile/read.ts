/** Parses the untrusted text of a profile, or lists all its problems with line numbers. Pure. */

import { type Document, isAlias, isNode, LineCounter, type ParsedNode, parseDocument, visit } from 'yaml';
import { cleanLine } from '../base/clean.ts';
import { WizardError } from '../base/errors.ts';
import { formatBytes } from '../base/format.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES, MAX_COUNT } from '../base/limits.ts';
import { quote } from '../base/quote.ts';
import { keepNamesReadable } from '../base/secrets/known.ts';
import { hasMoreValues, isNestedTooDeeply, linkAliases, TOO_MANY_ALIASES } from '../base/yaml-limits.ts';
import { findNumberText, keepNumberTexts } from '../base/yaml-numbers.ts';
import { formatLine, formatValue, HIDDEN_VALUE, shorten } from './format-value.ts';
import { normalizeValues } from './normalize.ts';
import { parseProfile } from './parse.ts';
import { type Profile, type ProfileFile, type ProfileProblem, SCHEMA_VERSION } from './schema.ts';
import { explainSyntaxErrors, findRepeatedFields } from './yaml-errors.ts';

/** At most this many problems are reported in one error. */
const MAX_PROBLEMS = 100;

export interface ReadProfile {
  profile: Profile;
  /** As written, without defaults. */
  file: ProfileFile;
  text: string;
}

export interface LocatedProblem extends ProfileProblem {
  /** Line in the file, from 1; the parent's for a field that is missing. */
  line?: number;
}

export type CheckedProfile = { ok: true; read: ReadProfile } | { ok: false; problems: LocatedProblem[] };

/**
 * @param source the file's display name, for errors
 * @throws WizardError `bad-profile` for invalid YAML, or a profile of a newer version
 */
export function checkProfile(rawText: string, source: string): CheckedProfile {
  const text = repairCopiedText(rawText);
  const { document, lines } = parseYaml(text, source);
  let file = toValue(document, source);
  assertKnownVersion(file);
  let result = parseProfile(file);
  if (!result.ok) {
    // Refused values get a second chance: those whose meaning is clear are corrected.
    file = normalizeValues(file);
    result = parseProfile(file);
  }
  // These names must stay visible in output, even if one happens to equal a known secret.
  if (result.ok) keepNamesReadable([result.profile.name, ...result.profile.hosts.map(({ name }) => name)]);
  if (result.ok) return { ok: true, read: { profile: result.profile, file: file as ProfileFile, text } };
  const problems = result.problems
    .slice(0, MAX_PROBLEMS)
    .map((problem) => ({ ...restoreNumber(document, problem), ...findLine(document, lines, problem.path) }));
  return { ok: false, problems: problems.sort((a, b) => (a.line ?? 0) - (b.line ?? 0)) };
}

/**
 * Repairs the damage of copying: line ends of old editors, no-break spaces from wikis, and curly quotes from word
 * processors.
 */
const repairCopiedText = (text: string): string =>
  (text.includes('\n') ? text : text.replace(/[\r\u0085\u2028\u2029]/g, '\n'))
    // In order: unusual spaces in the indentation, a no-break space after a list's dash, curly quotes around a value.
    .replace(/^[ \u00a0\u2000-\u200a\u202f\u3000]+/gm, (indent) => ' '.repeat(indent.length))
    .replace(/^( *-)[\u00a0\u202f]/gm, '$1 ')
    .replace(/(: )[\u201c-\u201f]([^"\u201c-\u201f\n]*)[\u201c-\u201f]$/gm, '$1"$2"');

/** Shows a number as it was written, so that the advice to quote 1.10 does not propose "1.1". */
function restoreNumber(document: Document.Parsed<ParsedNode>, problem: ProfileProblem): ProfileProblem {
  const text = findNumberText(document.getIn(problem.path, true));
  if (text === undefined) return problem;
  return { ...problem, value: text, expected: problem.expected.replace(`"${problem.value}"`, `"${text}"`) };
}

/** @throws WizardError `bad-profile` for a newer version's profile; the schema complains about anything else */
function assertKnownVersion(file: unknown): void {
  const { schemaVersion: version } = (file ?? {}) as Partial<Record<string, unknown>>;
  if (!Number.isInteger(version) || (version as number) <= SCHEMA_VERSION) return;
  throw new WizardError('bad-profile', t`This profile was created by a newer version of etcd-wizard.`, {
    why: t`Its schemaVersion is ${version}, but this version supports ${SCHEMA_VERSION}.`,
    next: [t`Update etcd-wizard, or recreate the profile with this version:`, 'etcd-wizard new'],
  });
}

/** Like {@link checkProfile}, with every problem in one error. @throws WizardError `bad-profile` */
export function readProfile(text: string, source: string): ReadProfile {
  const checked = checkProfile(text, source);
  if (checked.ok) return checked.read;
  throw createProblemsError(checked.problems, source);
}

/**
 * Reads other YAML from users, by the same rules as a profile.
 * @param kind what it is, in the plural ("answers")
 * @throws WizardError `bad-profile` for what is not YAML at all
 */
export function readUntrustedYaml(text: string, source: string, kind: string): unknown {
  const { document } = parseYaml(repairCopiedText(text), source, t`It contains no ${kind}.`);
  keepNumberTexts(document);
  return toValue(document, source);
}

function createProblemsError(problems: readonly LocatedProblem[], source: string): WizardError {
  const count = problems.length === 1 ? t`a problem` : t`${problems.length} problems`;
  // A source that is not a path describes a change to a saved profile, for which there is no file to validate.
  const isFile = /[/\\]|\.ya?ml$/i.test(source);
  return new WizardError('bad-profile', t`${cleanLine(source)} has ${count}.`, {
    why: problems.map(formatProblem).join('\n'),
    next: isFile
      ? [t`Fix it, then validate it again:`, `etcd-wizard profile validate ${quote(cleanLine(source))}`]
      : [],
  });
}

/** `hosts[1].address (line 7) is "10.0.11": expected an IPv4 or IPv6 address such as 10.0.11.1` */
export function formatProblem({ field, line, value, expected, isUnknown }: LocatedProblem): string {
  const where = `${shorten(cleanLine(field), 80)}${line === undefined ? '' : t` (line ${line})`}`;
  // The value of an unknown field is hidden, because it may be a secret.
  return t`${where} ${value === undefined ? t`is missing` : t`is ${isUnknown ? HIDDEN_VALUE : formatValue(field, value)}`}: expected ${expected}`;
}

/** YAML 1.2 core schema, nothing else: no custom tags, no duplicate keys, one document. @throws WizardError `bad-profile` */
function parseYaml(
  text: string,
  source: string,
  whenEmpty = t`A profile needs at least schemaVersion, name and hosts.`,
): { document: Document.Parsed<ParsedNode>; lines: LineCounter } {
  const fail = (what: string, why: string): never => {
    throw new WizardError('bad-profile', `${cleanLine(source)} ${what}.`, {
      why,
      next: [t`View the file:`, `less -N ${quote(cleanLine(source))}`],
    });
  };
  if (Buffer.byteLength(text) > MAX_BYTES.profile)
    fail(t`is too large to be a profile`, t`The limit is ${formatBytes(MAX_BYTES.profile)}.`);
  const lines = new LineCounter();
  const formatPosition = (offset: number) => {
    const { line, col } = lines.linePos(offset);
    return t`line ${line}, column ${col}`;
  };
  // A NUL, or the replacement character that stands for invalid UTF-8.
  const binaryOffset = text.search(/[\0\ufffd]/);
  if (binaryOffset >= 0) {
    const before = text.slice(0, binaryOffset).split('\n');
    fail(
      t`is not a text file`,
      t`Line ${before.length}, column ${(before.at(-1)?.length ?? 0) + 1} contains bytes that are not valid UTF-8. Save the file as UTF-8.`,
    );
  }
  const conflictLine = text.split('\n').findIndex((line) => /^(?:<{7}|>{7})(?:\s|$)/.test(line)) + 1;
  if (conflictLine > 0)
    fail(
      t`has an unresolved merge conflict`,
      t`Line ${conflictLine} is a conflict marker. Keep the lines that you want, and delete the markers.`,
    );
  const document = parseStrictly(text, lines, (why) => fail(t`cannot be read`, why));
  const errors = [...document.errors, ...document.warnings];
  if (errors.length > 0) fail(t`is not valid YAML`, explainSyntaxErrors(text, errors, lines, formatLine).join('\n'));
  if (document.contents === null) fail(t`is empty`, whenEmpty);
  const endlessAlias = linkAliases(document);
  if (endlessAlias !== undefined)
    fail(
      t`cannot be read`,
      t`The alias *${cleanLine(endlessAlias)} refers to a block that contains it, which creates an infinite loop.`,
    );
  const anchors = new Set<string>();
  // Refuses an alias without an earlier anchor, and deep nesting.
  visit(document, (_key, node, path) => {
    if (isAlias(node) && !anchors.has(node.source) && node.range)
      fail(
        t`is not valid YAML`,
        t`${formatPosition(node.range[0])}: "*${cleanLine(node.source)}" starts with *; put it in quotes`,
      );
    if (isNode(node) && !isAlias(node) && node.anchor !== undefined) anchors.add(node.anchor);
    // Each level of a mapping adds two nodes to the path: the mapping and the key-value pair.
    if (path.length <= MAX_COUNT.profileLevels * 2) return undefined;
    return fail(
      t`is nested too deeply`,
      t`${formatPosition(isNode(node) ? (node.range?.[0] ?? 0) : 0)}: the limit is ${MAX_COUNT.profileLevels} levels`,
    );
  });
  return { document, lines };
}

function parseStrictly(
  text: string,
  lineCounter: LineCounter,
  fail: (why: string) => never,
): Document.Parsed<ParsedNode> {
  const options = {
    schema: 'core',
    merge: false,
    // It would copy the line for each of its errors.
    prettyErrors: false,
    // "silent" would also accept a second document.
    logLevel: 'error',
  } as const;
  if (hasMoreValues(text, MAX_COUNT.profileValues))
    return fail(t`It has more than ${MAX_COUNT.profileValues} keys and values.`);
  if (isNestedTooDeeply(text)) return fail(t`It is nested too deeply: the limit is ${MAX_COUNT.profileLevels} levels.`);
  // The parser's own check for duplicate keys takes quadratic time, so findRepeatedFields replaces it.
  const document = parseDocument(text, { ...options, lineCounter, uniqueKeys: false });
  document.errors.push(...findRepeatedFields(document));
  document.errors.sort((a, b) => a.pos[0] - b.pos[0]);
  return document;
}

function toValue(document: Document.Parsed<ParsedNode>, source: string): unknown {
  try {
    return document.toJS({ maxAliasCount: MAX_COUNT.yamlAliases });
  } catch (error) {
    // yaml throws a ReferenceError when aliases expand to more than was allowed.
    throw new WizardError('bad-profile', t`Cannot read ${cleanLine(source)}.`, {
      why: TOO_MANY_ALIASES,
      next: [t`View the file:`, `less -N ${quote(cleanLine(source))}`],
      cause: error,
    });
  }
}

/** The line of a field or, if it is missing, of its nearest parent. */
function findLine(
  document: Document.Parsed<ParsedNode>,
  lines: LineCounter,
  path: readonly (string | number)[],
): { line?: number } {
  for (let length = path.length; length >= 0; length -= 1) {
    const node = document.getIn(path.slice(0, length), true);
    if (isAlias(node)) continue;
    if (isNode(node) && node.range) return { line: lines.linePos(node.range[0]).line };
  }
  return {};
}
