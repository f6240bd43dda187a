/** The rows and bars of a feature that is timed at two sizes. */
import { factorRow, getRatio, limitRow, type Row, type Run, ratioRow, timeRow } from '../report.ts';

/** The free memory that the manual asks for. */
export const MAX_MB = 400;

export interface Timing {
  /** For example `30 MB`. */
  size: string;
  wizard: readonly (Run & { peakMb?: number })[];
  /** The plain tool, where there is one. */
  plain?: readonly Run[];
}

export function featureRows(feature: string, tool: string, usual: Timing, tenfold: Timing): Row[] {
  const peaks = [usual, tenfold].flatMap(({ wizard }) => wizard.flatMap(({ peakMb }) => peakMb ?? []));
  return [
    ...[usual, tenfold].flatMap(({ size, wizard, plain }) => [
      timeRow(`**${feature}**, ${size}`, wizard),
      ...(plain ? [ratioRow(`… against ${tool}`, wizard, plain, 2)] : []),
    ]),
    ratioRow(`… against ${usual.size}`, tenfold.wizard, usual.wizard, 12),
    ...(peaks.length > 0 ? [limitRow('… peak memory', Math.max(...peaks), MAX_MB, 'MB')] : []),
  ];
}

/** The ratio that these parts alone would have, one after another. */
export const floorRow = (what: string, parts: readonly (readonly Run[])[], plain: readonly Run[]): Row =>
  factorRow(
    `… floor, ${what}`,
    parts.reduce((total, runs) => total + getRatio(runs, plain), 0),
  );
