/** Turns one styled line into another with few bytes, so that a changing number does not resend its whole row. */
import { displayWidth } from './width.ts';

const CSI = '\x1b[';
/** The codes that switch off bold or dim, inverse, and a color. */
const END_CODES = [22, 27, 39];

interface Cell {
  text: string;
  /** Parameters of the sequence that sets its style, such as "1;36". */
  style: string;
}

/** The cursor skips only runs of at least this many unchanged cells. A shorter run takes fewer bytes to write again. */
const MIN_SKIP = 5;

/**
 * @returns the output that turns `before` into `line`, if the cursor is at the start of the line and no style is set
 */
export function replaceLine(before: string | undefined, line: string): string {
  if (before === undefined) return line;
  const [oldCells, cells] = [splitCells(before), splitCells(line)];
  // Erasing after a full line would delete its last character. A line that became shorter cannot be full.
  const erase = measureLine(line) < measureLine(before) ? `${CSI}K` : '';
  if (oldCells === undefined || cells === undefined) return line + erase;
  let out = '';
  let style = '';
  let cursor = 0;
  // Gets the cursor to the column `changed`, by a jump or by rewriting the cells before it, and writes on up to `end`.
  const writeUpTo = (changed: number, end: number) => {
    if (changed - cursor >= MIN_SKIP) {
      out += `${CSI}${changed - cursor}C`;
      cursor = changed;
    }
    for (const cell of cells.slice(cursor, end)) {
      if (cell.style !== style) out += `${CSI}${cell.style === '' ? '0' : `0;${cell.style}`}m`;
      style = cell.style;
      out += cell.text;
    }
    cursor = end;
  };
  for (const [column, { text, style: wanted }] of cells.entries())
    if (oldCells[column]?.text !== text || oldCells[column].style !== wanted) writeUpTo(column, column + 1);
  if (erase !== '') writeUpTo(cells.length, cells.length);
  return `${out}${style === '' ? '' : `${CSI}0m`}${erase}`;
}

export const measureLine = (line: string): number => displayWidth(line.replace(/\x1b\[[0-9;]*m/g, ''));

/** The code that ends a style, for the styles of this program: bold, dim, inverse and the standard colors. */
function getEndCode(code: number): number | undefined {
  if (code === 1 || code === 2) return 22;
  if (code === 7) return 27;
  return code >= 30 && code <= 37 ? 39 : undefined;
}

/** @returns undefined for other styles, and for wide or combining characters, which terminals measure differently */
function splitCells(line: string): Cell[] | undefined {
  const cells: Cell[] = [];
  let codes: number[] = [];
  for (const [, parameters, text] of line.matchAll(/\x1b\[([0-9;]*)m|([^\x1b]+)/g)) {
    const code = Number(parameters);
    if (text !== undefined) {
      const hasIrregularWidth =
        /\p{M}/u.test(text) || displayWidth(text) !== text.length || /[\ud800-\udfff]/.test(text);
      if (hasIrregularWidth) return undefined;
      const style = codes.join(';');
      for (const character of text) cells.push({ text: character, style });
    } else if (getEndCode(code) !== undefined) codes.push(code);
    else if (END_CODES.includes(code)) codes = codes.filter((each) => getEndCode(each) !== code);
    else return undefined;
  }
  return cells;
}
