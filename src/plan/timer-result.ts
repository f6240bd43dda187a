/**
 * Reads the result file that a host's timer writes after each run. It has few imports, because the health pane loads
 * it.
 */
import { t } from '../base/language.ts';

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
  return state === undefined ? undefined : { state, at: Number(seconds) * 1000, text: `${text}.` };
}

/** Why a job fails on a host that has no result. */
export const NOT_SET_UP = t`Not set up yet; apply the settings (replay).`;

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
