/** A client that writes all the time, as a program does that knows all members: if one does not answer, through the next one. */

import { randomBytes } from 'node:crypto';
import { pause } from '../../base/parallel.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import type { Link } from '../../health/link.ts';
import { askFirst, type ClusterTarget, sampleLinks, withLinks } from '../../health/wait.ts';

/** Prefix of all keys written here; all are removed again. */
const DRILL_PREFIX = 'etcd-wizard/drill/';
/** etcd removes the keys itself after this time if the program dies. Seconds: a member may take minutes to start. */
const LEASE_SECONDS = 15 * 60;
const INTERVAL_MS = 50;

export interface Writes {
  /** Acknowledged ones. */
  count: number;
  /** Longest time between two of them, milliseconds. */
  pauseMs: number;
  /** Acknowledged, but gone afterwards. */
  lost: number;
}

/** @throws EndpointError if nothing can be written, before the work begins; the errors of the work */
export const writeMeanwhile = (target: ClusterTarget, work: () => Promise<void>): Promise<Writes> =>
  withLinks(target, async (links) => {
    await sampleLinks(links);
    const prefix = `${DRILL_PREFIX}${randomBytes(12).toString('hex')}/`;
    const lease = await askFirst(links, ({ client }) => client.grantLease(LEASE_SECONDS));
    const done = new AbortController();
    try {
      await askFirst(links, ({ client }) => client.put(`${prefix}first`, '', lease));
      const writing = writeUntil(done.signal, links, (count) => [`${prefix}${count}`, lease]);
      // The error of the work counts.
      writing.catch(() => undefined);
      await work().finally(() => done.abort());
      const writes = await writing;
      return { ...writes, lost: writes.count + 1 - (await askFirst(links, ({ client }) => client.count(prefix))) };
    } finally {
      await askFirst(links, async ({ client }) => {
        // Those of a killed run, too.
        await client.deleteAll(DRILL_PREFIX);
        await client.revokeLease(lease);
      }).catch(() => undefined);
    }
  });

async function writeUntil(
  done: AbortSignal,
  links: readonly Link[],
  next: (count: number) => [key: string, lease: string],
): Promise<Omit<Writes, 'lost'>> {
  let [count, pauseMs, at, last] = [0, 0, 0, performance.now()];
  while (!done.aborted) {
    const [key, lease] = next(count);
    try {
      await links[at % links.length]?.client.put(key, '', lease);
      count += 1;
      const now = performance.now();
      pauseMs = Math.max(pauseMs, now - last);
      last = now;
    } catch (thrown) {
      if (!(thrown instanceof EndpointError)) throw thrown;
      at += 1;
    }
    await pause(INTERVAL_MS, done).catch(() => undefined);
  }
  return { count, pauseMs: Math.max(pauseMs, performance.now() - last) };
}
