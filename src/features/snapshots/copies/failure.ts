/**
 * Evaluates whether the hosts make off-site copies of their snapshots, from the result files that copies.sh writes. Pure, and
 * with few imports, because the health pane loads it.
 */
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { GRACE } from '../../../etcd/host-timers.ts';
import { formatMoment } from '../../../etcd/snapshot-file.ts';
import { toSentence } from '../../../plan/timer-result.ts';
import { getSnapshotInterval, type SnapshotSettings } from '../../../profile/snapshots-schema.ts';

/** The result of a host's last attempt to copy. */
export interface CopyResult {
  /** `unready`: the setup has not succeeded yet. `absent`: the destination is a disk that this host does not have. */
  state: 'ok' | 'failed' | 'unready' | 'absent';
  /** Epoch milliseconds by the host's clock. */
  at: number;
  /** The script's message, as a sentence. */
  text: string;
  /** When the newest copy's snapshot was taken, as far as this host knows. Any host may have made that copy. */
  newest?: number;
}

/**
 * @param content of the result file: `copies: STATE TIME TEXT`, then `copied: TIME NAME` if a copy is known
 * @returns undefined if there is no result
 */
export function readCopyResult(content = ''): CopyResult | undefined {
  const [, state, seconds, text = ''] = /^copies: (ok|failed|unready|absent) (\d+) (.*?)[.: ]*$/m.exec(content) ?? [];
  if (state === undefined) return undefined;
  const [, newestSeconds] = /^copied: (\d+) /m.exec(content) ?? [];
  return {
    state: state as CopyResult['state'],
    at: Number(seconds) * 1000,
    text: toSentence(text),
    ...(newestSeconds !== undefined && { newest: Number(newestSeconds) * 1000 }),
  };
}

export const findNewestCopy = (results: Iterable<CopyResult>): number | undefined =>
  [...results].reduce<number | undefined>(
    (newest, each) => (each.newest === undefined ? newest : Math.max(newest ?? 0, each.newest)),
    undefined,
  );

/**
 * A copy from any one host is enough, so a host's failure counts only if the newest copy is late.
 * @param results by host
 * @param hostCount the number of hosts in the cluster. One without a result may have the destination disk.
 * @returns why there is no recent copy, in sentences; undefined if all is well
 */
export function findCopyFailure(
  results: ReadonlyMap<string, CopyResult>,
  settings: Pick<SnapshotSettings, 'every' | 'copies'>,
  now: number,
  hostCount: number,
): string | undefined {
  const to = settings.copies?.to ?? '';
  const allResults = [...results.values()];
  if (allResults.every(({ state }) => state === 'absent'))
    return allResults.length < hostCount ? undefined : t`No host has a separate disk mounted at ${to}.`;
  const newest = findNewestCopy(allResults);
  const intervalMs = getSnapshotInterval(settings) * 1000;
  // Only failures since the newest copy count.
  const failures = [...results].filter(
    ([, { state, at }]) => ['failed', 'unready'].includes(state) && at > (newest ?? 0),
  );
  const isLate = (limit: number) => newest === undefined || now > newest + limit + GRACE.copy * 1000;
  const [firstFailure] = failures;
  if (firstFailure !== undefined && isLate(intervalMs)) {
    const failedHosts = failures.map(([host]) => host);
    return t`${formatList(failedHosts)}: ${firstFailure[1].text}`;
  }
  // Without a reported failure, one missed interval is tolerated.
  return newest !== undefined && isLate(2 * intervalMs)
    ? t`The latest copy contains data from ${formatMoment(new Date(newest))}.`
    : undefined;
}
