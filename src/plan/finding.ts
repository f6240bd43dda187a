/** A finding is one result of a plan's checks. A `stop` blocks the plan; a warning or a note is only shown. */
import { nameProgram } from '../base/program-name.ts';
import type { Recovery } from './recovery.ts';

export interface PreflightFinding {
  /** Stable name such as `clock-skew`, `port-in-use`. */
  id: string;
  severity: 'stop' | 'warn' | 'note';
  hosts: string[];
  what: string;
  why: string;
  /** What to do, a line each; commands on lines of their own. */
  remedy: string[];
  /**
   * The user has accepted this warning or note with an earlier plan. It is shown again only in JSON and with `--diff`.
   */
  isAccepted?: true;
  /**
   * The finding names something that this run takes away. It is shown beside the confirmation, even if it was accepted
   * before. `losses.ts` ranks its id.
   */
  isLoss?: true;
  /** Part of the profile is not in effect, even after this run. */
  isUnmet?: true;
  /** Part of the operation's own work is left undone, so the run exits with 4. */
  isUndone?: true;
  /** The action that the interactive app offers in place of the remedy. Not part of the JSON. */
  recovery?: Recovery;
}

type FindingText = Pick<PreflightFinding, 'what' | 'why' | 'recovery' | 'isLoss' | 'isUnmet' | 'isUndone'> & {
  remedy?: string[];
};

const createFindingBuilder =
  (severity: PreflightFinding['severity']) =>
  (
    id: string,
    hosts: readonly (string | { name: string })[],
    { what, why, remedy = [], recovery, isLoss, isUnmet, isUndone }: FindingText,
  ): PreflightFinding => ({
    id,
    severity,
    hosts: hosts.map((host) => (typeof host === 'string' ? host : host.name)),
    what,
    why,
    // Commands get the name by which the user starts this program.
    remedy: remedy.map((line) => nameProgram(line)),
    ...(isLoss && { isLoss }),
    ...(isUnmet && { isUnmet }),
    ...(isUndone && { isUndone }),
    ...(recovery && { recovery }),
  });

export const stop = createFindingBuilder('stop');
export const warn = createFindingBuilder('warn');
export const note = createFindingBuilder('note');

/** One finding, several or none. */
export type Findings = PreflightFinding | false | undefined | Findings[];

export function flattenFindings(findings: Findings): PreflightFinding[] {
  if (Array.isArray(findings)) return findings.flatMap(flattenFindings);
  return findings ? [findings] : [];
}

export const isBlocked = ({ findings }: { findings: readonly PreflightFinding[] }): boolean =>
  findings.some(({ severity }) => severity === 'stop');

export const listUnmet = ({ findings }: { findings: readonly PreflightFinding[] }): PreflightFinding[] =>
  findings.filter(({ isUnmet }) => isUnmet);
