/** Selects the visible part of a long text. */
import { t } from '../../src/base/language.ts';
import { dim, type Line, line } from '../lines.ts';

/**
 * If lines are hidden above or below, the first or last visible line is replaced by their count.
 * @param options.focus lines that must stay visible. If they do not all fit, the first one does.
 * @param options.offset index of the first visible line in the previous frame
 */
export function selectVisible(
  lines: readonly Line[],
  { height, focus, offset }: { height: number; focus?: { first: number; last: number }; offset: number },
): { lines: readonly Line[]; offset: number } {
  const maxOffset = Math.max(0, lines.length - height);
  // Scrolls just enough to show the focus with one line of margin on each side, because a count such as "↑ 3 more" may
  // replace the outermost line.
  const wantedOffset = focus ? Math.min(Math.max(offset, focus.last - height + 2), focus.first - 1) : offset;
  const first = Math.max(0, Math.min(wantedOffset, maxOffset));
  const visibleLines = lines.slice(first, first + height);
  if (height >= 3) {
    if (first > 0) visibleLines[0] = line('   ', dim(t`↑ ${first + 1} more`));
    if (first < maxOffset) visibleLines[height - 1] = line('   ', dim(t`↓ ${maxOffset - first + 1} more`));
  }
  return { lines: visibleLines, offset: first };
}
