/**
 * Drops matches that later output in the same pasted text contradicts, such as "connection refused" followed by a
 * healthy status. The report keeps one sentence about each.
 */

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
  { ruledOutByLaterOutput = [], blocksRequests }: Pick<Cause, 'ruledOutByLaterOutput' | 'blocksRequests'>,
  suspect: RuleMatch,
  evidence: Evidence,
  lines: readonly LogLine[] = [],
): string | undefined {
  // A cause that would block every request is refuted by any answer from etcd.
  const answer = blocksRequests && findAnswer(suspect, evidence);
  if (answer !== undefined) return answer;
  const laterOutput = listLater(suspect, evidence, lines);
  if (laterOutput.length === 0) return undefined;
  return [...ruledOutByLaterOutput, clientIsServed]
    .map((rule) => rule(laterOutput, suspect, evidence))
    .find((contradiction) => contradiction !== undefined);
}

/**
 * Whether a symptom ended with its contradicted cause: both are about the same host, and the contradiction comes after
 * both.
 */
export function isOverWith(
  cause: RuleMatch,
  symptom: RuleMatch,
  evidence: Evidence,
  causes: readonly Cause[],
): boolean {
  const hosts = (cause.lines ?? []).map((line) => nameSubject(cause, line, evidence));
  const isSameHost = (symptom.lines ?? []).every((line) => {
    // A TLS alert comes from the other end, which may be at fault itself.
    const ends = [nameSubject(symptom, line, evidence), isAlert(line) ? nameHost(line.remote, evidence) : undefined];
    return ends.some((host) => host !== undefined && hosts.includes(host));
  });
  return (
    isSameHost && findContradiction(findCause(causes, cause.id) ?? {}, cause, evidence, symptom.lines) !== undefined
  );
}

const isAlert = ({ error, remote }: LogLine): boolean => remote !== undefined && error.startsWith('remote error: ');

export interface Matches {
  current: RuleMatch[];
  /** Contradicted by later output in the same text. */
  ruledOut: RuleMatch[];
  /** One sentence for each contradiction. */
  past: string[];
}

const getTitle = (entry: Cause | Symptom): string => ('title' in entry ? entry.title : entry.example);

/** Separates the matches that still stand from those that later output contradicts. */
export function dropContradicted(
  matches: readonly RuleMatch[],
  catalogEntries: readonly (Cause | Symptom)[],
  evidence: Evidence,
): Matches {
  const result: Matches = { current: [], ruledOut: [], past: [] };
  const findEntry = (match: RuleMatch) => catalogEntries.find(({ id }) => id === match.id);
  const contradictions = matches.map((match) => findContradiction(findEntry(match) ?? {}, match, evidence));
  // Two rules of one cause may match the same line, and only one of them may know the file or port that later output is
  // about. If that match is contradicted, the other one is ruled out too.
  const sharesContradictedLines = ({ id, lines = [] }: RuleMatch): boolean =>
    lines.length > 0 &&
    matches.some(
      (other, index) =>
        contradictions[index] !== undefined && other.id === id && lines.every((line) => other.lines?.includes(line)),
    );
  for (const [index, match] of matches.entries()) {
    const contradiction = contradictions[index];
    if (contradiction === undefined && !sharesContradictedLines(match)) {
      result.current.push(match);
      continue;
    }
    result.ruledOut.push(match);
    if (contradiction === undefined) continue;
    const entry = findEntry(match);
    const title = entry === undefined ? match.id : getTitle(entry);
    result.past.push(cleanLine(t`"${title}" was reported, but later output shows: ${contradiction}`));
  }
  return result;
}
