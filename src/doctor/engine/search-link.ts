/** Builds search links for messages that no rule explains, because other users' reports often have the fix. Nothing is opened. */
import { HIDDEN } from '../../base/secrets/hide.ts';
import { isSecretName } from '../../base/secrets/names.ts';
import type { Evidence, LogLine } from '../evidence.ts';

const MAX_WORDS = 10;
const MIN_WORDS = 3;
const MAX_LINKS = 2;
/** A long log may have thousands of lines that nothing explains. */
const MAX_TRIED = 50;

/** The query goes to a third party, so all quoted values are removed. */
const VALUE = /"[^"]*"|`[^`]*`|“[^”]*”|(?<![\w])'[^']*'(?!\w)/g;

/** Names, addresses, paths, versions and numbers are private, and would match no other report. */
const WORD = /^[("'“‘`[]*([A-Za-z]+(?:['’](?:t|s|re|ve))?)[)"'”’`\].,;:!?]*$/;
const isBegin = (token: string): boolean => /^[([]/.test(token);
const isEnd = (token: string): boolean => /[:;!?)\]]$/.test(token);

/** Words that stand together, and are the same wherever the message appears. */
function listPhrases(message: string, names: ReadonlySet<string>): string[][] {
  const phrases: string[][] = [[]];
  let before = '';
  for (const token of message.replaceAll(HIDDEN, '#').replace(VALUE, ' # ').split(/\s+/)) {
    const word = WORD.exec(token)?.[1];
    const isOwn = word === undefined || names.has(word.toLowerCase()) || isSecretName(before);
    before = token;
    if (isBegin(token)) phrases.push([]);
    if (!isOwn) phrases.at(-1)?.push(word);
    if (isOwn || isEnd(token)) phrases.push([]);
  }
  return phrases.filter((phrase) => phrase.length > 0);
}

/** Quotes each phrase. Undefined if too few words remain. */
export function buildQuery(message: string, names: ReadonlySet<string> = new Set()): string | undefined {
  const phrases = listPhrases(message, names);
  const longest = phrases.toSorted((a, b) => b.length - a.length)[0] ?? [];
  const words = longest.length >= MIN_WORDS ? longest.slice(-MAX_WORDS) : phrases.flat().slice(-MAX_WORDS);
  if (words.length < MIN_WORDS) return undefined;
  const text = longest.length >= MIN_WORDS ? `"${words.join(' ')}"` : words.join(' ');
  return /\betcd/i.test(text) ? text : `${text} etcd`;
}

const SEVERITY: Readonly<Record<string, number>> = { fatal: 2, error: 1 };

/** @param lines without an explanation @returns addresses, that of the most severe message first */
export function listSearchLinks(
  lines: readonly LogLine[],
  { members, lines: all }: Pick<Evidence, 'members' | 'lines'>,
): string[] {
  const names = [...members.map(({ name }) => name), ...all.flatMap(({ host }) => host ?? [])];
  const own = new Set(names.map((name) => name.toLowerCase()));
  // The user's prose occurs in no other report.
  const queries = lines
    .filter(({ isProse }) => isProse !== true)
    // Among equally severe lines, the last one has the reason.
    .toReversed()
    .toSorted((a, b) => (SEVERITY[b.level ?? ''] ?? 0) - (SEVERITY[a.level ?? ''] ?? 0))
    .slice(0, MAX_TRIED)
    .flatMap(({ message }) => buildQuery(message, own) ?? []);
  return [...new Set(queries)]
    .slice(0, MAX_LINKS)
    .map((query) => `https://github.com/search?${new URLSearchParams({ type: 'issues', q: query })}`);
}
