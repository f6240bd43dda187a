/**
 * Finds broken connections between members. Reads each member's metrics, and if they suggest a broken link, reads them
 * again a few heartbeats later to confirm it (./peer-links.ts).
 */

import { pause } from '../base/parallel.ts';
import {
  HEARTBEAT_WINDOW_MS,
  hasSuspectLink,
  listBrokenLinks,
  type PeerReport,
  parsePeerReport,
} from './peer-links.ts';
import type { BrokenLink, Sample } from './types.ts';

export interface MetricsSource {
  sample: Sample;
  readMetrics(): Promise<string>;
}

async function readReports(sources: readonly MetricsSource[]): Promise<PeerReport[]> {
  const reports = sources.map(async (each) => parsePeerReport(each.sample, await each.readMetrics().catch(() => '')));
  return (await Promise.all(reports)).filter((report) => report !== undefined);
}

/** Never rejects: a member without metrics is left out. */
export async function checkLinks(
  sources: readonly MetricsSource[],
  signal: AbortSignal,
): Promise<{ reports: PeerReport[]; brokenLinks: BrokenLink[] }> {
  const began = performance.now();
  const reports = sources.length < 2 ? [] : await readReports(sources);
  // During an election every link looks broken, so links are only evaluated while there is a quorum.
  const hasQuorum = sources.some(({ sample }) => sample.quorumRead);
  if (!hasQuorum || !hasSuspectLink(reports)) return { reports, brokenLinks: [] };
  const remainingMs = Math.max(0, began + HEARTBEAT_WINDOW_MS - performance.now());
  await pause(remainingMs, signal).catch(() => undefined);
  return { reports, brokenLinks: signal.aborted ? [] : listBrokenLinks(reports, await readReports(sources)) };
}
