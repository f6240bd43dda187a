/**
 * Evaluates whether a host takes its scheduled snapshots, from its timer's result file. Pure, and with few imports, because the
 * health pane loads it.
 */
import { t } from '../../../base/language.ts';
import { GRACE } from '../../../etcd/host-timers.ts';
import { formatMoment } from '../../../etcd/snapshot-file.ts';
import { NOT_SET_UP, readLastResult } from '../../../plan/timer-result.ts';
import { getSnapshotInterval, type SnapshotSettings } from '../../../profile/snapshots-schema.ts';

/** The newest good snapshot on a host. */
export interface HostSnapshot {
  /** Epoch milliseconds. */
  at: number;
  bytes: number;
  path: string;
}

/** @param result content of the timer's result file */
export function readHostSnapshot(result = ''): HostSnapshot | undefined {
  const [, seconds, bytes, path] = /^saved (\d+) (\d+) (\/.+)$/m.exec(result) ?? [];
  return path === undefined ? undefined : { at: Number(seconds) * 1000, bytes: Number(bytes), path };
}

/** @returns a sentence that says why there is no recent snapshot; undefined if all is well, also before the first one is due */
export function findSnapshotFailure(
  result: string | undefined,
  settings: Pick<SnapshotSettings, 'every'>,
  now: number,
): string | undefined {
  const last = readLastResult(result);
  if (last === undefined) return NOT_SET_UP;
  if (last.state !== 'ok') return last.text;
  // Before the first snapshot, the age counts from the timer's last result.
  const { at } = readHostSnapshot(result) ?? last;
  // One missed snapshot is tolerated. The interval and the grace period are in seconds.
  const allowedAgeMs = (2 * getSnapshotInterval(settings) + GRACE.snapshot) * 1000;
  if (now > at + allowedAgeMs) return t`Its timer has not run since ${formatMoment(new Date(at))}.`;
  return undefined;
}
