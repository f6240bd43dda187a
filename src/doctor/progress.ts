/** Progress of an inspection's checks. */
import { t } from '../base/language.ts';

/** Host name of checks that run on this computer. */
export const THIS_COMPUTER = t`this computer`;

export interface CheckEvent {
  host: string;
  /** Constant label: "files and settings". */
  check: string;
  state: 'running' | 'done' | 'failed';
  /** Progress or result: "4 of 9", "timed out". */
  detail?: string;
}

export type EmitCheck = (event: CheckEvent) => void;

export type Check = Omit<CheckEvent, 'host'>;

/** Checks by host, in start order. */
export type Checks = ReadonlyMap<string, readonly Check[]>;

/** Returns the checks with this event applied: it replaces the host's check with the same label, or is appended. */
export function recordCheck(before: Checks, { host, ...check }: CheckEvent): Checks {
  const known = before.get(host) ?? [];
  const next = known.some((each) => each.check === check.check)
    ? known.map((each) => (each.check === check.check ? check : each))
    : [...known, check];
  return new Map(before).set(host, next);
}
