/** Whether a text in which no fault was found may be called healthy. */

import { unique } from '../../base/unique.ts';
import { anyCaseOf } from '../any-of.ts';
import type { CauseId } from '../causes/ids.ts';
import type { Cause, RuleMatch } from '../causes/types.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { quoteStatement, suggestCauses } from './support.ts';

/** Id of what is found where a user writes of trouble and no line has its cause. */
export const NOT_SHOWN: CauseId = 'cause-not-shown';
const MAX_QUOTES = 3;

/** etcd serves, or a command says that it does. */
const WELL = anyCaseOf([
  /ready to serve client requests|serving (?:insecure )?client (?:traffic|requests)/,
  /\bis healthy\b|"health": ?"?true|\/health OK|successfully committed proposal/,
  /Active: active \(running\)|\bStarted \S*etcd|\belected leader\b|became leader at term|\bbecame active\b/,
  /^[0-9a-f]{12,16}, started, |\| +started \|/,
]);
const RESTARTS = /\betcd\b.*(?:restart|crash|exit|stop|die|kill)|(?:restart|crash|exit|stop|die|kill).*\betcd\b/i;
const STOPPED = /^received (?:signal; shutting down|\w+ signal, shutting down)|^closed etcd server|^Stopped /;

const findLastRow = (lines: readonly LogLine[], pattern: RegExp): number =>
  Math.max(
    -1,
    ...lines.flatMap(({ message, raw, row = 0 }) => (pattern.test(message) || pattern.test(raw) ? row : [])),
  );

/** A log of a member that started and does not serve yet, or that has stopped, shows no fault and no health. */
export const showsHealth = ({ lines }: Pick<Evidence, 'lines'>): boolean =>
  findLastRow(lines, WELL) > findLastRow(lines, STOPPED);

/**
 * What a user writes of trouble. A question alone may be about something harmless.
 * @returns the possible causes that those sentences suggest; [] for a text without trouble
 */
export function matchComplaints({ told = [] }: Pick<Evidence, 'told'>, causes: readonly Cause[]): RuleMatch[] {
  const trouble = told.filter(({ event }) => event === 'complains' || event === 'repeats');
  if (trouble.length === 0) return [];
  const restarts = trouble.some(({ event, quote }) => event === 'repeats' && RESTARTS.test(quote));
  const suggested = suggestCauses(causes, { told });
  const ids: CauseId[] = restarts ? ['service-restarts'] : suggested.length > 0 ? suggested : [NOT_SHOWN];
  const evidence = unique(told.filter(({ event }) => event !== 'asks').map(quoteStatement)).slice(0, MAX_QUOTES);
  return ids.map((id) => ({ id, certainty: 'possible', hosts: [], evidence }));
}
