/**
 * Fake servers run in the thread of the code under test, so on a busy machine a timeout would expire while its answer is being computed.
 * Here a timer also waits until the thread has been idle for half of its delay. A test that waits for a timeout on purpose is idle,
 * and takes no longer.
 */
import { performance } from 'node:perf_hooks';
import { clearTimeout, setTimeout } from 'node:timers';
import { promisify } from 'node:util';
import { MAX_STRETCH, SHORTEST_TIMEOUT_MS } from './limits.ts';

// Tests replace these.
const real = { setTimeout, clearTimeout, now: performance.now.bind(performance) };
const getIdleMs = () => performance.nodeTiming.idleTime;

/** By the timer that the caller holds. */
const extensions = new WeakMap<NodeJS.Timeout, NodeJS.Timeout>();

function setPatientTimeout(callback: (...args: unknown[]) => void, ms = 0, ...args: unknown[]): NodeJS.Timeout {
  if (ms < SHORTEST_TIMEOUT_MS) return real.setTimeout(callback, ms, ...args);
  const idleEnough = getIdleMs() + ms / 2;
  const latest = real.now() + ms * MAX_STRETCH;
  const timer = real.setTimeout(function check() {
    const leftMs = Math.min(idleEnough - getIdleMs(), latest - real.now());
    if (leftMs <= 0) return callback.apply(timer, args);
    const extension = real.setTimeout(check, leftMs);
    if (!timer.hasRef()) extension.unref();
    extensions.set(timer, extension);
  }, ms);
  return timer;
}

function clearPatientTimeout(timer: NodeJS.Timeout): void {
  real.clearTimeout(timer);
  real.clearTimeout(extensions.get(timer));
}

function createTimeoutSignal(ms: number): AbortSignal {
  const controller = new AbortController();
  const abort = () => controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
  setPatientTimeout(abort, ms).unref();
  return controller.signal;
}

export function installPatientTimers(): void {
  Object.assign(setPatientTimeout, { [promisify.custom]: promisify(real.setTimeout) });
  Object.assign(globalThis, { setTimeout: setPatientTimeout, clearTimeout: clearPatientTimeout });
  AbortSignal.timeout = createTimeoutSignal;
}
