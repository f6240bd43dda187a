/** Several hosts in one pattern: `node[01:03]`, `10.0.11.[1-3]`, `pi{1..3}.home`, `10.0.11.1-3`. */
import { MAX_HOSTS } from '../hosts.ts';

const RANGE = /[[{](\d{1,9})(?:[:–-]|\.\.)(\d{1,9})[\]}]/;
/** The last number of an address, or both addresses in full. */
const ADDRESSES =
  /\b(\d{1,3}\.\d{1,3}\.\d{1,3}\.)(\d{1,3})(?:[–-]|\.\.| (?:[–-]|to|à|до|至|到) (?=\1))(?:\1)?(\d{1,3})(?![\w.])/;
/** `10.0.11.1/2/3`; with one number it is the size of a network. */
const ENDS = /^(.*\d{1,3}\.\d{1,3}\.\d{1,3}\.)(\d{1,3}(?:\/\d{1,3}){2,})$/;
/** `pi1-3`: a single name, unless it is paired with as many addresses. */
const BARE = /^([a-z][\w-]*?)(\d{1,9})(?:[–-]|\.\.)(\d{1,9})$/i;

/** @returns the pattern itself if it has no range that counts up */
export function expandRange(pattern: string): string[] {
  const [whole = '', from = '', to = ''] = RANGE.exec(pattern) ?? [];
  if (whole === '' || Number(to) < Number(from)) return [pattern];
  const at = pattern.indexOf(whole);
  const [before, after] = [pattern.slice(0, at), pattern.slice(at + whole.length)];
  // One more than the limit, so that the list is rejected as too long.
  const count = Math.min(Number(to) - Number(from) + 1, MAX_HOSTS + 1);
  const ends = expandRange(after);
  return Array.from({ length: count }, (_, step) => String(Number(from) + step).padStart(from.length, '0'))
    .flatMap((number) => ends.map((end) => before + number + end))
    .slice(0, MAX_HOSTS + 1);
}

/** Ranges of the same length count together: `pi[1-3]=10.0.11.[1-3]`. */
export function expandLine(line: string): string[] {
  const words = line.replace(ADDRESSES, '$1[$2-$3]').split(/(\s+|=)/);
  const known = words.map(expandWord);
  const count = Math.max(...known.map((each) => each.length));
  const parts = known.map((part, index) => {
    const named = expandRange((words[index] ?? '').replace(BARE, '$1[$2-$3]'));
    return part.length === 1 && named.length === count ? named : part;
  });
  if (count === 1 || parts.some(({ length }) => length > 1 && length < count)) return [line];
  return Array.from({ length: count }, (_, step) => parts.map((each) => each[step] ?? each[0]).join(''));
}

function expandWord(word: string): string[] {
  const [, start = '', ends] = ENDS.exec(word) ?? [];
  return ends === undefined ? expandRange(word) : ends.split('/').map((end) => start + end);
}
