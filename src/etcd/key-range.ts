/** Converts a key prefix to the range that etcd's API expects. */

export interface KeyRange {
  key: Buffer;
  /** The end of the range, exclusive. */
  end: Buffer;
}

/** @param prefix '' for every key */
export function toKeyRange(prefix: string | Buffer): KeyRange {
  const bytes = Buffer.from(prefix);
  // The end is the prefix with its last byte increased by one. Trailing 0xff bytes cannot be increased, and are
  // dropped.
  const last = bytes.findLastIndex((byte) => byte < 0xff);
  // In a RangeRequest, a zero byte as `key` means "from the first key", and as `end` means "no upper limit".
  const end = last < 0 ? Buffer.alloc(1) : Buffer.from(bytes.subarray(0, last + 1));
  if (last >= 0) end[last] = (end[last] ?? 0) + 1;
  return { key: bytes.length === 0 ? Buffer.alloc(1) : bytes, end };
}
