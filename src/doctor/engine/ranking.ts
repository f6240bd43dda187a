/** Orders findings: root causes first, each followed by its consequences. */

import { groupBy } from '../../base/group.ts';
import type { Cause, RuleMatch } from '../causes/types.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { mayBePastCrash } from '../log/recovered.ts';
import { isFatalLine } from '../queries.ts';
import type { Finding } from '../types.ts';
import { addEvidence, CERTAINTY_ORDER, findCause, isHarmless, leadsDirectlyTo } from './finding.ts';

/** Sorts by certainty and puts consequences directly after their cause. */
export function rankFindings(findings: readonly Finding[], causes: readonly Cause[]): Finding[] {
  const sorted = findings.toSorted((a, b) => CERTAINTY_ORDER[a.certainty] - CERTAINTY_ORDER[b.certainty]);
  const isParent = (other: Finding, finding: Finding): boolean => {
    if (other === finding || other.certainty === 'possible') return false;
    // A lower rank is more certain.
    const otherRank = CERTAINTY_ORDER[other.certainty];
    const rank = CERTAINTY_ORDER[finding.certainty];
    if (isRootOf(causes, other.id, finding.id)) return otherRank <= rank;
    // If each may cause the other, the more certain one is the root.
    return otherRank < rank && leadsDirectlyTo(causes, other.id, finding.id);
  };
  const findParent = (finding: Finding): Finding | undefined => sorted.find((other) => isParent(other, finding));
  const roots = sorted.filter((finding) => findParent(finding) === undefined);
  const listDescendants = (root: Finding): Finding[] =>
    sorted
      .filter((finding) => findParent(finding) === root)
      .flatMap((finding) => [{ ...finding, under: root.id }, ...listDescendants(finding)]);
  return roots.flatMap((root) => [root, ...listDescendants(root)]);
}

/** Whether one cause leads to the other, directly or not, and the reverse is not true. */
const isRootOf = (causes: readonly Cause[], from: string, to: string): boolean =>
  listConsequences(causes, from).has(to) && !listConsequences(causes, to).has(from);

const consequenceCache = new WeakMap<readonly Cause[], Map<string, ReadonlySet<string>>>();

/** Returns direct and indirect consequences. */
function listConsequences(causes: readonly Cause[], from: string): ReadonlySet<string> {
  const cache = consequenceCache.get(causes) ?? new Map<string, ReadonlySet<string>>();
  consequenceCache.set(causes, cache);
  const cached = cache.get(from);
  if (cached !== undefined) return cached;
  const consequences = new Set(findCause(causes, from)?.leadsTo);
  // The loop also visits ids added during it.
  for (const id of consequences) for (const next of findCause(causes, id)?.leadsTo ?? []) consequences.add(next);
  cache.set(from, consequences);
  return consequences;
}

/** Whether two matches compete for a line. A cause and its consequences do not, and neither does a harmless cause. */
const isRival = ({ id }: RuleMatch, other: RuleMatch, causes: readonly Cause[]): boolean =>
  id !== other.id &&
  !isHarmless(causes, other) &&
  !isRootOf(causes, id, other.id) &&
  !isRootOf(causes, other.id, id) &&
  !leadsDirectlyTo(causes, id, other.id) &&
  !leadsDirectlyTo(causes, other.id, id);

const hasFatalLine = ({ lines = [] }: RuleMatch): boolean => lines.some(isFatalLine);

const mayBeOver = (match: RuleMatch, log: readonly LogLine[]): boolean =>
  hasFatalLine(match) && (match.lines ?? []).every((line) => !isFatalLine(line) || mayBePastCrash(line, log));

/** A match stays proved only if no rival cause explains the same line, and it is no crash that may be over. */
export const decideCertainties = (
  ruleMatches: readonly RuleMatch[],
  causes: readonly Cause[],
  log: readonly LogLine[],
): RuleMatch[] => {
  const byLine = new Map<unknown, RuleMatch[]>();
  for (const each of ruleMatches)
    for (const line of each.lines ?? []) byLine.set(line, [...(byLine.get(line) ?? []), each]);
  return ruleMatches.map((suspect) => {
    if (suspect.certainty !== 'proved') return suspect;
    const hasRival = (suspect.lines ?? []).some((line) =>
      byLine.get(line)?.some((other) => isRival(suspect, other, causes)),
    );
    return hasRival || mayBeOver(suspect, log) ? { ...suspect, certainty: 'likely' } : suspect;
  });
};

