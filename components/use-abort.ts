import { useEffect } from 'react';

/** Calls `onAbort` when the signal is aborted, or at once if it already is. */
export function useAbort(signal: AbortSignal, onAbort: () => void): void {
  // biome-ignore lint/correctness/useExhaustiveDependencies: only the signal may change
  useEffect(() => {
    if (signal.aborted) onAbort();
    signal.addEventListener('abort', onAbort);
    return () => signal.removeEventListener('abort', onAbort);
  }, [signal]);
}
