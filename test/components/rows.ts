/** Rendered rows as text, for tests that need no screen. */

import { expect } from 'vitest';
import { type Rows, toTexts } from '../../components/lines.ts';
import { flatten } from '../../src/base/nested.ts';
import { displayWidth } from '../../src/terminal/width.ts';

/** Rendered rows as text, without the spaces at their ends. */
export const joinRows = (rows: Rows): string =>
  toTexts(rows)
    .map((each) => each.trimEnd())
    .join('\n');

/** What stands out of the rendered rows by its colour. */
export const listColours = (rows: Rows): string[] =>
  flatten(rows).flatMap(({ spans }) =>
    spans.flatMap(({ text, role }) =>
      role === undefined || role === 'dim' || text.trim() === '' ? [] : `${role.padEnd(7)}${text.trim()}`,
    ),
  );

/** Checks that no row is wider than the window. @returns all rows on one line */
export function expectWithin(rows: Rows, cells: number): string {
  expect(toTexts(rows).filter((text) => displayWidth(text.trimEnd()) > cells)).toEqual([]);
  return joinRows(rows).replace(/\s+/g, ' ');
}
