/** Checks that the hosts copy their snapshots out of the cluster. Pure, and light: the health pane loads it. */
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { GRACE } from '../../../etcd/host-timers.ts';
import { formatMoment } from '../../../etcd/snapshot-file.ts';
import { getSnapshotInterval, type SnapshotSettings } from '../../../profile/snapshots-schema.ts';

/** What a host reported last. */
export interface CopyResult {
  state: 'ok' | 'failed' | 'unready' | 'absent';
  /** Epoch milliseconds by the host's clock. */
  at: number;
  text: string;
  /** Of the newest data that any host has copied, as this host knows. */
  newest?: number;
}

/** @param content of the result file @returns undefined if there is none */
export function readCopyResult(content = ''): CopyResult | undefined {
  const [, state, seconds, text = ''] = /^copies: (ok|failed|unready|absent) (\d+) (.*?)[.: ]*$/m.exec(content) ?? [];
  if (state === undefined) return undefined;
  const [, newest] = /^copied: (\d+) /m.exec(content) ?? [];
  return {
    state: state as CopyResult['state'],
    at: Number(seconds) * 1000,
    text: `${text}.`,
    ...(newest !== undefined && { newest: Number(newest) * 1000 }),
  };
}

export const findNewestCopy = (results: Iterable<CopyResult>): number | undefined =>
  [...results].reduce<number | undefined>(
    (newest, each) => (each.newest === undefined ? newest : Math.max(newest ?? 0, each.newest)),
    undefined,
  );

/**
 * One host copies for all.
 * @param results by host
 * @param hosts how many there are: one that does not answer may have the disk
 * @returns why there is no recent copy, in sentences; undefined if all is well
 */
export function findCopyFailure(
  results: ReadonlyMap<string, CopyResult>,
  settings: Pick<SnapshotSettings, 'every' | 'copies'>,
  now: number,
  hosts: number,
): string | undefined {
  const to = settings.copies?.to ?? '';
  const all = [...results.values()];
  if (all.length === 0) return t`Not set up yet; apply the settings (replay).`;
  if (all.every(({ state }) => state === 'absent'))
    return all.length < hosts ? undefined : t`No host has a separate disk mounted at ${to}.`;
  const newest = findNewestCopy(all);
  const interval = getSnapshotInterval(settings) * 1000;
  const failures = [...results].filter(
    ([, { state, at }]) => ['failed', 'unready'].includes(state) && at > (newest ?? 0),
  );
  const isLate = (limit: number) => newest === undefined || now > newest + limit + GRACE.copy * 1000;
  const [first] = failures;
  if (first !== undefined && isLate(interval)) {
    const hosts = failures.map(([host]) => host);
    return t`${formatList(hosts)}: ${first[1].text}`;
  }
  return newest !== undefined && isLate(2 * interval)
    ? t`The latest copy contains data from ${formatMoment(new Date(newest))}.`
    : undefined;
}
