/** Fits a plan's losses (what it takes away, such as data) into the fixed rows above its confirmation. */

import type { PreflightFinding } from '../../src/plan/finding.ts';
import { type Line, notice, paragraph } from '../lines.ts';

/** The list of steps scrolls, so it needs only this many rows. */
const MIN_STEP_ROWS = 3;

/**
 * As many losses as possible are shown; their reasons get only the rows that remain. If some losses do not fit, one row
 * stays free for the line that counts them.
 * @param losses the gravest first
 * @param cells the width in terminal columns
 * @param rows the height that the plan's steps and the losses share
 * @returns the lines of the first losses, as many as fit, and at least one
 */
export function fitLosses(losses: readonly PreflightFinding[], cells: number, rows: number): Line[][] {
  const fitted = losses.map(({ what }) => notice('warn', what, cells, 0));
  const countRows = () => fitted.flat().length + (fitted.length < losses.length ? 1 : 0);
  const room = rows - MIN_STEP_ROWS;
  while (fitted.length > 1 && countRows() > room) fitted.pop();
  // The confirmation must stay on the screen, however long the gravest loss is.
  if (countRows() > room) return fitted.map((lines) => lines.slice(0, Math.max(1, room - 1)));
  for (const [index, lines] of fitted.entries()) {
    const why = losses[index]?.why;
    const reason = why ? paragraph(why, cells, { indent: 2 }) : [];
    if (countRows() + reason.length <= room) lines.push(...reason);
  }
  return fitted;
}
