/** Timeouts for work on hosts that do not count the time which the user spends at a password prompt. */

/** While a prompt is open, a timeout is checked at most this often, even if little of it is left. */
const MIN_POLL_MS = 100;

let openPrompts = 0;
let countingSince = 0;
let earlierPromptsMs = 0;

/** Milliseconds during which a prompt was open, since the program started. */
export const getPromptMs = (): number => earlierPromptsMs + (openPrompts > 0 ? performance.now() - countingSince : 0);

/** Stops the clock of every {@link createHostTimeout} until the user has answered. */
export async function pauseHostTimeouts<T>(ask: () => Promise<T>): Promise<T> {
  if (openPrompts === 0) countingSince = performance.now();
  openPrompts += 1;
  try {
    return await ask();
  } finally {
    earlierPromptsMs = getPromptMs();
    countingSince = performance.now();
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
