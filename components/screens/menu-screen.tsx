/** A screen with a list of entries, each with a title, a detail and an optional key. */

import type { ReactNode } from 'react';
import { t } from '../../src/base/language.ts';
import { useWindowSize } from '../../src/terminal/ink.ts';
import { KEYS } from '../common-keys.ts';
import { Frame } from '../frame.tsx';
import { useBindings } from '../keys.tsx';
import { accent, bold, dim, fitWidth, type Line, line, type Rows, renderPointer, width } from '../lines.ts';
import { useSelect } from '../widgets/select.ts';

export interface MenuEntry {
  title: string;
  detail?: string;
  /** Runs the entry without selecting it. */
  key?: string;
  run(): void;
}

export interface MenuScreenProps {
  title: Line;
  head?: Rows;
  entries: readonly MenuEntry[];
  initial?: number;
  tail?: Rows;
  message?: string;
  /** Explains the screen in the help. */
  about: string;
  /** Footer hint of Enter. */
  verb?: string;
  onSelect?(index: number): void;
  onBack(): void;
}

export function MenuScreen(props: MenuScreenProps): ReactNode {
  const { entries, initial, verb = t`open`, onSelect, onBack, ...frame } = props;
  const { columns } = useWindowSize();
  const [index] = useSelect({ count: entries.length, initial, verb, onChoose: (at) => entries[at]?.run() });
  onSelect?.(index);
  useBindings([
    entries.map(
      ({ key, title, detail, run }) => key !== undefined && { keys: [key], help: `${title}: ${detail}`, run },
    ),
    { keys: [KEYS.back, 'q', 'left'], hint: t`back`, run: onBack },
  ]);
  return <Frame {...frame} body={renderEntries(entries, index, columns)} />;
}

/** As many of a detail's clauses as fit; the first one is cut if it is too long itself. */
function fitClauses(detail: string, cells: number): string {
  if (width(detail) <= cells) return detail;
  const prefixes = [...detail.matchAll(/\s?[,;:，；：、]/g)].map(({ index }) => detail.slice(0, index));
  return prefixes.findLast((each) => width(each) <= cells) ?? detail;
}

export function renderEntries(
  entries: readonly Pick<MenuEntry, 'title' | 'detail' | 'key'>[],
  chosen: number,
  columns: number,
): Line[] {
  const titleCells = Math.max(...entries.map(({ title }) => width(title))) + 3;
  const hasKeys = entries.some(({ key }) => key !== undefined);
  // The pointer takes 3 cells, and so does the column of keys.
  const detailCells = columns - titleCells - (hasKeys ? 6 : 3);
  return entries.map(({ title, key = '', detail = '' }, row) =>
    line(
      ' ',
      renderPointer(row === chosen),
      fitWidth(row === chosen ? bold(title) : title, titleCells),
      hasKeys && fitWidth(accent(key), 3),
      dim(fitClauses(detail, detailCells)),
    ),
  );
}
