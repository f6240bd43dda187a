/** Checks that a host can send alerts. Pure, and light: the health pane loads it. */
import { t } from '../../base/language.ts';
import { formatMoment } from '../../etcd/snapshot-file.ts';
import { readLastResult } from '../../plan/timer-result.ts';

/** Milliseconds. While all is well the result is written every hour, to spare SD cards. */
const GRACE_MS = 2 * 60 * 60 * 1000;

/** @param result content of the timer's result file @returns why it would not, a sentence */
export function findAlertFailure(result: string | undefined, now: number): string | undefined {
  const last = readLastResult(result);
  if (last === undefined) return t`Not set up yet; a replay will set it up.`;
  if (last.state !== 'ok') return last.text;
  return now > last.at + GRACE_MS ? t`Its timer has not run since ${formatMoment(new Date(last.at))}.` : undefined;
}
