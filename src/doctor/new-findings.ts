/** Compares the findings before and after a repair, to tell which ones are new. */

import type { Finding } from './types.ts';

type FindingSummary = Pick<Finding, 'id' | 'certainty'>;

const listAdded = <T extends FindingSummary>(before: readonly FindingSummary[], now: readonly T[]): T[] =>
  now.filter(({ id }) => before.every((each) => each.id !== id));

/** Lists the findings that are new. Those that are only `possible` are left out: one unclear error can produce several of them. */
export const listNewFindings = <T extends FindingSummary>(before: readonly FindingSummary[], now: readonly T[]): T[] =>
  listAdded(before, now).filter(({ certainty }) => certainty !== 'possible');

/** Whether any new finding is not `proved`. Such a finding may be a temporary error of members that were just changed. */
export const hasNewUnprovedFindings = (before: readonly FindingSummary[], now: readonly FindingSummary[]): boolean =>
  listAdded(before, now).some(({ certainty }) => certainty !== 'proved');
