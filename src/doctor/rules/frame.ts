/** Frames of the rules. Pure. */

import { observeLines, quoteLine } from '../engine/patterns.ts';
import type { DialEvidence, Evidence, LogLine, MemberEvidence } from '../evidence.ts';
import { type Certainty, type LineRule, type Observation, type Steps, takeSteps } from '../types.ts';

/** What a rule found. Its steps take the place of the cause’s own. */
export interface Sign extends Partial<Steps> {
  /** Verifiable sentences: "peer.pem on pi2 names 10.0.20.11; pi1 dials 10.0.20.12". */
  text: string | readonly string[];
  /** Default: likely if it has lines or comes from a pasted text, which may quote anything; else proved. */
  certainty?: Certainty;
  /** Members at fault; '' is the client. The first one is the value `host` of the fix. */
  hosts?: string[];
  /** As in {@link Observation}. */
  isDecisive?: true;
  /** No run of this program fixes it. */
  isManual?: true;
  /** In place of the cause's own, with {values}. */
  title?: string;
  /** Placeholder values for the fix. */
  values?: Record<string, string>;
  /** Log lines that have no other cause. */
  lines?: readonly LogLine[];
}
/** With the id of its cause or symptom. */
export type Measured = Sign & { id: string };
/** A single sign needs no list. */
export type Rule = (evidence: Evidence) => Sign | readonly Sign[];
type ListingRule = (evidence: Evidence) => Sign[];

/** For pasted text alone: of a cluster that is measured, the same is known for certain. */
export const inText =
  (rule: Rule): Rule =>
  (evidence) =>
    evidence.door === 'lines' ? rule(evidence) : [];

/** One line that says it all. */
export const ofLine = (line: LogLine): Pick<Sign, 'text' | 'hosts' | 'lines'> => ({
  text: quoteLine(line),
  hosts: line.host === undefined ? [] : [line.host],
  lines: [line],
});

/** A sentence alone is a sign without further values. */
type Found = string | Sign | readonly (string | Sign)[] | undefined;
const listFound = (found: Found, host: string): Sign[] =>
  (found === undefined ? [] : [found])
    .flat()
    .map((sign) => ({ hosts: [host], ...(typeof sign === 'string' ? { text: sign } : sign) }));

/** The rule looks at one member, which is at fault. */
export const ofMembers =
  (find: (member: MemberEvidence, evidence: Evidence) => Found): ListingRule =>
  (evidence) =>
    evidence.members.flatMap((member) => listFound(find(member, evidence), member.name));

/** The rule looks at one connection; the dialled member is at fault. */
export const ofDials =
  (find: (dial: DialEvidence, evidence: Evidence) => Found): ListingRule =>
  (evidence) =>
    evidence.dials.flatMap((dial) => listFound(find(dial, evidence), dial.to));

/** Frames of the measured rules. */
export const toObservation = (
  id: string,
  { text, certainty, hosts = [], values, words, commands, ...rest }: Sign,
): Observation => ({
  ...rest,
  ...takeSteps({ words, commands }),
  id,
  certainty: certainty ?? (rest.lines ? 'likely' : 'proved'),
  hosts,
  evidence: [text].flat(),
  values: { ...(hosts[0] ? { host: hosts[0] } : {}), ...values },
});

/** Line rules whose lines need no other cause: they are matched before those of all causes. */
export const byLines =
  (lineRules: readonly LineRule[]): Rule =>
  ({ lines }) =>
    observeLines([{ id: '', lineRules }], lines).map(({ evidence, id: _id, ...sign }) => ({ ...sign, text: evidence }));
