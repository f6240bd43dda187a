/** Time limits for hosts that leave out the time that the user takes to type a password. */

/** Keeps a limit that was nearly over from polling fast during a prompt. */
const MIN_POLL_MS = 100;

let openPrompts = 0;
let openedAt = 0;
let closedMs = 0;

/** Milliseconds during which a prompt was open, since the program started. */
export const getPromptMs = (): number => closedMs + (openPrompts > 0 ? performance.now() - openedAt : 0);

/** Stops the clock of every {@link createHostTimeout} until the user has answered. */
export async function pauseHostTimeouts<T>(ask: () => Promise<T>): Promise<T> {
  if (openPrompts === 0) openedAt = performance.now();
  openPrompts += 1;
  try {
    return await ask();
  } finally {
    closedMs = getPromptMs();
    openedAt = performance.now();
    openPrompts -= 1;
  }
}

/** Like `AbortSignal.timeout`, for work that may ask for a sudo password. */
export function createHostTimeout(limitMs: number): AbortSignal {
  const controller = new AbortController();
  const readClock = () => performance.now() - getPromptMs();
  const deadline = readClock() + limitMs;
  const check = () => {
    const leftMs = deadline - readClock();
    if (leftMs > 0) setTimeout(check, openPrompts > 0 ? Math.max(leftMs, MIN_POLL_MS) : leftMs).unref();
    else controller.abort(new DOMException('timeout', 'TimeoutError'));
  };
  setTimeout(check, limitMs).unref();
  return controller.signal;
}
