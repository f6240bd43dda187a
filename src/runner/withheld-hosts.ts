/** Keeps runs away from hosts that a thief may have, until a person decides. */

import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import type { ConvergeResult } from '../engine/converge.ts';
import type { Operation } from '../engine/options.ts';
import type { Interaction } from '../plan/interaction.ts';
import type { ProfileHost } from '../profile/schema.ts';

interface Run {
  withheld: readonly string[];
  operation: Operation;
  interaction: Interaction;
  profileName: string;
}

/** Even a login would hand over the sudo password. @returns an error for each host that must not be connected */
export function refuseWithheld(hosts: readonly Pick<ProfileHost, 'name'>[], run: Run): Map<string, WizardError> {
  const { withheld, operation, interaction } = run;
  const profileArg = quote(run.profileName);
  const isRefused = ({ name }: Pick<ProfileHost, 'name'>): boolean => {
    if (!withheld.includes(name) || name === operation.allowed.joining) return false;
    return !interaction.readsPlans || operation.distrustsClients === true || name === operation.formerHost?.name;
  };
  const refuse = (name: string) =>
    new WizardError('authentication', t`${name} gets no keys, because it was missing after a theft.`, {
      host: name,
      next: [
        t`If it was stolen, remove it:`,
        `etcd-wizard member remove ${profileArg} ${name}`,
        t`If it is yours, run this in a terminal, without --yes:`,
        `etcd-wizard doctor ${profileArg} --fix`,
      ],
    });
  return new Map(hosts.filter(isRefused).map(({ name }) => [name, refuse(name)]));
}

/** A host that a finished run has included was readmitted, replaced or removed. */
export const listStillWithheld = (
  withheld: readonly string[],
  { outcome, skipped = [] }: ConvergeResult,
  untouched: readonly string[],
): string[] =>
  outcome === 'healthy' || outcome === 'removed'
    ? withheld.filter((name) => skipped.includes(name) || untouched.includes(name))
    : [...withheld];
