/** Reads the results of a host's alert timer. Pure, and light: the health pane loads it. */
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { formatMoment } from '../../etcd/snapshot-file.ts';
import { readLastResult } from '../../plan/timer-result.ts';

/** Milliseconds. While all is well the result is written every hour, to spare SD cards. */
const GRACE_MS = 2 * 60 * 60 * 1000;

/** @param result content of the timer's result file @returns why alerts would not be sent */
export function findAlertFailure(result: string | undefined, now: number): string | undefined {
  const last = readLastResult(result);
  if (last === undefined) return t`Not set up yet; apply the settings (replay).`;
  if (last.state !== 'ok') return last.text;
  return now > last.at + GRACE_MS ? t`Its timer has not run since ${formatMoment(new Date(last.at))}.` : undefined;
}

/** @param result includes the timer's list of disk problems @returns the worst one, in sentences */
export function findDiskFailure(result: string): string | undefined {
  const [, readOnly] = /^disk: read-only (\S{1,300})$/m.exec(result) ?? [];
  if (readOnly !== undefined)
    return t`The disk with ${cleanLine(readOnly)} is read-only and may be failing. Run the doctor.`;
  const [, full, used] = /^disk: full (\S{1,300}): (\d{1,3}%)$/m.exec(result) ?? [];
  if (full === undefined) return undefined;
  return t`The disk with ${cleanLine(full)} is ${used} full. Free up space on it.`;
}
