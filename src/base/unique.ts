/** Keeps the first of equal values, in order. */
export const unique = <T>(values: readonly T[]): T[] => [...new Set(values)];

/** Keeps the first item of each key, in order. */
export function uniqueBy<T>(items: readonly T[], getKey: (item: T) => unknown): T[] {
  const keys = new Set<unknown>();
  return items.filter((item) => {
    const key = getKey(item);
    const isFirst = !keys.has(key);
    keys.add(key);
    return isFirst;
  });
}
