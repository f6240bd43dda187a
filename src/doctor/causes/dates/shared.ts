/** Go's errors about a certificate's dates, for the causes of the "dates" family. */

import type { Pattern } from '../types.ts';

/** Go's error for both cases. `now` is the clock of the rejecting side, and `limit` the certificate's date. */
export const DATE_ERROR =
  /certificate has expired or is not yet valid(?:: current time (?<now>\S+) is (?<order>after|before) (?<limit>\S+?))?(?=["\s),]|$)/;

/** Go up to 1.13 prints no times, and a terminal may have cut them off. */
export const DATE_WITHOUT_TIMES =
  /certificate has expired or is not yet valid(?!: current time \S+ is (?:after|before))/;

/** No cluster is older than this. A Pi without a battery-backed clock boots into 1970 or the date of its image. */
const LONG_AGO = Date.UTC(2016, 0, 1);

/**
 * Builds a pattern for an expired (`after`) or not yet valid (`before`) certificate. An absurd current time is left to
 * `clock-wrong`.
 */
export const buildDatePattern = (order: 'after' | 'before', rule: Omit<Pattern, 'match'>): Pattern => ({
  match: DATE_ERROR,
  searchIn: 'message-and-error',
  blames: 'other-end',
  ...rule,
  when: (line, match, lines) =>
    match.groups?.order === order && !isAbsurdTime(match.groups.now) && (rule.when?.(line, match, lines) ?? true),
});
export const isAbsurdTime = (now: string | undefined): boolean => now !== undefined && Date.parse(now) < LONG_AGO;
