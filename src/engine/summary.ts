import type { PreflightFinding } from '../plan/finding.ts';
import { isCommand } from '../terminal/plain-lines.ts';

/** Repeats warnings in a run's result, with their commands indented. */
export const toSummary = (warnings: readonly PreflightFinding[]): string[] =>
  warnings.flatMap(({ what, why, remedy }) => [
    '',
    `▲ ${what} ${why}`,
    ...remedy.map((line) => (isCommand(line) ? `  ${line}` : line)),
  ]);
