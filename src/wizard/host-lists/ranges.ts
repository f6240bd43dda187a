/** Expands a pattern that stands for several hosts: `node[01:03]`, `10.0.11.[1-3]`, `pi{1..3}.home`, `10.0.11.1-3`. */

import { MAX_COUNT } from '../../base/limits.ts';

const RANGE = /[[{](\d{1,9})(?:[:–-]|\.\.)(\d{1,9})[\]}]/;
/**
 * A range of addresses: `10.0.11.1-3`, `10.0.11.1-10.0.11.3`, or `10.0.11.1 to 10.0.11.3` in one of several languages.
 */
const ADDRESS_RANGE =
  /\b(\d{1,3}\.\d{1,3}\.\d{1,3}\.)(\d{1,3})(?:[–-]|\.\.| (?:[–-]|to|à|до|至|到) (?=\1))(?:\1)?(\d{1,3})(?![\w.])/;
/** Three or more addresses written as `10.0.11.1/2/3`. A single slash would be a CIDR prefix length. */
const SLASHED_ADDRESSES = /^(.*\d{1,3}\.\d{1,3}\.\d{1,3}\.)(\d{1,3}(?:\/\d{1,3}){2,})$/;
/** `pi1-3`: a single name, unless it is paired with as many addresses. */
const BARE_NAME_RANGE = /^([a-z][\w-]*?)(\d{1,9})(?:[–-]|\.\.)(\d{1,9})$/i;

/** @returns the pattern itself if it has no range that counts up */
export function expandRange(pattern: string): string[] {
  const [whole = '', from = '', to = ''] = RANGE.exec(pattern) ?? [];
  if (whole === '' || Number(to) < Number(from)) return [pattern];
  const at = pattern.indexOf(whole);
  const [before, after] = [pattern.slice(0, at), pattern.slice(at + whole.length)];
  // One more than the limit, so that the list is rejected as too long.
  const count = Math.min(Number(to) - Number(from) + 1, MAX_COUNT.hosts + 1);
  const ends = expandRange(after);
  return Array.from({ length: count }, (_, step) => String(Number(from) + step).padStart(from.length, '0'))
    .flatMap((number) => ends.map((end) => before + number + end))
    .slice(0, MAX_COUNT.hosts + 1);
}

/** Ranges of the same length count together: `pi[1-3]=10.0.11.[1-3]`. */
export function expandLine(line: string): string[] {
  const words = line.replace(ADDRESS_RANGE, '$1[$2-$3]').split(/(\s+|=)/);
  const expandedWords = words.map(expandWord);
  const count = Math.max(...expandedWords.map((each) => each.length));
  // A name such as `pi1-3` is expanded only if that gives as many values as the longest range.
  const parts = expandedWords.map((part, index) => {
    const named = expandRange((words[index] ?? '').replace(BARE_NAME_RANGE, '$1[$2-$3]'));
    return part.length === 1 && named.length === count ? named : part;
  });
  const hasUnequalRanges = parts.some(({ length }) => length > 1 && length < count);
  if (count === 1 || hasUnequalRanges) return [line];
  return Array.from({ length: count }, (_, step) => parts.map((each) => each[step] ?? each[0]).join(''));
}

function expandWord(word: string): string[] {
  const [, start = '', ends] = SLASHED_ADDRESSES.exec(word) ?? [];
  return ends === undefined ? expandRange(word) : ends.split('/').map((end) => start + end);
}
