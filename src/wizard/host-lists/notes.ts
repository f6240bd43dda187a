/** Notes on the parts of a list that are not hosts. They never quote the list, which may contain a password. */
import { formatSome } from '../../base/format.ts';
import { t } from '../../base/language.ts';

/** @returns undefined if there is nothing to say */
export function joinNotes(...notes: readonly (string | undefined)[]): string | undefined {
  const text = notes.filter((each) => each !== undefined).join(' ');
  return text === '' ? undefined : text;
}

/** @param lines from 1 */
export function describeOtherLines(lines: readonly number[]): string | undefined {
  if (lines.length === 0) return undefined;
  return lines.length === 1
    ? t`Skipped as unclear or not a host: line ${lines[0]}.`
    : t`Skipped as unclear or not a host: lines ${formatSome(lines.map(String), 5)}.`;
}
