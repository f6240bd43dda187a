/** Renders tables. Columns are as wide as their content; less important ones are dropped in a narrow window. */
import { cut, dim, fitWidth, type Line, line, type Part, toText, width, withAria } from '../lines.ts';

export interface Column {
  title: string;
  /** Higher values are dropped first; 0 is never dropped. */
  drop: number;
  align?: 'start' | 'end';
  /** Minimum width, so that the table does not move when its content changes. */
  min?: number;
  max?: number;
}

export type Cell = Exclude<Part, undefined | false>;

export interface TableOptions {
  columns: readonly Column[];
  rows: readonly (readonly Cell[])[];
  cells: number;
  indent?: number;
  /** Replaces the indent of a row, such as by a pointer. */
  lead?(row: number): Part;
}

const GAP = 2;

/** The last column uses the remaining space. */
export function renderTable({ columns, rows, cells, indent = 3, lead }: TableOptions): Line[] {
  const kept = selectColumns(columns, rows, cells - indent);
  const row = (of: readonly Cell[], before: Part, heading = false): Line => {
    let result = fitWidth(line(before), indent);
    kept.forEach(({ index, width: wide, column }, place) => {
      const last = place === kept.length - 1;
      const cell = line(heading ? dim(column.title) : (of[index] ?? ''));
      result = line(
        result,
        last && column.align !== 'end'
          ? cut(cell, Math.max(1, cells - width(result)))
          : fitWidth(cell, wide, column.align === 'end' ? 'start' : 'end'),
        !last && ' '.repeat(GAP),
      );
    });
    // Screen readers need the column title with each cell.
    const label = kept
      .map(({ index, column }) => (heading ? column.title : `${column.title} ${toText(line(of[index] ?? ''))}`.trim()))
      .filter((each) => each !== '')
      .join(', ');
    return withAria(result, heading ? { role: 'table', label } : { ...result.aria, label });
  };
  const heading = columns.some(({ title }) => title !== '') ? [row([], '', true)] : [];
  return [...heading, ...rows.map((each, index) => row(each, lead?.(index)))];
}

function selectColumns(columns: readonly Column[], rows: readonly (readonly Cell[])[], cells: number) {
  const all = columns.map((column, index) => ({
    index,
    column,
    width: Math.min(
      column.max ?? Number.POSITIVE_INFINITY,
      Math.max(column.min ?? 0, width(column.title), ...rows.map((each) => width(line(each[index])))),
    ),
  }));
  // Drop empty columns.
  let kept = all.filter(
    ({ index, column }) =>
      column.drop === 0 || column.min !== undefined || rows.some((each) => width(line(each[index])) > 0),
  );
  // The table's last column may be cut, so it only needs a minimum width.
  const getNeededCells = () => {
    const widths = kept.map(({ index, column, width: cellWidth }) => {
      const isLast = index === columns.length - 1;
      return isLast ? Math.min(cellWidth, Math.max(column.min ?? 0, 12)) : cellWidth;
    });
    const gaps = Math.max(0, kept.length - 1) * GAP;
    return widths.reduce((sum, each) => sum + each, gaps);
  };
  while (getNeededCells() > cells && kept.length > 1) {
    const highestDrop = Math.max(...kept.map(({ column }) => column.drop));
    if (highestDrop === 0) break;
    kept = kept.filter(({ column }) => column.drop !== highestDrop);
  }
  return kept;
}
