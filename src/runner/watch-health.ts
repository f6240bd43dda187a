import { pause } from '../base/parallel.ts';
import type { ClusterHealth, HealthSource } from '../health/types.ts';

/** Samples a cluster's health until interrupted. @param intervalMs between two samples */
export async function watchHealth(
  source: HealthSource,
  intervalMs: number,
  signal: AbortSignal,
  report: (health: ClusterHealth) => void,
): Promise<void> {
  while (!signal.aborted) {
    report(await source.sample());
    await pause(intervalMs, signal).catch(() => undefined); // rejects only on an interruption, which ends the loop
  }
}
