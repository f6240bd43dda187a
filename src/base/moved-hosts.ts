/** Advice and errors for hosts whose address has changed since the profile was saved, for example through DHCP. */

import { WizardError } from './errors.ts';
import { t } from './language.ts';
import { quoteAll } from './quote.ts';

/** Placeholder in a printed command, for an address that the user has to look up. */
export const UNKNOWN_ADDRESS = 'ADDRESS';

/**
 * The command that gives members new addresses.
 * @param addresses the new addresses, by member name
 */
export function formatMoveCommand(profileArg: string, addresses: Readonly<Record<string, string>>): string {
  const flags = Object.entries(addresses).flatMap((pair) => ['--address', pair.join('=')]);
  return `etcd-wizard member update ${profileArg} ${quoteAll(flags)}`;
}

/**
 * The new address of each moved host, or the placeholder if it is unknown.
 * @param hosts names of the hosts that are not at the profile's address
 * @param knownAddresses the addresses at which hosts were recognized, by name
 */
export const listNewAddresses = (
  hosts: readonly string[],
  knownAddresses: Readonly<Record<string, string>> = {},
): Record<string, string> => ({
  ...Object.fromEntries(hosts.map((name) => [name, UNKNOWN_ADDRESS])),
  ...knownAddresses,
});

export const adviseNewAddresses = (count: number): string =>
  count === 1
    ? t`Has its address changed? Look it up in your router and update the member; all data is kept:`
    : t`Have their addresses changed? Look them up in your router and update the members; all data is kept:`;

/** The host at a member's address has the SSH key of another member. */
export class OtherMemberError extends WizardError {
  /** The member whose SSH key the host presented. */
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
