import { useEffect, useState } from 'react';

export interface Loaded<T> {
  value?: T;
  error?: unknown;
}

/**
 * Loads a value when the component appears, and again when `key` changes.
 * @returns neither value nor error while it is loading
 */
export function useLoaded<T>(load: () => Promise<T>, key = ''): Loaded<T> {
  const [lastLoad, setLastLoad] = useState<Loaded<T> & { key?: string }>({});
  // biome-ignore lint/correctness/useExhaustiveDependencies: the key stands for the function
  useEffect(() => {
    let isStale = false;
    load().then(
      (value) => isStale || setLastLoad({ key, value }),
      (error: unknown) => isStale || setLastLoad({ key, error }),
    );
    return () => {
      isStale = true;
    };
  }, [key]);
  return lastLoad.key === key ? lastLoad : {};
}
