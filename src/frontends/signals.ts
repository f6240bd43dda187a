/** What Ctrl-C, SIGTERM and SIGHUP do to the process, whichever command runs. */

import { existsSync } from 'node:fs';
import { createInterruptedError, EXIT } from '../base/errors.ts';
import { findExitDelay, isInterruptedByKey, noteCtrlC } from '../base/interruption.ts';
import { t } from '../base/language.ts';
import { isWindows } from '../base/system.ts';

/** How long a command may go on waiting after Ctrl-C. Time in which it computes, as on a slow computer, does not count. */
const PATIENCE_MS = 400;
const POLL_INTERVAL_MS = 50;
/** Most delays are over sooner, and need no explanation. */
const NOTICE_MS = 200;
const SHELL = '/bin/sh';

/**
 * The first signal asks the command to stop, and the second exits at once. SIGHUP never counts as the second: both the
 * kernel and the shell send it when a terminal closes.
 * @returns a promise that rejects if the command still waits for something after Ctrl-C, and has nothing to finish
 */
export function handleSignals(
  interruption: AbortController,
  { print, exit }: { print(line: string): void; exit(code: number): void },
): Promise<never> {
  const { promise: abandoned, reject } = Promise.withResolvers<never>();
  // Ctrl-C may come before the command has begun.
  abandoned.catch(() => {});
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
    process.on(name, () => {
      if (name === 'SIGINT') noteCtrlC();
      if (interruption.signal.aborted && name !== 'SIGHUP') exit(EXIT.interrupted);
      // Before the abort, which may end the delay.
      if (name === 'SIGINT') limitWait(() => reject(createInterruptedError()), print);
      interruption.abort();
    });
  return abandoned;
}

/** Abandons the command once it has waited too long, unless it has work to finish. */
function limitWait(abandon: () => void, print: (line: string) => void): void {
  const deadline = performance.nodeTiming.idleTime + PATIENCE_MS;
  const explain = (delay: string) => {
    // In raw mode a screen is open, which says this itself.
    if (process.stderr.isTTY && !process.stdin.isRaw)
      print(t`Stopping: waiting for ${delay}. Press Ctrl-C again to quit now.`);
  };
  const check = () => {
    const delay = findExitDelay();
    if (delay !== undefined) setTimeout(explain, NOTICE_MS, delay);
    else if (performance.nodeTiming.idleTime < deadline) setTimeout(check, POLL_INTERVAL_MS);
    else abandon();
  };
  check();
}

/**
 * The last step of an exit. Node would go on to wait for its worker threads, whose work it cannot cancel: a DNS query, a
 * pipe without a writer, scrypt, new RSA keys. Replacing the process ends them, and keeps the exit code.
 */
export function leaveThreads(code: number): void {
  // No handler can run any more, so a Ctrl-C during that wait has to end the process by itself.
  process.removeAllListeners('SIGINT');
  if (!isInterruptedByKey() || isWindows() || !existsSync(SHELL)) return;
  if (process.stdin.isRaw) process.stdin.setRawMode(false);
  process.execve?.(SHELL, ['sh', '-c', `exit ${code}`], {});
}
