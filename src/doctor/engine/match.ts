/** The first stages of a diagnosis: runs the checks and patterns of all causes, then those of the symptoms. */

import type { Catalogue, Cause, Detectable, RuleMatch } from '../causes/types.ts';
import { doubtRelease } from '../checks/known-faults.ts';
import { matchRefusedNames } from '../checks/refused-names.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { dropContradicted, isOverWith, type Matches } from './contradict.ts';
import { explains, findCause, isHarmless, leadsDirectlyTo } from './finding.ts';
import { matchPatterns, pickRemedy } from './patterns.ts';
import { decideCertainties } from './ranking.ts';

export interface CauseMatches extends Matches {
  /** What checks found, as opposed to patterns. Includes what was ruled out. */
  checked: RuleMatch[];
  /** Lines that no check explains. */
  openLines: LogLine[];
}

/** Checks run first, because they see more than one line. Patterns get the lines that remain. */
export function matchCauses(evidence: Evidence, causes: readonly Cause[]): CauseMatches {
  const checked = causes
    .flatMap((cause) => runChecks(cause, evidence))
    .map((match) => doubtPastedFact(match, evidence));
  const explained = new Set(listLines(checked.filter(({ id }) => !findCause(causes, id)?.isLastResort)));
  const openLines = evidence.lines.filter((line) => !explained.has(line));
  const all = [
    ...matchRefusedNames(openLines, evidence).filter(({ id }) => findCause(causes, id) !== undefined),
    ...matchPatterns(causes, openLines).map((match) => doubtRelease(match, evidence)),
    ...checked,
  ];
  const { current, ...rest } = dropContradicted(all, causes, evidence);
  return { ...rest, current: decideCertainties(dropLastResorts(current, causes), causes), checked, openLines };
}

export function matchSymptoms(evidence: Evidence, { causes, symptoms }: Catalogue, ofCauses: CauseMatches): Matches {
  const ignored = new Set(
    listLines([...ofCauses.current.filter((each) => isHarmless(causes, each)), ...ofCauses.ruledOut]),
  );
  const lines = ofCauses.openLines.filter((line) => !ignored.has(line));
  const checked = symptoms
    .flatMap((symptom) => runChecks(symptom, evidence))
    .map((match): RuleMatch => ({ ...match, certainty: 'possible' }));
  const { current, ruledOut, past } = dropContradicted(
    [...matchPatterns(symptoms, lines), ...checked],
    symptoms,
    evidence,
  );

  // A symptom is also over if its cause is.
  const over = current.filter((match) => {
    const symptom = symptoms.find(({ id }) => id === match.id);
    return ofCauses.ruledOut.some(
      (cause) =>
        symptom !== undefined && explains(cause, symptom, causes) && isOverWith(cause, match, evidence, causes),
    );
  });
  const overLines = new Set(listLines([...over, ...ruledOut]));
  const isOver = (match: RuleMatch): boolean => over.includes(match) || hasOnlyLinesOf(match, overLines);
  return { current: current.filter((match) => !isOver(match)), ruledOut, past };
}

function runChecks({ id, checks = [], covers = [] }: Detectable, evidence: Evidence): RuleMatch[] {
  const ids = [undefined, id, ...covers];
  return checks
    .flatMap((check) => check(evidence))
    .filter((observation) => ids.includes(observation.id))
    .map(({ text, certainty, hosts = [], values, instructions, commands, ...rest }) => ({
      ...rest,
      ...pickRemedy({ instructions, commands }),
      id,
      certainty: certainty ?? (rest.lines ? 'likely' : 'proved'),
      hosts,
      evidence: [text].flat(),
      ...(evidence.source !== 'lines' && { isInspected: true as const }),
      values: { ...(hosts[0] ? { host: hosts[0] } : {}), ...values },
    }));
}

/** Pasted settings may differ from those on the host. */
const doubtPastedFact = (match: RuleMatch, { source }: Evidence): RuleMatch =>
  source === 'lines' && match.certainty === 'proved' && match.lines === undefined
    ? { ...match, certainty: 'likely' }
    : match;

function dropLastResorts(matches: readonly RuleMatch[], causes: readonly Cause[]): readonly RuleMatch[] {
  const regular = matches.filter(({ id }) => findCause(causes, id)?.isLastResort !== true);
  const isExplained = regular.some((match) => match.certainty !== 'possible' && !isHarmless(causes, match));
  const harmlessLines = new Set(listLines(regular.filter((match) => isHarmless(causes, match))));
  const lastResorts = matches.filter((match) => !regular.includes(match) && !hasOnlyLinesOf(match, harmlessLines));
  if (isExplained || lastResorts.length === 0) return regular;
  // A last resort replaces the possible causes that follow from it, such as "the service restarts".
  const follows = ({ id }: RuleMatch): boolean => lastResorts.some((each) => leadsDirectlyTo(causes, each.id, id));
  return [...regular.filter((match) => match.certainty !== 'possible' || !follows(match)), ...lastResorts];
}

export const listLines = (matches: readonly RuleMatch[]): LogLine[] => matches.flatMap(({ lines = [] }) => lines);

const hasOnlyLinesOf = ({ lines = [] }: RuleMatch, set: ReadonlySet<LogLine>): boolean =>
  lines.length > 0 && lines.every((line) => set.has(line));
