/**
 * Interprets the result file that a host's alert timer writes. It has few imports, because the health pane loads it.
 */
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { NOTIFY } from '../../etcd/host-timers.ts';
import { findJobFailure, type JobFailure } from '../../plan/timer-result.ts';

/** After this long without a new result, the timer counts as stopped. To spare SD cards, it writes only hourly. */
const MAX_RESULT_AGE_MS = 2 * 60 * 60 * 1000;

/**
 * @param result the content of the timer's result file
 * @returns why alerts would not be sent; undefined if they work
 */
export const findAlertFailure = (result: string | undefined, now: number): JobFailure | undefined =>
  findJobFailure(result, { timer: NOTIFY, now, maxAgeMs: MAX_RESULT_AGE_MS });

/**
 * @param result the timer's result, followed by lines such as "disk: read-only PATH" and "disk: full PATH: 95%"
 * @returns a message about the worst disk problem; undefined if there is none
 */
export function findDiskFailure(result: string): string | undefined {
  const [, readOnlyPath] = /^disk: read-only (\S{1,300})$/m.exec(result) ?? [];
  if (readOnlyPath !== undefined)
    return t`The disk with ${cleanLine(readOnlyPath)} is read-only and may be failing. Run the doctor.`;
  const [, fullPath, usedPercent] = /^disk: full (\S{1,300}): (\d{1,3}%)$/m.exec(result) ?? [];
  if (fullPath === undefined) return undefined;
  return t`The disk with ${cleanLine(fullPath)} is ${usedPercent} full. Free up space on it.`;
}
