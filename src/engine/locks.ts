/** Locks all hosts for the duration of a run. */

import { asWizardError } from '../base/errors.ts';
import { formatList } from '../base/format.ts';
import { delayExit } from '../base/interruption.ts';
import { t } from '../base/language.ts';
import { forEachHost } from '../base/parallel.ts';
import { type HeldLock, takeLock } from '../hosts/lock.ts';
import type { Transport } from '../hosts/transport.ts';
import type { RunId } from '../state/run-id.ts';
import type { ConvergeOptions } from './options.ts';

/** A lock that was not refreshed for this long is stale. */
const STALE_MS = 120_000;
const REFRESH_MS = 30_000;

/** Ids of this process's runs that are over. A host that could not be reached at the end still has their lock. */
const endedRuns = new Set<string>();

type LockOptions = Pick<ConvergeOptions, 'profile' | 'lockOwner' | 'runId' | 'emit' | 'signal' | 'embedded'> & {
  transports: ReadonlyMap<string, Transport>;
};

/**
 * Runs `work` while every connected host is locked. A lock can be lost: after a long sleep of this machine another run
 * may have begun. Then the signal of `work` aborts, and the hosts refuse commands on the transports that it was given.
 * @throws WizardError `locked` naming the holder, before `work` begins or when a lock is lost
 */
export async function withLocks<T>(
  options: LockOptions,
  work: (signal: AbortSignal, transports: ReadonlyMap<string, Transport>, locks: readonly HeldLock[]) => Promise<T>,
): Promise<T> {
  // An embedded cluster runs on this computer for a single run, so it needs no locks.
  if (options.embedded) return work(options.signal, options.transports, []);
  using _ = delayExit(t`the current steps on ${formatList([...options.transports.keys()])}`);
  const run = await options.runId?.();
  const locks = await takeLocks(options, run);
  const lockLost = new AbortController();
  const timer = setInterval(() => void refresh(locks, lockLost), REFRESH_MS);
  try {
    for (const { note } of locks) if (note) options.emit({ type: 'note', text: note });
    // Each lock has a guarded transport, whose commands the host refuses once the lock is lost.
    const guardedByHost = new Map(locks.map(({ host, transport }) => [host, transport]));
    const guardedTransports = new Map(
      [...options.transports].map(([name, each]) => [name, guardedByHost.get(each.host) ?? each]),
    );
    return await work(AbortSignal.any([options.signal, lockLost.signal]), guardedTransports, locks);
  } catch (thrown) {
    throw lockLost.signal.aborted ? lockLost.signal.reason : thrown;
  } finally {
    clearInterval(timer);
    await release(locks, run);
  }
}

/**
 * Locks one host before the others. Of two runs that begin at the same time, only one gets that lock, and then all the
 * others.
 */
async function takeLocks({ profile, transports, lockOwner: owner }: LockOptions, run?: RunId): Promise<HeldLock[]> {
  const hasEnded = (id: string) => endedRuns.has(id) || run?.hasEnded(id) === true;
  const request = { cluster: profile.name, owner, run: run?.id, hasEnded, staleAfterMs: STALE_MS };
  const locks: HeldLock[] = [];
  const take = async ([name, transport]: [string, Transport]) => {
    using _ = delayExit(t`the lock on ${name}`);
    locks.push(await takeLock(transport, request));
  };
  const sortedByName = [...transports].sort(([a], [b]) => (a < b ? -1 : 1));
  try {
    await forEachHost(sortedByName.slice(0, 1), take);
    await forEachHost(sortedByName.slice(1), take);
    return locks;
  } catch (thrown) {
    await release(locks, run);
    throw thrown;
  }
}

/** A lock that cannot be released, because its host is gone, becomes stale. */
async function release(locks: readonly HeldLock[], run?: RunId): Promise<void> {
  await Promise.allSettled(
    locks.map(async (lock) => {
      using _ = delayExit(t`the lock on ${lock.host}`);
      await lock.release();
    }),
  );
  if (run) endedRuns.add(run.id);
}

/** Only a lost lock ends the run. Other failures show in the next command on that connection, and the lock becomes stale. */
async function refresh(locks: readonly HeldLock[], lockLost: AbortController): Promise<void> {
  for (const result of await Promise.allSettled(locks.map((lock) => lock.refresh()))) {
    if (result.status === 'fulfilled') continue;
    const error = asWizardError(result.reason);
    if (error.code === 'locked') lockLost.abort(error);
  }
}
