/** Fixes that can cost data or the quorum if a step or a warning is skipped. A report shows all of such a fix, or only its approach. */

import { t } from '../../base/language.ts';
import { anyOf } from '../any-of.ts';
import type { Cause, Need, RemedyStep } from '../causes/types.ts';
import { describePlaceholders, isComplete } from '../report/placeholders.ts';
import type { Finding, Procedure } from '../types.ts';
import type { Situation } from './needs.ts';

const OF_NEED: Partial<Record<Need, Procedure>> = {
  'others-healthy': 'member',
  'quorum-lost': 'recovery',
  alone: 'recovery',
};

/** Only steps whose needs hold are shown; the others give way to checks. */
export const findProcedure = (steps: readonly RemedyStep[], { holds }: Situation): Procedure | undefined =>
  steps
    .flatMap((step) => (typeof step !== 'string' && step.needs.every((need) => holds(need)) ? step.needs : []))
    .flatMap((need) => OF_NEED[need] ?? [])[0];

const APPROACHES: Readonly<Record<Procedure, string>> = {
  member: t`You may have to remove or replace a member.`,
  recovery: t`You may have to recover the cluster from a snapshot or from the remaining data.`,
};

/** Commands are the same in every language, also where a sentence quotes them. */
const OF_COMMAND: readonly (readonly [RegExp, string])[] = [
  [anyOf([/snapshot[ -]restore/, '--cluster-reset', '--recover-from']), APPROACHES.recovery],
  [
    anyOf([/member (?:remove|replace)/, 'remove-member', /delete (?:node|pvc)/, /talosctl .* reset /]),
    APPROACHES.member,
  ],
  [/kubeadm reset/, t`You may have to reset the affected host and join it again.`],
  [/(?:^|['" ])(?:mv|rm) /, t`You may have to move data aside.`],
];

/** @returns one sentence that names the procedure; undefined for an ordinary fix */
export function describeProcedure(
  { id, fix }: Pick<Finding, 'id' | 'fix'>,
  causes: readonly Cause[],
  isAlone = false,
): string | undefined {
  const [first = ''] = fix.commands;
  if (/^etcd-wizard member update .*--address /.test(first) && !isComplete(first))
    return t`Check the power and the network. If an address has changed, run: ${describePlaceholders(first)}`;
  // A later step is shown only with all the others, so it cannot lose its warning.
  const steps = [fix.words[0] ?? '', ...fix.commands];
  const cause = causes.find((each) => each.id === id);
  if (isAlone && cause?.approachIfAlone !== undefined) return cause.approachIfAlone;
  return (
    cause?.approach ??
    (fix.procedure && APPROACHES[fix.procedure]) ??
    OF_COMMAND.find(([pattern]) => steps.some((step) => pattern.test(step)))?.[1]
  );
}
