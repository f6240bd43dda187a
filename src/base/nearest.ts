/** Suggestions for misspelled names. Pure. */

/** The candidate with the fewest edits: at most a third of its length, or one. Case, "-" and "_" do not count. */
export function findNearestName(name: string, candidates: readonly string[]): string | undefined {
  return candidates
    .map((candidate) => ({ candidate, edits: countEdits(normalizeName(name), normalizeName(candidate)) }))
    .filter(({ candidate, edits }) => edits <= Math.max(1, Math.floor(candidate.length / 3)))
    .sort((a, b) => a.edits - b.edits)[0]?.candidate;
}

/** Removes separators and lowercases the name. */
export const normalizeName = (name: string): string => name.replace(/[-_\s]/g, '').toLowerCase();

/** Levenshtein distance. Only the first 64 characters of `one` count. */
export function countEdits(one: string, other: string): number {
  let previousRow = Array.from({ length: other.length + 1 }, (_, index) => index);
  for (const [position, letter] of [...one.slice(0, 64)].entries()) {
    const currentRow = [position + 1];
    for (const [column, otherLetter] of [...other].entries()) {
      const substitution = (previousRow[column] ?? 0) + (letter === otherLetter ? 0 : 1);
      const deletion = (previousRow[column + 1] ?? 0) + 1;
      const insertion = (currentRow[column] ?? 0) + 1;
      currentRow.push(Math.min(substitution, deletion, insertion));
    }
    previousRow = currentRow;
  }
  return previousRow.at(-1) ?? 0;
}
