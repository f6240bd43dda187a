/**
 * Measures what a failover costs clients. It writes keys continuously during a drill, like a client that knows all
 * endpoints and moves to the next one when a request fails.
 */

import { randomBytes } from 'node:crypto';
import { pause } from '../../base/parallel.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import type { Link } from '../../health/link.ts';
import { askFirst, type ClusterTarget, sampleLinks, withLinks } from '../../health/wait.ts';

/** Prefix of all keys written here; all are removed again. */
const DRILL_PREFIX = 'etcd-wizard/drill/';
/** If this program dies, etcd removes the keys after this time. It is long, because a member may take minutes to start. */
const LEASE_SECONDS = 15 * 60;
const INTERVAL_MS = 50;

export interface Writes {
  /** How many writes the cluster acknowledged. */
  count: number;
  /** The longest time between two acknowledged writes. */
  pauseMs: number;
  /** How many acknowledged keys were missing afterwards. */
  lost: number;
}

/**
 * Runs `work`, and writes keys until it ends.
 * @throws EndpointError if nothing can be written before the work begins; any error of `work`
 */
export const writeMeanwhile = (target: ClusterTarget, work: () => Promise<void>): Promise<Writes> =>
  withLinks(target, async (links) => {
    await sampleLinks(links);
    const prefix = `${DRILL_PREFIX}${randomBytes(12).toString('hex')}/`;
    const lease = await askFirst(links, ({ client }) => client.grantLease(LEASE_SECONDS));
    const done = new AbortController();
    try {
      await askFirst(links, ({ client }) => client.put(`${prefix}first`, '', lease));
      const writing = writeUntil(done.signal, links, (count) => [`${prefix}${count}`, lease]);
      // If the work fails too, its error is the one to report. This avoids an unhandled rejection.
      writing.catch(() => undefined);
      await work().finally(() => done.abort());
      const writes = await writing;
      const storedKeys = await askFirst(links, ({ client }) => client.count(prefix));
      // The key "first" is stored too, but is not among the counted writes.
      return { ...writes, lost: writes.count + 1 - storedKeys };
    } finally {
      await askFirst(links, async ({ client }) => {
        // This also deletes the keys that a killed drill has left.
        await client.deleteAll(DRILL_PREFIX);
        await client.revokeLease(lease);
      }).catch(() => undefined);
    }
  });

async function writeUntil(
  done: AbortSignal,
  links: readonly Link[],
  getKeyAndLease: (count: number) => [key: string, lease: string],
): Promise<Omit<Writes, 'lost'>> {
  let count = 0;
  let pauseMs = 0;
  let linkIndex = 0;
  let lastWriteAt = performance.now();
  while (!done.aborted) {
    const [key, lease] = getKeyAndLease(count);
    try {
      await links[linkIndex % links.length]?.client.put(key, '', lease);
      count += 1;
      const now = performance.now();
      pauseMs = Math.max(pauseMs, now - lastWriteAt);
      lastWriteAt = now;
    } catch (thrown) {
      if (!(thrown instanceof EndpointError)) throw thrown;
      linkIndex += 1;
    }
    await pause(INTERVAL_MS, done).catch(() => undefined);
  }
  return { count, pauseMs: Math.max(pauseMs, performance.now() - lastWriteAt) };
}
