/** Drops matches that later output in the same text contradicts. The report keeps one sentence about each. */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { Cause, RuleMatch, Symptom } from '../causes/types.ts';
import { findAnswer } from '../checks/client-tls.ts';
import { clientIsServed } from '../checks/contradictions.ts';
import type { Evidence, LogLine } from '../evidence.ts';
import { listLater, nameHost, nameSubject } from '../printed/later.ts';
import { findCause } from './finding.ts';

/**
 * @param lines further lines about the same fault
 * @returns what the text shows instead; undefined if the match stands
 */
export function findContradiction(
  { ruledOutBy = [], blocksRequests }: Pick<Cause, 'ruledOutBy' | 'blocksRequests'>,
  suspect: RuleMatch,
  evidence: Evidence,
  lines: readonly LogLine[] = [],
): string | undefined {
  const answer = blocksRequests && findAnswer(suspect, evidence);
  if (answer !== undefined) return answer;
  const later = listLater(suspect, evidence, lines);
  if (later.length === 0) return undefined;
  return [...ruledOutBy, clientIsServed]
    .map((exclude) => exclude(later, suspect, evidence))
    .find((shown) => shown !== undefined);
}

/** Whether a symptom ended with its contradicted cause: both are about the same host, and the contradiction comes after both. */
export function isOverWith(
  cause: RuleMatch,
  symptom: RuleMatch,
  evidence: Evidence,
  causes: readonly Cause[],
): boolean {
  const hosts = (cause.lines ?? []).map((line) => nameSubject(cause, line, evidence));
  const isSame = (symptom.lines ?? []).every((line) => {
    // An alert comes from the other end, which may be at fault itself.
    const ends = [nameSubject(symptom, line, evidence), isAlert(line) ? nameHost(line.remote, evidence) : undefined];
    return ends.some((host) => host !== undefined && hosts.includes(host));
  });
  return isSame && findContradiction(findCause(causes, cause.id) ?? {}, cause, evidence, symptom.lines) !== undefined;
}

const isAlert = ({ error, remote }: LogLine): boolean => remote !== undefined && error.startsWith('remote error: ');

export interface Matches {
  current: RuleMatch[];
  /** Contradicted by later output in the same text. */
  ruledOut: RuleMatch[];
  /** One sentence for each contradiction. */
  past: string[];
}

export function dropContradicted(
  observations: readonly RuleMatch[],
  known: readonly (Cause | Symptom)[],
  evidence: Evidence,
): Matches {
  const sorted: Matches = { current: [], ruledOut: [], past: [] };
  const findEntry = (match: RuleMatch) => known.find(({ id }) => id === match.id);
  const answers = observations.map((match) => findContradiction(findEntry(match) ?? {}, match, evidence));
  // Of two rules that match one line, only one may know the file or the port that it is about.
  const isOver = ({ id, lines = [] }: RuleMatch): boolean =>
    lines.length > 0 &&
    observations.some(
      (other, index) =>
        answers[index] !== undefined && other.id === id && lines.every((line) => other.lines?.includes(line)),
    );
  for (const [index, observation] of observations.entries()) {
    const shown = answers[index];
    if (shown === undefined) {
      (isOver(observation) ? sorted.ruledOut : sorted.current).push(observation);
      continue;
    }
    sorted.ruledOut.push(observation);
    const about = findEntry(observation);
    const title = about === undefined ? observation.id : 'title' in about ? about.title : about.example;
    sorted.past.push(cleanLine(t`"${title}" was reported, but later output shows: ${shown}`));
  }
  return sorted;
}
