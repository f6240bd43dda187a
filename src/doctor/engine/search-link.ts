/**
 * Builds search links for messages that no rule explains, because other users' reports often have the fix. Nothing is
 * opened.
 */
import { HIDDEN } from '../../base/secrets/hide.ts';
import { isSecretName } from '../../base/secrets/names.ts';
import type { Evidence, LogLine } from '../evidence.ts';

const MAX_WORDS = 10;
const MIN_WORDS = 3;
const MAX_LINKS = 2;
/** A long log may have thousands of lines that nothing explains. */
const MAX_TRIED = 50;

/** The query goes to a third party, so all quoted values are removed. */
const QUOTED_VALUE = /"[^"]*"|`[^`]*`|“[^”]*”|(?<![\w])'[^']*'(?!\w)/g;

/**
 * Matches a plain word, with punctuation around it. Addresses, paths, versions and numbers are left out: they are
 * private, and would match no other report.
 */
const PLAIN_WORD = /^[("'“‘`[]*([A-Za-z]+(?:['’](?:t|s|re|ve))?)[)"'”’`\].,;:!?]*$/;
const startsPhrase = (token: string): boolean => /^[([]/.test(token);
const endsPhrase = (token: string): boolean => /[:;!?)\]]$/.test(token);

/**
 * Splits a message into runs of plain words, which are the same in every user's report.
 * @param names of the user's members and hosts, which are left out
 */
function listPhrases(message: string, names: ReadonlySet<string>): string[][] {
  const phrases: string[][] = [[]];
  let previousToken = '';
  // "#" is no plain word, so it ends the phrase where a hidden or quoted value stood.
  for (const token of message.replaceAll(HIDDEN, '#').replace(QUOTED_VALUE, ' # ').split(/\s+/)) {
    const word = PLAIN_WORD.exec(token)?.[1];
    const isPrivate = word === undefined || names.has(word.toLowerCase()) || isSecretName(previousToken);
    previousToken = token;
    if (startsPhrase(token)) phrases.push([]);
    if (!isPrivate) phrases.at(-1)?.push(word);
    if (isPrivate || endsPhrase(token)) phrases.push([]);
  }
  return phrases.filter((phrase) => phrase.length > 0);
}

/** Builds a query from the longest phrase, in quotes, or else from loose words. Undefined if too few words remain. */
export function buildQuery(message: string, names: ReadonlySet<string> = new Set()): string | undefined {
  const phrases = listPhrases(message, names);
  const longest = phrases.toSorted((a, b) => b.length - a.length)[0] ?? [];
  const words = longest.length >= MIN_WORDS ? longest.slice(-MAX_WORDS) : phrases.flat().slice(-MAX_WORDS);
  if (words.length < MIN_WORDS) return undefined;
  const text = longest.length >= MIN_WORDS ? `"${words.join(' ')}"` : words.join(' ');
  return /\betcd/i.test(text) ? text : `${text} etcd`;
}

const SEVERITY: Readonly<Record<string, number>> = { fatal: 2, error: 1 };

/**
 * @param lines that no rule explains
 * @returns URLs, the one for the most severe message first
 */
export function listSearchLinks(
  lines: readonly LogLine[],
  { members, lines: allLines }: Pick<Evidence, 'members' | 'lines'>,
): string[] {
  const names = [...members.map(({ name }) => name), ...allLines.flatMap(({ host }) => host ?? [])];
  const privateNames = new Set(names.map((name) => name.toLowerCase()));
  // The user's prose occurs in no other report.
  const queries = lines
    .filter(({ isProse }) => isProse !== true)
    // Among equally severe lines, the last one has the reason.
    .toReversed()
    .toSorted((a, b) => (SEVERITY[b.level ?? ''] ?? 0) - (SEVERITY[a.level ?? ''] ?? 0))
    .slice(0, MAX_TRIED)
    .flatMap(({ message }) => buildQuery(message, privateNames) ?? []);
  return [...new Set(queries)]
    .slice(0, MAX_LINKS)
    .map((query) => `https://github.com/search?${new URLSearchParams({ type: 'issues', q: query })}`);
}
