/** Evaluates the round trips between members. */
import type { DialFact } from './input.ts';

/**
 * The longest round trip between two members. Of several test connections (dials) between the same two members the
 * fastest counts, because the slower ones show a busy host and not the network.
 * @returns undefined if nothing was measured
 */
export function findSlowestRoute(dials: readonly DialFact[]): { between: string[]; roundTripMs: number } | undefined {
  const routes = new Map<string, { between: string[]; roundTripMs: number }>();
  for (const { from, to, roundTripMs } of dials) {
    if (roundTripMs === undefined) continue;
    const between = [from, to].sort();
    const key = between.join('\0');
    routes.set(key, { between, roundTripMs: Math.min(roundTripMs, routes.get(key)?.roundTripMs ?? Infinity) });
  }
  return [...routes.values()].sort((a, b) => b.roundTripMs - a.roundTripMs)[0];
}
