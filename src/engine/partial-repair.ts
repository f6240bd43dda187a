/** A repair that skips hosts: how it runs, and what its result says about them. */

import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import { isRepair } from '../plan/allowed.ts';
import { HOST_SKIPPED } from '../plan/skipped-hosts.ts';
import type { Plan } from '../plan/types.ts';
import type { ConvergeOptions, Operation } from './options.ts';
import { toSummary } from './summary.ts';

export function toPartialRepair(
  { operation, profileName }: ConvergeOptions,
  skippedHosts: readonly string[],
): Operation {
  const partial = { ...operation, allowed: { ...operation.allowed, off: skippedHosts } };
  if (!isRepair(operation)) return partial;
  // A repair is usually resumed by a full run (`replay`), but that needs all hosts. So `hasOwnRecord` keeps this one
  // out of the journal of unfinished operations, and the doctor finds what is left.
  return { ...partial, hasOwnRecord: true, resume: `etcd-wizard doctor ${quote(profileName)} --fix` };
}

/** Whether the run can end with a verification, which needs a quorum. */
export const isVerifiable = ({ skipped }: Plan): boolean => skipped?.expectsQuorum !== false;

export function describeSkipped(plan: Plan, { profileName }: Pick<ConvergeOptions, 'profileName'>): string[] {
  const lines = toSummary(plan.findings.filter(({ id }) => id === HOST_SKIPPED));
  if (isVerifiable(plan)) return lines;
  return [
    t`▲ Nothing was verified: too few members of ${plan.cluster} are running for a quorum.`,
    `  etcd-wizard doctor ${quote(profileName)}`,
    ...lines,
  ];
}
