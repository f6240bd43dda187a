/** How full the members' databases are, and when they will reach their quota. Pure. */

import { DAY_MS, HOUR_MS } from '../base/time.ts';

/** Bytes in use in the largest database. */
export interface SizeRecord {
  /** Epoch milliseconds. */
  at: number;
  bytes: number;
}

/** The size fluctuates between compactions, so only the smallest one in each such period is kept. */
const PERIOD_MS = 6 * HOUR_MS;
const RETENTION_MS = 30 * DAY_MS;

/** @returns the same array if the record adds nothing */
export function addSize(records: readonly SizeRecord[], record: SizeRecord): readonly SizeRecord[] {
  const last = records.at(-1);
  const isSamePeriod = last !== undefined && Math.floor(last.at / PERIOD_MS) === Math.floor(record.at / PERIOD_MS);
  if (isSamePeriod && last.bytes <= record.bytes) return records;
  const others = isSamePeriod ? records.slice(0, -1) : records;
  // Drops records from the future: after the clock was set back, they would always count as the latest.
  return [...others.filter(({ at }) => at > record.at - RETENTION_MS && at < record.at), record];
}

const MIN_OBSERVATION_MS = 12 * HOUR_MS;
/** A forecast needs growth by this share of the quota. Less may be history that the next compaction deletes. */
const MIN_GROWTH = 0.02;

export interface Forecast {
  bytesPerDay: number;
  /** Days until the quota is reached. */
  days: number;
}

/**
 * Extrapolates the growth since the database was smallest.
 * @returns undefined if it does not grow, or too little is known
 */
export function forecastSize(records: readonly SizeRecord[], quota: number): Forecast | undefined {
  const latest = records.at(-1);
  const smallest = records.toSorted((a, b) => a.bytes - b.bytes || b.at - a.at)[0];
  if (latest === undefined || smallest === undefined) return undefined;
  const grownBytes = latest.bytes - smallest.bytes;
  const elapsedMs = latest.at - smallest.at;
  if (elapsedMs < MIN_OBSERVATION_MS || grownBytes < quota * MIN_GROWTH) return undefined;
  const bytesPerDay = (grownBytes / elapsedMs) * DAY_MS;
  return { bytesPerDay, days: Math.max(0, Math.floor((quota - latest.bytes) / bytesPerDay)) };
}

export interface DatabaseSize {
  dbBytes: number;
  dbInUseBytes: number;
}

/** etcd compares the quota with the file size, including free space. */
export const isNearQuota = ({ dbBytes }: DatabaseSize, quota: number | undefined): boolean =>
  quota !== undefined && dbBytes >= 0.8 * quota;

const MIN_FREE_BYTES = 100_000_000;

/** Whether defragmentation reclaims enough space to justify blocking the member. */
export function isWorthDefragmenting(size: DatabaseSize, quota: number | undefined): boolean {
  const free = size.dbBytes - size.dbInUseBytes;
  if (isNearQuota(size, quota)) return free >= 0.1 * size.dbBytes;
  return free >= MIN_FREE_BYTES && free >= 0.5 * size.dbBytes;
}
