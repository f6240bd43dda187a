/** Hosts that have another address than the profile says. */

import { WizardError } from './errors.ts';
import { t } from './language.ts';
import { quoteAll } from './quote.ts';

/** Stands for an address that only the user knows. */
export const UNKNOWN_ADDRESS = 'ADDRESS';

/** @param addresses new ones, by member name */
export function formatMoveCommand(profileArg: string, addresses: Readonly<Record<string, string>>): string {
  const flags = Object.entries(addresses).flatMap((pair) => ['--address', pair.join('=')]);
  return `etcd-wizard member update ${profileArg} ${quoteAll(flags)}`;
}

/** @param hosts those that are not where the profile has them @param found the addresses at which hosts were recognized */
export const listNewAddresses = (
  hosts: readonly string[],
  found: Readonly<Record<string, string>> = {},
): Record<string, string> => ({ ...Object.fromEntries(hosts.map((name) => [name, UNKNOWN_ADDRESS])), ...found });

export const adviseNewAddresses = (count: number): string =>
  count === 1
    ? t`Has its address changed? Look it up in your router and update the member; all data is kept:`
    : t`Have their addresses changed? Look them up in your router and update the members; all data is kept:`;

/** The host at a member's address has the SSH key of another member. */
export class OtherMemberError extends WizardError {
  readonly owner: string;

  constructor(host: string, address: string, owner: string) {
    super('host-key-changed', t`The host at ${address} is ${owner}, not ${host}.`, {
      host,
      step: t`checking the host key`,
      why: t`It was recognized by its SSH host key. Nothing was sent to it.`,
    });
    this.owner = owner;
  }
}
