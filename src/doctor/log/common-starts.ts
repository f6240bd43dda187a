/** Finds the lines with which other lines start, without comparing all pairs. */
import { uniq } from 'es-toolkit/array/uniq';

/** For each text, the longest other one with which it starts. */
export function mapPrefixes(texts: readonly string[]): Map<string, string | undefined> {
  const prefixes = new Map<string, string | undefined>();
  // In this order, a prefix of a text is the previous text or one of its prefixes.
  let previous: string | undefined;
  for (const text of uniq(texts).sort()) {
    while (previous !== undefined && !text.startsWith(previous)) previous = prefixes.get(previous);
    prefixes.set(text, previous);
    previous = text;
  }
  return prefixes;
}
