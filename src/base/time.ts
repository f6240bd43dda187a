/** Units of time, and dates in UTC. Moments are epoch milliseconds. */

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;

/** "2026-11-21" */
export const formatDay = (moment: number): string => new Date(moment).toISOString().slice(0, 10);

/** "2026-11-21 14:02 UTC" */
export const formatMoment = (moment: number | string | Date): string =>
  `${new Date(moment).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
