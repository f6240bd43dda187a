/**
 * Heartbeat interval and election timeout: what etcd accepts, and what fits disks and network. By etcd's tuning guide the
 * heartbeat is about the longest round trip between members (0.5 to 1.5 times), the election timeout at least ten times that.
 * Its FAQ asks for a 99th percentile of fsync under 10 ms.
 */
import { t } from '../base/language.ts';

export interface Timing {
  heartbeatMs: number;
  electionMs: number;
}

/** etcd's defaults (embed.NewConfig). */
const DEFAULT_TIMING: Timing = { heartbeatMs: 100, electionMs: 1000 };
/** etcd's maxElectionMs. */
const MAX_ELECTION_MS = 50_000;
const FSYNC_LIMIT_MS = 10;

export interface Latencies {
  /** 99th percentile of fsync of the slowest disk, milliseconds. */
  fsyncMs?: number;
  /** The longest round trip between two members, milliseconds. */
  roundTripMs?: number;
}

/**
 * Estimates the delay of a heartbeat in milliseconds. A disk within the limit adds nothing, because etcd's defaults
 * allow for it. The cap keeps an election timeout of ten heartbeats valid.
 */
const estimateDelay = ({ fsyncMs = 0, roundTripMs = 0 }: Latencies, roundTrips: number): number =>
  Math.min(MAX_ELECTION_MS / 10, (fsyncMs > FSYNC_LIMIT_MS ? fsyncMs : 0) + roundTrips * roundTripMs);

/** Timing with which members do not mistake a delayed heartbeat for a lost leader. */
export function computeTiming(measured: Latencies): Timing {
  // 1.5 round trips, rounded up to a multiple of 50 ms.
  const heartbeatMs = Math.max(DEFAULT_TIMING.heartbeatMs, Math.ceil(estimateDelay(measured, 1.5) / 50) * 50);
  return { heartbeatMs, electionMs: heartbeatMs * 10 };
}

/**
 * Accepts less than {@link computeTiming} advises, so that a slightly longer measurement does not repeat the advice.
 */
function isTimingSufficient({ heartbeatMs, electionMs }: Timing, measured: Latencies): boolean {
  const minDelayMs = estimateDelay(measured, 1);
  return heartbeatMs >= minDelayMs && electionMs >= 10 * minDelayMs;
}

/**
 * Reads values of a profile's `etcd.extraArgs` or of a member's variables.
 * @returns undefined if one is no number, which etcd itself reports
 */
export function parseTiming(heartbeat: unknown, election: unknown): Timing | undefined {
  const [heartbeatMs, electionMs] = [
    heartbeat ?? DEFAULT_TIMING.heartbeatMs,
    election ?? DEFAULT_TIMING.electionMs,
  ].map(Number);
  return heartbeatMs !== undefined &&
    electionMs !== undefined &&
    Number.isInteger(heartbeatMs) &&
    Number.isInteger(electionMs)
    ? { heartbeatMs, electionMs }
    : undefined;
}

/** @returns why etcd would not start with this timing (its embed.Config.Validate), a sentence */
export function findTimingProblem({ heartbeatMs, electionMs }: Timing): string | undefined {
  if (heartbeatMs <= 0) return t`heartbeat-interval must be greater than 0.`;
  if (electionMs < 5 * heartbeatMs)
    return t`election-timeout (${electionMs} ms) must be at least five times heartbeat-interval (${heartbeatMs} ms).`;
  if (electionMs > MAX_ELECTION_MS)
    return t`election-timeout (${electionMs} ms) must be at most ${MAX_ELECTION_MS} ms.`;
  return undefined;
}

/** @returns the lines to add to the profile; empty if its present timing is enough */
export function adviseOnTiming(measured: Latencies, currentTiming: Timing | undefined): string[] {
  if (currentTiming && isTimingSufficient(currentTiming, measured)) return [];
  const advisedTiming = computeTiming(measured);
  return [
    t`Add this to the profile, with the same values for all members:`,
    'etcd:',
    '  extraArgs:',
    `    heartbeat-interval: ${advisedTiming.heartbeatMs}`,
    `    election-timeout: ${advisedTiming.electionMs}`,
  ];
}

/** @param fsyncMs 99th percentile by member, milliseconds */
export const listSlowDisks = (fsyncMs: ReadonlyMap<string, number>): [name: string, ms: number][] =>
  [...fsyncMs].filter(([, each]) => each > FSYNC_LIMIT_MS).sort(([, a], [, b]) => b - a);

/**
 * One message for all slow disks of a cluster.
 * @param fsyncMs 99th percentile by member, milliseconds
 * @returns empty if every disk is fast enough
 */
export function adviseOnDisks(
  fsyncMs: ReadonlyMap<string, number>,
  { roundTripMs, present: currentTiming }: { roundTripMs?: number; present?: Timing },
): string[] {
  const slow = listSlowDisks(fsyncMs);
  if (slow.length === 0) return [];
  const worst = slow[0]?.[1];
  const times = slow.map(([name, each]) => `${name} ${each.toFixed(0)} ms`).join(', ');
  const lines = adviseOnTiming({ fsyncMs: worst, roundTripMs }, currentTiming);
  return [
    t`Slow ${slow.length === 1 ? t`disk` : t`disks`}: syncing one write takes ${times} (99th percentile); etcd needs under ${FSYNC_LIMIT_MS} ms.`,
    t`Every etcd write waits for the disk. An SSD helps more than any setting.`,
    ...(lines.length > 0
      ? [t`To keep a slow write from being mistaken for a failed leader:`, ...lines]
      : [t`This cluster’s heartbeat is still adequate.`]),
  ];
}
