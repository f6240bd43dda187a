/** Converts splices, which are offsets in a source, into the line edits that the user is shown and a repair applies. */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import type { Edit } from '../../edit.ts';
import type { Source, Splice, TextRange } from './source.ts';
import { getLineSpan, locate, slice } from './source.ts';

/** A splice that replaces a range. */
type InlineSplice = Extract<Splice, TextRange>;

/** The text around a value that stands alone on its line: indentation, the setting's name, and closing punctuation. */
const BEFORE_VALUE = /^ {0,40}(?:- )?(?:[\w.-]{1,60}(?:[:=] ?| {1,20}))?["']?$/;
const AFTER_VALUE = /^["']?[;\\ \r]{0,9}$/;

/** Splices become one edit if the text that the user is shown overlaps. */
function groupOverlapping(splices: InlineSplice[]): (TextRange & { splices: InlineSplice[] })[] {
  const groups: ReturnType<typeof groupOverlapping> = [];
  for (const splice of splices.toSorted((a, b) => a.start - b.start || a.end - b.end)) {
    const { start, end } = splice.shownRange ?? splice;
    const last = groups.at(-1);
    if (last === undefined || start >= last.end) groups.push({ start, end, splices: [splice] });
    else {
      last.end = Math.max(end, last.end);
      last.splices.push(splice);
    }
  }
  return groups;
}

function applySplices(source: Source, range: TextRange, splices: InlineSplice[]): string {
  let text = '';
  let at = range.start;
  for (const splice of splices) {
    text += source.text.slice(at, splice.start) + splice.text;
    at = splice.end;
  }
  return text + source.text.slice(at, range.end);
}

/** Bisects for the last offset from which the text up to `end` does not occur earlier in its line. */
function findUniqueStart({ text }: Source, lineStart: number, { start, end }: TextRange): number {
  let [low, high] = [lineStart, start];
  while (low < high) {
    const middle = Math.ceil((low + high) / 2);
    if (text.indexOf(text.slice(middle, end), lineStart) < middle) high = middle - 1;
    else low = middle;
  }
  return low;
}

/** @returns [] if a change spans lines, which an `Edit` cannot express */
export function toEdits(source: Source, splices: readonly Splice[]): Edit[] {
  const distinct = uniqBy(splices, (splice) => JSON.stringify(splice));
  const edits: Edit[] = [];
  for (const group of groupOverlapping(distinct.filter((splice) => 'start' in splice))) {
    const line = getLineSpan(source, group.start);
    if (group.end > line.end) return [];
    // An edit replaces the first occurrence of `old` in its line, so `old` is extended to the left until it is that one.
    group.start = findUniqueStart(source, line.start, group);
    const text = applySplices(source, group, group.splices);
    if (text === slice(source, group)) continue;
    const [before, after] = [source.text.slice(line.start, group.start), source.text.slice(group.end, line.end)];
    // The resulting line is shown only if it has nothing else, which might be a secret.
    const isAlone = BEFORE_VALUE.test(before) && AFTER_VALUE.test(after);
    const result = `${before}${text}${after}`.trimEnd();
    edits.push({ ...locate(source, group.start), old: slice(source, group), text, ...(isAlone && { result }) });
  }
  const addedLines = distinct
    .filter((splice) => 'belowLineAt' in splice)
    .flatMap(({ belowLineAt, text }) => text.split('\n').map((row) => ({ ...locate(source, belowLineAt), text: row })));
  return [...edits, ...addedLines].sort((a, b) => a.line - b.line);
}
