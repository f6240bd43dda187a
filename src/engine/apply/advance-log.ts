/**
 * Keeps the Raft log moving while a member starts. A member that has received the leader's Raft snapshot counts its
 * entries as applied only once another entry follows. Until then it refuses its own requests as "too many", and never
 * reports ready. An idle cluster would send none.
 */
import { pause } from '../../base/parallel.ts';
import { changeCluster } from '../../health/change.ts';
import type { ClusterTarget } from '../../health/wait.ts';

/** Most starts end sooner. */
const INTERVAL_MS = 5000;

export async function advanceLogDuring<T>(start: Promise<T>, getTarget: () => Promise<ClusterTarget>): Promise<T> {
  const ended = new AbortController();
  const { signal } = ended;
  const advance = async () => {
    for (;;) {
      await pause(INTERVAL_MS, signal);
      // Listing the alarms passes through the log, and changes nothing. The start reports any real failure.
      await changeCluster(await getTarget(), (client) => client.alarms(), { signal, retryMs: 0 }).catch(
        () => undefined,
      );
    }
  };
  // It ends with the error of the aborted pause.
  const advancing = advance().catch(() => undefined);
  try {
    return await start;
  } finally {
    ended.abort();
    await advancing;
  }
}