/**
 * Reasons for stopping come first, then decisive messages. The catalog's order breaks ties.
 * @param fatal the result of `listFatalCauses`
 */
export function sortCauses(
  causes: readonly Cause[],
  matches: readonly RuleMatch[],
  fatal: ReadonlySet<string>,
  log: readonly LogLine[],
): Cause[] {
  const byId = groupBy(matches, ({ id }) => id);
  const weighMatch = (match: RuleMatch): number => {
    if (hasFatalLine(match)) return mayBeOver(match, log) ? -1 : 2;
    return match.isDecisive ? 1 : 0;
  };
  // Heaviest first. 3: a stopped member's reason for exiting. 2: a fatal line. 1: a decisive message. 0: the rest.
  // -1: a crash that may be over.
  const getWeight = ({ id }: Cause): number =>
    fatal.has(id) ? 3 : Math.max(...(byId.get(id)?.map(weighMatch) ?? [0]));
  return causes.toSorted((a, b) => getWeight(b) - getWeight(a));
}

/**
 * Lists the causes that stopped members logged as their reason for exiting. A cause that stops a member counts even
 * without a fatal line, because etcd prints errors in its flags without a level.
 */
export function listFatalCauses(
  ruleMatches: readonly RuleMatch[],
  { members }: Evidence,
  causes: readonly Cause[],
): Set<string> {
  const stopped = members.flatMap(({ name, notRunning }) => (notRunning ? name : []));
  const isFatal = (each: RuleMatch): boolean =>
    each.certainty === 'proved' &&
    (hasFatalLine(each) || isRootOf(causes, each.id, 'member-down')) &&
    each.lines?.some(({ host = '', isLoggedByEtcd }) => isLoggedByEtcd && stopped.includes(host)) === true;
  const fatalMatches = ruleMatches.filter(isFatal);
  const getLastTime = ({ lines = [] }: RuleMatch): number =>
    lines.reduce((last, { at = 0, lastAt = at }) => Math.max(last, lastAt), 0);
  // The log also covers earlier starts, whose faults may be fixed by now.
  const isOutdated = (each: RuleMatch): boolean =>
    fatalMatches.some((other) => other.hosts[0] === each.hosts[0] && getLastTime(other) > getLastTime(each));
  return new Set(fatalMatches.filter((each) => !isOutdated(each)).map(({ id }) => id));
}

/**
 * Lets measurements outweigh logs, which also report past faults. Once a check of an inspected cluster has proved a
 * cause:
 * - causes that are confused with it, and merely possible causes, are dropped;
 * - other causes become at most likely, except its proved root causes and a member's reason for exiting.
 * Any remaining fault shows in the next inspection.
 */
export function preferMeasuredCauses(
  findings: readonly Finding[],
  { checked, fatal }: { checked: readonly RuleMatch[]; fatal: ReadonlySet<string> },
  { source }: Evidence,
  causes: readonly Cause[],
): Finding[] {
  const measuredIds = new Set<string>(checked.flatMap(({ id, certainty }) => (certainty === 'proved' ? id : [])));
  const measuredFindings = findings.filter(({ id }) => measuredIds.has(id));
  const isPastedText = source === 'lines';
  if (isPastedText || measuredFindings.length === 0) return [...findings];
  return findings.flatMap((finding) => {
    // A root cause of a measured one is current, too.
    const isRoot =
      finding.certainty === 'proved' && measuredFindings.some(({ id }) => isRootOf(causes, finding.id, id));
    if (measuredIds.has(finding.id) || isRoot) return [finding];
    const lookalikes = findCause(causes, finding.id)?.confusedWith ?? {};
    const measuredLookalike = measuredFindings.find(({ id }) => id in lookalikes);
    if (measuredLookalike !== undefined) addEvidence(measuredLookalike, finding);
    if (measuredLookalike !== undefined || finding.certainty === 'possible') return [];
    return [fatal.has(finding.id) ? finding : { ...finding, certainty: 'likely' as const }];
  });
}
