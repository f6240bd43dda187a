/** Renders titled boxes, one above the other or side by side. */
import { flatten } from '../../src/base/nested.ts';
import { BLANK, bold, cut, dim, fitWidth, highlightSelected, type Line, line, type Rows, width } from '../lines.ts';

export interface Panel {
  title: string;
  /** Shown at the right end of the top border, such as the key that opens the panel's page. */
  note?: Line | undefined;
  body: Rows;
}

/** Rows of the top and bottom border. */
export const BORDER_ROWS = 2;

const LEFT = dim('│ ');
const RIGHT = dim(' │');

/** Width of the text in a panel that is `cells` columns wide: each side has a border and a space. */
export const getInnerCells = (cells: number): number => cells - 4;

/** @param rows height including the border; lines that do not fit are dropped. Default: as tall as the body */
export function renderPanel({ title, note, body }: Panel, cells: number, rows?: number): Line[] {
  const inner = getInnerCells(cells);
  const lines = flatten(body);
  const heading = cut(line(bold(title)), inner);
  // The note needs a space on each side, and at least two cells of the border before it.
  const noteFits = note !== undefined && width(heading) + width(note) + 4 <= inner;
  const end = line(noteFits && line(' ', note, ' '));
  const rule = '─'.repeat(inner - width(heading) - width(end));
  return [
    line(dim('╭ '), heading, dim(` ${rule}`), end, dim('╮')),
    ...Array.from({ length: rows === undefined ? lines.length : rows - BORDER_ROWS }, (_, row) =>
      line(LEFT, fitWidth(highlightSelected(lines[row] ?? BLANK, inner), inner), RIGHT),
    ),
    line(dim(`╰${'─'.repeat(cells - 2)}╯`)),
  ];
}

/** Fills the rows with the panels, which share any spare rows. Panels that do not fit are dropped from the end. */
export function stackPanels(panels: readonly Panel[], cells: number, rows: number): Line[] {
  const heights = panels.map(({ body }) => flatten(body).length + BORDER_ROWS);
  const spare = rows - heights.reduce((sum, each) => sum + each, 0);
  if (spare < 0 && panels.length > 1) return stackPanels(panels.slice(0, -1), cells, rows);
  // Adding the index before the division gives the remainder of the spare rows to the last panels, one row each.
  return panels.flatMap((panel, index) =>
    renderPanel(panel, cells, (heights[index] ?? 0) + Math.floor((spare + index) / panels.length)),
  );
}

/** Puts two columns of the same height side by side. */
export const joinColumns = (left: readonly Line[], right: readonly Line[]): Line[] =>
  left.map((each, row) => line(each, right[row]));
