/** Compares the findings before and after a repair, to tell which ones are new. */

import type { Finding } from './types.ts';

type FindingSummary = Pick<Finding, 'id' | 'certainty'>;

const listAdded = <T extends FindingSummary>(before: readonly FindingSummary[], now: readonly T[]): T[] =>
  now.filter(({ id }) => before.every((each) => each.id !== id));

/** Lists the new findings without possible causes: several of those may stand for one unclear error. */
export const listNewFindings = <T extends FindingSummary>(before: readonly FindingSummary[], now: readonly T[]): T[] =>
  listAdded(before, now).filter(({ certainty }) => certainty !== 'possible');

/** Whether a new finding is less than proved. It may then be a passing error of members that were just changed. */
export const hasNewUnprovedFindings = (before: readonly FindingSummary[], now: readonly FindingSummary[]): boolean =>
  listAdded(before, now).some(({ certainty }) => certainty !== 'proved');
