/**
 * Reads the result file that a host's timer writes after each run. It has few imports, because the health pane loads
 * it.
 */
import { t } from '../base/language.ts';
import type { HostTimer } from '../etcd/host-timers.ts';
import { formatMoment } from '../etcd/snapshot-file.ts';

interface Result {
  /** Such as "failed", or "unready" until the timer's first run has succeeded. */
  state: string;
  /** Epoch milliseconds by the host's clock. */
  at: number;
  text: string;
}

/**
 * @param content one line: a state, epoch seconds and a message. The backup job's `saved` line is no result.
 * @returns undefined if there is no such line, as after an interrupted setup of the timer
 */
export function readLastResult(content = ''): Result | undefined {
  const [, state, seconds, text = ''] = /^(?!saved )(\w+) (\d+) (.*?)[.: ]*$/m.exec(content) ?? [];
  return state === undefined ? undefined : { state, at: Number(seconds) * 1000, text: toSentence(text) };
}

/** A period after a command would become part of its last argument. */
export const toSentence = (text: string): string => (/(?:: sudo|as root:) /.test(text) ? text : `${text}.`);

/**
 * A job's setup creates its result file, so a host that has the file has the job, even if a power cut has emptied it.
 * @param content from `readTimerResult`
 * @returns when the file was written, in epoch milliseconds; undefined if there is none
 */
export function readFileTime(content: string, path: string): number | undefined {
  const [, seconds] = [...content.matchAll(/^file: (\d+) (.+)$/gm)].find((match) => match[2] === path) ?? [];
  return seconds === undefined ? undefined : Number(seconds) * 1000;
}

export interface JobFailure {
  /** `missing`: the host does not have the job. `failing`: its last run failed, or its timer has stopped. */
  code: 'missing' | 'failing';
  why: string;
}

/**
 * @param content from `readTimerResult`
 * @param workedAt when the job last did its work. Default: the time of its result
 * @returns undefined if no failure was observed, as with a recent file that has no result
 */
export function findJobFailure(
  content = '',
  {
    timer,
    now,
    maxAgeMs,
    workedAt,
  }: { timer: HostTimer; now: number; maxAgeMs: number; workedAt?: number | undefined },
): JobFailure | undefined {
  const last = readLastResult(content);
  const reportedAt = last?.at ?? readFileTime(content, timer.result);
  if (reportedAt === undefined) return { code: 'missing', why: t`Not set up yet; apply the settings (replay).` };
  if (last !== undefined && last.state !== 'ok') return { code: 'failing', why: last.text };
  const at = workedAt ?? reportedAt;
  if (now <= at + maxAgeMs) return undefined;
  return { code: 'failing', why: t`Its timer has not run since ${formatMoment(new Date(at))}.` };
}

/** Whether the timer's first run has succeeded. Otherwise the next plan sets the timer up again. */
export const isSetUp = (last: ReturnType<typeof readLastResult>): boolean =>
  last !== undefined && last.state !== 'unready';

/**
 * @param stale the timer's files that differ on the host
 * @returns why a working timer is set up again; undefined unless only its scripts differ
 */
export const explainUpdate = (stale: readonly { path: string }[], last: Result | undefined): string | undefined =>
  isSetUp(last) && stale.length > 0 && stale.every(({ path }) => path.endsWith('.sh'))
    ? t`The script on the host is from another version of etcd-wizard or was edited.`
    : undefined;
