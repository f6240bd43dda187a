/** Work that the first Ctrl-C must not cut short, and work that would not notice it. */

import { setImmediate } from 'node:timers/promises';
import { runInNewContext } from 'node:vm';
import { createInterruptedError, getErrorCode } from './errors.ts';

const running = new Set<{ what: string }>();

/**
 * Guard: keeps the process alive after the first Ctrl-C until the result is disposed of.
 * @param what what the user then waits for, such as "the current steps on pi1"
 */
export function delayExit(what: string): Disposable {
  const entry = { what };
  running.add(entry);
  return { [Symbol.dispose]: () => void running.delete(entry) };
}

/** The work that began last, and so ends first. */
export const findExitDelay = (): string | undefined => [...running].at(-1)?.what;

let hasSeenCtrlC = false;

export function noteCtrlC(): void {
  hasSeenCtrlC = true;
}

export const isInterruptedByKey = (): boolean => hasSeenCtrlC;

/** A shorter text takes too little time to change the terminal's mode for it. */
const MIN_CHARACTERS = 10_000;

/**
 * Parses a text so that Ctrl-C can end that. A signal handler, or a screen's key handler, would only run afterward.
 * @throws WizardError `interrupted`
 */
export async function parseInterruptibly<T>(characters: number, parse: () => T): Promise<T> {
  if (characters < MIN_CHARACTERS || process.listenerCount('SIGINT') === 0) return parse();
  // Node sets the handlers aside meanwhile, and would drop a signal that it has not passed on yet. The second turn of
  // the event loop begins with a fresh poll.
  await setImmediate();
  await setImmediate();
  if (hasSeenCtrlC) throw createInterruptedError();
  // In raw mode, the terminal sends a key instead of the signal.
  const rawInput = process.stdin.isRaw ? process.stdin.setRawMode(false) : undefined;
  try {
    return runInNewContext('parse()', { parse }, { breakOnSigint: true, displayErrors: false });
  } catch (cause) {
    if (getErrorCode(cause) !== 'ERR_SCRIPT_EXECUTION_INTERRUPTED') throw cause;
    process.emit('SIGINT');
    throw createInterruptedError({ cause });
  } finally {
    rawInput?.setRawMode(true);
  }
}
