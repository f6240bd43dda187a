/** Suggestions for misspelled names. Pure. */

/** The candidate with the fewest edits, if they are few for its length. Case, "-" and "_" do not count. */
export function findNearestName(name: string, candidates: readonly string[]): string | undefined {
  return candidates
    .map((candidate) => ({ candidate, far: countEdits(normalizeName(name), normalizeName(candidate)) }))
    .filter(({ candidate, far }) => far <= Math.max(1, Math.floor(candidate.length / 3)))
    .sort((a, b) => a.far - b.far)[0]?.candidate;
}

/** Removes separators and lowercases the name. */
export const normalizeName = (name: string): string => name.replace(/[-_\s]/g, '').toLowerCase();

/** Levenshtein distance. Only the first 64 characters of `one` count. */
export function countEdits(one: string, other: string): number {
  let row = Array.from({ length: other.length + 1 }, (_, index) => index);
  for (const [line, letter] of [...one.slice(0, 64)].entries()) {
    const next = [line + 1];
    for (const [index, each] of [...other].entries())
      next.push(
        Math.min((row[index] ?? 0) + (letter === each ? 0 : 1), (row[index + 1] ?? 0) + 1, (next[index] ?? 0) + 1),
      );
    row = next;
  }
  return row.at(-1) ?? 0;
}
