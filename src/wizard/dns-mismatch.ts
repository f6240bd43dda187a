/** Compares the DNS names that the user gives a host with what they resolve to. */

import { cleanLine } from '../base/clean.ts';
import { t } from '../base/language.ts';
import type { HostAnswer, ResolvedNames } from './types.ts';

/**
 * Warns about a host's names that do not resolve to its address on this machine. It does not block: the record may be
 * created later, and the plan checks again on every host.
 */
export function describeDnsMismatch({ address, dnsNames }: HostAnswer, resolved: ResolvedNames): string | undefined {
  for (const name of dnsNames) {
    const addresses = resolved[name.toLowerCase()];
    const isNotLookedUp = addresses === undefined;
    if (isNotLookedUp || addresses.some((each) => each.toLowerCase() === address.toLowerCase())) continue;
    return addresses.length === 0
      ? t`${cleanLine(name)} does not resolve from this computer yet: create a DNS record for ${address} before setting up the hosts.`
      : t`${cleanLine(name)} resolves to ${addresses.map(cleanLine).join(', ')} from this computer, not to ${address}.`;
  }
  return undefined;
}
