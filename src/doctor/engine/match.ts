/** The first stages of a diagnosis: runs the checks and patterns of all causes, then those of the symptoms. */

import type { Catalogue, Cause, Detectable, RuleMatch } from '../causes/types.ts';
import { doubtRelease } from '../checks/known-faults.ts';
import { matchRefusedNames } from '../checks/refused-names.ts';
import { blameWildcardOnChooser } from '../checks/wildcard-urls.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { dropContradicted, isOverWith, type Matches } from './contradict.ts';
import { explains, findCause, isHarmless, leadsDirectlyTo } from './finding.ts';
import { matchPatterns, pickRemedy } from './patterns.ts';
import { decideCertainties } from './ranking.ts';
import { dropRefuted } from './refute.ts';

export interface CauseMatches extends Matches {
  /** The matches of checks, as opposed to patterns, including those that were ruled out. */
  checked: RuleMatch[];
  /** Lines that no check explains. */
  openLines: LogLine[];
}

/** Checks run first, because they see more than one line. Patterns get the lines that remain. */
export function matchCauses(evidence: Evidence, causes: readonly Cause[]): CauseMatches {
  const review = (matches: readonly RuleMatch[]): RuleMatch[] =>
    dropRefuted(matches, evidence).map((match) => blameWildcardOnChooser(match, evidence));
  const checkMatches = review(causes.flatMap((cause) => runChecks(cause, evidence))).map((match) =>
    doubtPastedFact(match, evidence),
  );
  // A last-resort cause is only a fallback, so its lines stay available to the patterns.
  const explainedLines = new Set(listLines(checkMatches.filter(({ id }) => !findCause(causes, id)?.isLastResort)));
  const openLines = evidence.lines.filter((line) => !explainedLines.has(line));
  const lineMatches = review([
    ...matchRefusedNames(openLines, evidence).filter(({ id }) => findCause(causes, id) !== undefined),
    ...matchPatterns(causes, openLines).map((match) => doubtRelease(match, evidence)),
  ]);
  const allMatches = [...lineMatches, ...checkMatches];
  const { current, ...rest } = dropContradicted(allMatches, causes, evidence);
  return {
    ...rest,
    current: decideCertainties(dropLastResorts(current, causes), causes, evidence.lines),
    checked: checkMatches,
    openLines,
  };
}

export function matchSymptoms(
  evidence: Evidence,
  { causes, symptoms }: Catalogue,
  causeMatches: CauseMatches,
): Matches {
  // Lines of harmless or contradicted causes are no symptoms.
  const ignoredLines = new Set(
    listLines([...causeMatches.current.filter((each) => isHarmless(causes, each)), ...causeMatches.ruledOut]),
  );
  const lines = causeMatches.openLines.filter((line) => !ignoredLines.has(line));
  const checkMatches = symptoms
    .flatMap((symptom) => runChecks(symptom, evidence))
    .map((match): RuleMatch => ({ ...match, certainty: 'possible' }));
  const { current, ruledOut, past } = dropContradicted(
    [...matchPatterns(symptoms, lines), ...checkMatches],
    symptoms,
    evidence,
  );

  // A symptom is also over if its cause is.
  const endedSymptoms = current.filter((match) => {
    const symptom = symptoms.find(({ id }) => id === match.id);
    return causeMatches.ruledOut.some(
      (cause) =>
        symptom !== undefined && explains(cause, symptom, causes) && isOverWith(cause, match, evidence, causes),
    );
  });
  const endedLines = new Set(listLines([...endedSymptoms, ...ruledOut]));
  const hasEnded = (match: RuleMatch): boolean => endedSymptoms.includes(match) || hasOnlyLinesOf(match, endedLines);
  return { current: current.filter((match) => !hasEnded(match)), ruledOut, past };
}

function runChecks({ id, checks = [], covers = [] }: Detectable, evidence: Evidence): RuleMatch[] {
  // A check may serve several causes. An observation counts here if it names no cause, this one, or one it covers.
  const acceptedIds = [undefined, id, ...covers];
  return checks
    .flatMap((check) => check(evidence))
    .filter((observation) => acceptedIds.includes(observation.id))
    .map(({ text, certainty, hosts = [], values, instructions, commands, ...rest }) => ({
      ...rest,
      ...pickRemedy({ instructions, commands }),
      id,
      // By default, an observation from log lines is likely, and one from measured facts is proved.
      certainty: certainty ?? (rest.lines ? 'likely' : 'proved'),
      hosts,
      evidence: [text].flat(),
      // The source 'lines' is a pasted text; with any other source, the doctor has inspected the cluster.
      ...(evidence.source !== 'lines' && { isInspected: true as const }),
      values: { ...(hosts[0] ? { host: hosts[0] } : {}), ...values },
    }));
}

/** Lowers a proved match to likely if it rests on pasted settings rather than log lines: the host's may differ. */
const doubtPastedFact = (match: RuleMatch, { source }: Evidence): RuleMatch =>
  source === 'lines' && match.certainty === 'proved' && match.lines === undefined
    ? { ...match, certainty: 'likely' }
    : match;

/** Keeps the matches of last-resort causes only if no other harmful cause is at least likely. */
function dropLastResorts(matches: readonly RuleMatch[], causes: readonly Cause[]): readonly RuleMatch[] {
  const regularMatches = matches.filter(({ id }) => findCause(causes, id)?.isLastResort !== true);
  const isExplained = regularMatches.some((match) => match.certainty !== 'possible' && !isHarmless(causes, match));
  const harmlessLines = new Set(listLines(regularMatches.filter((match) => isHarmless(causes, match))));
  const lastResorts = matches.filter(
    (match) => !regularMatches.includes(match) && !hasOnlyLinesOf(match, harmlessLines),
  );
  if (isExplained || lastResorts.length === 0) return regularMatches;
  // A last resort replaces the possible causes that follow from it, such as "the service restarts".
  const followsFromLastResort = ({ id }: RuleMatch): boolean =>
    lastResorts.some((each) => leadsDirectlyTo(causes, each.id, id));
  return [
    ...regularMatches.filter((match) => match.certainty !== 'possible' || !followsFromLastResort(match)),
    ...lastResorts,
  ];
}

export const listLines = (matches: readonly RuleMatch[]): LogLine[] => matches.flatMap(({ lines = [] }) => lines);

const hasOnlyLinesOf = ({ lines = [] }: RuleMatch, set: ReadonlySet<LogLine>): boolean =>
  lines.length > 0 && lines.every((line) => set.has(line));
