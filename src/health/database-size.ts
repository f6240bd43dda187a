/** How full the members' databases are, and when they will reach their quota. Pure. */

import { DAY_MS, HOUR_MS } from '../base/time.ts';

/** Bytes in use in the largest database. */
export interface SizeRecord {
  /** Epoch milliseconds. */
  at: number;
  bytes: number;
}

/** The size fluctuates between compactions, so only the smallest one in each such period is kept. */
const SPAN_MS = 6 * HOUR_MS;
const KEPT_MS = 30 * DAY_MS;

/** @returns the same array if the record adds nothing */
export function addSize(known: readonly SizeRecord[], record: SizeRecord): readonly SizeRecord[] {
  const last = known.at(-1);
  const isSameSpan = last !== undefined && Math.floor(last.at / SPAN_MS) === Math.floor(record.at / SPAN_MS);
  if (isSameSpan && last.bytes <= record.bytes) return known;
  const others = isSameSpan ? known.slice(0, -1) : known;
  // Drops records from the future: after the clock was set back, they would always count as the latest.
  return [...others.filter(({ at }) => at > record.at - KEPT_MS && at < record.at), record];
}

const LEAST_TIME_MS = 12 * HOUR_MS;
/** Smaller growth may be history that the next compaction deletes. */
const LEAST_GROWTH = 0.02;

export interface Forecast {
  bytesPerDay: number;
  /** Until the quota is reached. */
  days: number;
}

/** By the growth since the database was smallest. @returns undefined if it does not grow, or too little is known */
export function forecastSize(known: readonly SizeRecord[], quota: number): Forecast | undefined {
  const latest = known.at(-1);
  const smallest = known.toSorted((a, b) => a.bytes - b.bytes || b.at - a.at)[0];
  if (latest === undefined || smallest === undefined) return undefined;
  const grown = latest.bytes - smallest.bytes;
  const time = latest.at - smallest.at;
  if (time < LEAST_TIME_MS || grown < quota * LEAST_GROWTH) return undefined;
  const bytesPerDay = (grown / time) * DAY_MS;
  return { bytesPerDay, days: Math.max(0, Math.floor((quota - latest.bytes) / bytesPerDay)) };
}

export interface DatabaseSize {
  dbBytes: number;
  dbInUseBytes: number;
}

/** etcd compares the quota with the file size, including free space. */
export const isNearQuota = ({ dbBytes }: DatabaseSize, quota: number | undefined): boolean =>
  quota !== undefined && dbBytes >= 0.8 * quota;

const LEAST_FREE_BYTES = 100_000_000;

/** Whether defragmentation reclaims enough space to justify blocking the member. */
export function isWorthDefragmenting(size: DatabaseSize, quota: number | undefined): boolean {
  const free = size.dbBytes - size.dbInUseBytes;
  if (isNearQuota(size, quota)) return free >= 0.1 * size.dbBytes;
  return free >= LEAST_FREE_BYTES && free >= 0.5 * size.dbBytes;
}
