/**
 * Decides which clock is wrong when the hosts and this computer disagree about the time. The plan, the doctor and the
 * wizard share this rule, so that they all blame the same machine. Pure.
 */

/** etcd's prober warns from this drift on (rafthttp, monitorProbingStatus). */
const DRIFT_MS = 1000;
/** Certificates are backdated, so small skew is harmless. From 30 s on, leases and log times mislead. */
export const SKEW_STOP_MS = 30_000;

export interface ClockReading {
  /** How far the clock is ahead of this computer's, in milliseconds. */
  skewMs: number;
  /** How far `skewMs` may be off, milliseconds. */
  errorMs: number;
  /** Whether a time server sets it; unknown for this computer. */
  synchronised?: boolean;
}

/** This computer's clock, against which the others are measured. */
export const CONTROLLER_CLOCK: ClockReading = { skewMs: 0, errorMs: 0 };

/**
 * Whether a host's clock may help to choose the reference. Hosts without a time server can share a wrong date, if they
 * boot from one image or lose power together. Such a host therefore counts only if it is close to this computer's time.
 */
const isCredible = (clock: ClockReading): boolean =>
  clock.synchronised !== false || getClockError(clock, CONTROLLER_CLOCK, SKEW_STOP_MS) === 0;

/**
 * The reference clock: the median of the synchronized hosts, or of the credible hosts and this computer if none is synchronized.
 */
export function findTrueClock(hosts: readonly ClockReading[]): ClockReading {
  const synchronizedHosts = hosts.filter((each) => each.synchronised === true);
  const candidates = synchronizedHosts.length > 0 ? synchronizedHosts : [CONTROLLER_CLOCK, ...hosts.filter(isCredible)];
  const sorted = candidates.toSorted((a, b) => a.skewMs - b.skewMs);
  const lower = sorted[Math.floor((sorted.length - 1) / 2)] ?? CONTROLLER_CLOCK;
  const upper = sorted[Math.floor(sorted.length / 2)] ?? CONTROLLER_CLOCK;
  // An even number of clocks has two medians. The one closer to this computer's time wins.
  return Math.abs(upper.skewMs) < Math.abs(lower.skewMs) ? upper : lower;
}

/**
 * Milliseconds that a clock is ahead of the reference (negative: behind); 0 unless it is certainly off by more than the
 * tolerance.
 */
export function getClockError(clock: ClockReading, reference: ClockReading, toleranceMs = DRIFT_MS): number {
  const differenceMs = clock.skewMs - reference.skewMs;
  return Math.abs(differenceMs) <= clock.errorMs + reference.errorMs + toleranceMs ? 0 : differenceMs;
}
