/** Building blocks for checks. */

import type { Check, Observation, Pattern } from '../causes/types.ts';
import { applyPattern, quoteLine } from '../engine/patterns.ts';
import type { DialEvidence, Evidence, LogLine, MemberEvidence } from '../evidence.ts';

/** Limits a check to pasted text. On an inspected cluster, other checks measure the same fault. */
export const inPastedText =
  (check: Check): Check =>
  (evidence) =>
    evidence.source === 'lines' ? check(evidence) : [];

/** An observation that rests on one line. */
export const citeLine = (line: LogLine): Pick<Observation, 'text' | 'hosts' | 'lines'> => ({
  text: quoteLine(line),
  hosts: line.host === undefined ? [] : [line.host],
  lines: [line],
});

/** What a callback below may return. A string is short for an observation with only that text. */
type Found = string | Observation | readonly (string | Observation)[] | undefined;

const toObservations = (found: Found, host: string): Observation[] =>
  (found === undefined ? [] : [found])
    .flat()
    .map((each) => ({ hosts: [host], ...(typeof each === 'string' ? { text: each } : each) }));

/** Checks each member, and blames it by default. */
export const forEachMember =
  (find: (member: MemberEvidence, evidence: Evidence) => Found) =>
  (evidence: Evidence): Observation[] =>
    evidence.members.flatMap((member) => toObservations(find(member, evidence), member.name));

/** Checks each connection attempt, and blames the dialed member by default. */
export const forEachDial =
  (find: (dial: DialEvidence, evidence: Evidence) => Found) =>
  (evidence: Evidence): Observation[] =>
    evidence.dials.flatMap((dial) => toObservations(find(dial, evidence), dial.to));

/** Turns patterns into a check. Checks run first, so these patterns take precedence over those of every cause. */
export const matchFirst =
  (patterns: readonly Pattern[]): Check =>
  ({ lines }) =>
    patterns
      .flatMap((pattern) => applyPattern(pattern, lines))
      .map(({ evidence, remedy, ...match }) => ({ ...match, ...remedy, text: evidence }));
