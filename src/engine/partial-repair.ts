/**
 * A run that skips hosts which cannot take part: how it runs, and what its result says about them. Only a repair
 * (`doctor --fix`), a certificate renewal and a CA rotation that replaces the CA at once may skip hosts.
 */

import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import { isRepair } from '../plan/allowed.ts';
import { HOST_SKIPPED } from '../plan/skipped-hosts.ts';
import type { Plan } from '../plan/types.ts';
import type { ConvergeOptions, Operation } from './options.ts';
import { toSummary } from './summary.ts';

/** Returns the operation with the skipped hosts among its absent members. */
export function toPartialRepair(
  { operation, profileName }: ConvergeOptions,
  skippedHosts: readonly string[],
): Operation {
  const partialOperation = { ...operation, allowed: { ...operation.allowed, absentMembers: skippedHosts } };
  if (!isRepair(operation)) return partialOperation;
  // An interrupted repair is usually listed in the journal of unfinished operations, and finished by `replay`. That
  // command needs all hosts, so this repair is resumed by the doctor instead, which finds what is left.
  return { ...partialOperation, skipsJournal: true, resume: `etcd-wizard doctor ${quote(profileName)} --fix` };
}

/** Whether the run can end with a verification, which needs a quorum. */
export const isVerifiable = ({ skipped }: Plan): boolean => skipped?.expectsQuorum !== false;

/** Lines for the run's summary: a warning for each skipped host, and one if nothing could be verified. */
export function describeSkipped(plan: Plan, { profileName }: Pick<ConvergeOptions, 'profileName'>): string[] {
  const lines = toSummary(plan.findings.filter(({ id }) => id === HOST_SKIPPED));
  if (isVerifiable(plan)) return lines;
  return [
    t`▲ Nothing was verified: too few members of ${plan.cluster} are running for a quorum.`,
    `  etcd-wizard doctor ${quote(profileName)}`,
    ...lines,
  ];
}
