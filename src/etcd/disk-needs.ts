/** What a running etcd needs to find free on its disk. */

/** etcd preallocates log segments of 64 MB (wal.SegmentSizeBytes). */
export const SEGMENT_BYTES = 64_000_000;
/** A start alone creates several files: .touch, the next log segment, snapshots. */
export const MIN_FREE_INODES = 10;
