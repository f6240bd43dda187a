/** Orders findings: root causes first, each followed by its consequences. */

import { groupBy } from '../../base/group.ts';
import type { Cause, RuleMatch } from '../causes/types.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { hasServedSince } from '../log/recovered.ts';
import { isFatalLine } from '../queries.ts';
import type { Finding } from '../types.ts';
import { addEvidence, CERTAINTY_ORDER, findCause, isHarmless, leadsDirectlyTo } from './finding.ts';

/** Sorts by certainty and puts consequences directly after their cause. */
export function rankFindings(findings: readonly Finding[], causes: readonly Cause[]): Finding[] {
  const sorted = findings.toSorted((a, b) => CERTAINTY_ORDER[a.certainty] - CERTAINTY_ORDER[b.certainty]);
  const parent = (finding: Finding): Finding | undefined =>
    sorted.find(
      (other) =>
        other !== finding &&
        other.certainty !== 'possible' &&
        (isRootOf(causes, other.id, finding.id)
          ? CERTAINTY_ORDER[other.certainty] <= CERTAINTY_ORDER[finding.certainty]
          : // If each may cause the other, the more certain one is the root.
            CERTAINTY_ORDER[other.certainty] < CERTAINTY_ORDER[finding.certainty] &&
            leadsDirectlyTo(causes, other.id, finding.id)),
    );
  const roots = sorted.filter((finding) => parent(finding) === undefined);
  const below = (root: Finding): Finding[] =>
    sorted
      .filter((finding) => parent(finding) === root)
      .flatMap((finding) => [{ ...finding, under: root.id }, ...below(finding)]);
  return roots.flatMap((root) => [root, ...below(root)]);
}

const isRootOf = (causes: readonly Cause[], from: string, to: string): boolean =>
  listConsequences(causes, from).has(to) && !listConsequences(causes, to).has(from);

const consequenceCache = new WeakMap<readonly Cause[], Map<string, ReadonlySet<string>>>();

/** Returns direct and indirect consequences. */
function listConsequences(causes: readonly Cause[], from: string): ReadonlySet<string> {
  const found = consequenceCache.get(causes) ?? new Map<string, ReadonlySet<string>>();
  consequenceCache.set(causes, found);
  const before = found.get(from);
  if (before !== undefined) return before;
  const all = new Set(findCause(causes, from)?.leadsTo);
  // The loop also visits ids added during it.
  for (const id of all) for (const next of findCause(causes, id)?.leadsTo ?? []) all.add(next);
  found.set(from, all);
  return all;
}

/** A cause and its consequences explain each other's lines. */
const isRival = ({ id }: RuleMatch, other: RuleMatch, causes: readonly Cause[]): boolean =>
  id !== other.id &&
  !isHarmless(causes, other) &&
  !isRootOf(causes, id, other.id) &&
  !isRootOf(causes, other.id, id) &&
  !leadsDirectlyTo(causes, id, other.id) &&
  !leadsDirectlyTo(causes, other.id, id);

/** A match stays proved only if no rival cause explains the same line. */
export const decideCertainties = (observed: readonly RuleMatch[], causes: readonly Cause[]): RuleMatch[] => {
  const byLine = new Map<unknown, RuleMatch[]>();
  for (const each of observed)
    for (const line of each.lines ?? []) byLine.set(line, [...(byLine.get(line) ?? []), each]);
  return observed.map((suspect) => {
    if (suspect.certainty !== 'proved') return suspect;
    const hasRival = (suspect.lines ?? []).some((line) =>
      byLine.get(line)?.some((other) => isRival(suspect, other, causes)),
    );
    return hasRival ? { ...suspect, certainty: 'likely' } : suspect;
  });
};

const hasFatalLine = ({ lines = [] }: RuleMatch): boolean => lines.some(isFatalLine);

/** Reasons for stopping come first, then decisive messages. The catalog's order breaks ties. */
export function sortCauses(
  causes: readonly Cause[],
  matches: readonly RuleMatch[],
  fatal: ReadonlySet<string>,
  log: readonly LogLine[],
): Cause[] {
  // A fatal line outranks other lines, unless the member has recovered from it.
  const isLast = ({ lines = [] }: RuleMatch): boolean =>
    lines.some((line) => isFatalLine(line) && !hasServedSince(line, log));
  const byId = groupBy(matches, ({ id }) => id);
  const getWeight = ({ id }: Cause): number =>
    fatal.has(id)
      ? 3
      : Math.max(0, ...(byId.get(id) ?? []).map((each) => (isLast(each) ? 2 : each.isDecisive ? 1 : 0)));
  return causes.toSorted((a, b) => getWeight(b) - getWeight(a));
}

/** Ids of the causes that stopped members name themselves. etcd prints errors in its flags without a level. */
export function listFatalCauses(
  observed: readonly RuleMatch[],
  { members }: Evidence,
  causes: readonly Cause[],
): Set<string> {
  const stopped = members.flatMap(({ name, notRunning }) => (notRunning ? name : []));
  const isFatal = (each: RuleMatch): boolean =>
    each.certainty === 'proved' &&
    (hasFatalLine(each) || isRootOf(causes, each.id, 'member-down')) &&
    each.lines?.some(({ host = '', isOwn }) => isOwn && stopped.includes(host)) === true;
  const all = observed.filter(isFatal);
  const getTime = ({ lines = [] }: RuleMatch): number =>
    lines.reduce((last, { at = 0, lastAt = at }) => Math.max(last, lastAt), 0);
  // The log also covers earlier starts, whose faults may be fixed by now.
  const isOutdated = (each: RuleMatch): boolean =>
    all.some((other) => other.hosts[0] === each.hosts[0] && getTime(other) > getTime(each));
  return new Set(all.filter((each) => !isOutdated(each)).map(({ id }) => id));
}

/**
 * A cause proved by measured facts replaces its lookalikes and all possible causes. Other causes from log lines become
 * at most likely, since logs also report past faults. Remaining faults show in the next inspection. But a member's reason for
 * stopping stands, unless the facts describe the same fault more exactly.
 */
export function preferMeasuredCauses(
  findings: readonly Finding[],
  { checked, fatal }: { checked: readonly RuleMatch[]; fatal: ReadonlySet<string> },
  { source }: Evidence,
  causes: readonly Cause[],
): Finding[] {
  const certain = new Set<string>(checked.flatMap(({ id, certainty }) => (certainty === 'proved' ? id : [])));
  const proved = findings.filter(({ id }) => certain.has(id));
  if (source === 'lines' || proved.length === 0) return [...findings];
  return findings.flatMap((finding) => {
    // A root cause of a measured one is current, too.
    const isRoot = finding.certainty === 'proved' && proved.some(({ id }) => isRootOf(causes, finding.id, id));
    if (certain.has(finding.id) || isRoot) return [finding];
    const looksLike = findCause(causes, finding.id)?.confusedWith ?? {};
    const alike = proved.find(({ id }) => id in looksLike);
    if (alike !== undefined) addEvidence(alike, finding);
    if (alike !== undefined || finding.certainty === 'possible') return [];
    return [fatal.has(finding.id) ? finding : { ...finding, certainty: 'likely' as const }];
  });
}
