/**
 * Evaluates whether a host takes its scheduled snapshots, from its timer's result file. Pure, and with few imports, because the
 * health pane loads it.
 */
import { GRACE, SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { findJobFailure, type JobFailure } from '../../../plan/timer-result.ts';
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

/** @returns why there is no recent snapshot; undefined if no failure was observed, also before the first one is due */
export function findSnapshotFailure(
  result: string | undefined,
  settings: Pick<SnapshotSettings, 'every'>,
  now: number,
): JobFailure | undefined {
  // One missed snapshot is tolerated. The interval and the grace period are in seconds.
  const maxAgeMs = (2 * getSnapshotInterval(settings) + GRACE.snapshot) * 1000;
  return findJobFailure(result, { timer: SNAPSHOTS, now, maxAgeMs, workedAt: readHostSnapshot(result)?.at });
}
