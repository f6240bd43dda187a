/** Decides which clock is wrong. Shared by plan, doctor and wizard, so that they blame the same machine. Pure. */

/** etcd's prober warns from this drift on (rafthttp, monitorProbingStatus). */
const DRIFT_MS = 1000;
/** Certificates are backdated, so small skew is harmless. From 30 s on, leases and log times mislead. */
export const SKEW_STOP_MS = 30_000;

export interface ClockReading {
  /** Against this computer's clock, milliseconds. */
  skewMs: number;
  /** How far `skewMs` may be off, milliseconds. */
  errorMs: number;
  /** Whether a time server sets it; unknown for this computer. */
  synchronised?: boolean;
}

/** This computer's clock, against which the others are measured. */
export const CONTROLLER_CLOCK: ClockReading = { skewMs: 0, errorMs: 0 };

/**
 * Hosts without a time server agree on a wrong date if they boot from one image or lose power together, so they cannot
 * show that this computer is wrong. Close to its time they do count: only drift between members matters there.
 */
const isCredible = (clock: ClockReading): boolean =>
  clock.synchronised !== false || getClockError(clock, CONTROLLER_CLOCK, SKEW_STOP_MS) === 0;

/**
 * The reference clock: the median of the synchronized hosts, or of the credible hosts and this computer if none is synchronized.
 */
export function findTrueClock(hosts: readonly ClockReading[]): ClockReading {
  const synchronised = hosts.filter((each) => each.synchronised === true);
  const sorted = (synchronised.length > 0 ? synchronised : [CONTROLLER_CLOCK, ...hosts.filter(isCredible)]).toSorted(
    (a, b) => a.skewMs - b.skewMs,
  );
  const lower = sorted[Math.floor((sorted.length - 1) / 2)] ?? CONTROLLER_CLOCK;
  const upper = sorted[Math.floor(sorted.length / 2)] ?? CONTROLLER_CLOCK;
  // With only two clocks that disagree, this computer's wins.
  return Math.abs(upper.skewMs) < Math.abs(lower.skewMs) ? upper : lower;
}

/**
 * Milliseconds that a clock is ahead of the reference (negative: behind); 0 unless it is certainly off by more than the
 * tolerance.
 */
export function getClockError(clock: ClockReading, right: ClockReading, toleranceMs = DRIFT_MS): number {
  const off = clock.skewMs - right.skewMs;
  return Math.abs(off) <= clock.errorMs + right.errorMs + toleranceMs ? 0 : off;
}
