/**
 * Vault logins that a cluster no longer needs. Logins created by `vault prepare` may only sign, so an administrator has
 * to remove them. Pure.
 */

import { quote } from '../../base/quote.ts';
import { unique } from '../../base/unique.ts';
import { listLeafSpecs } from '../../plan/leaves.ts';
import type { Profile } from '../../profile/schema.ts';
import { formatNamespaceFlag } from './errors.ts';
import { listIdentities, type VaultIdentity } from './identity.ts';
import { buildPath, getSubject } from './path.ts';

/** The commands that remove them. @param left the removed host; absent if the whole cluster was uninstalled */
export function listLoginRemovals(profile: Profile, left?: string): string[] {
  const { vault } = profile.ca;
  if (profile.ca.source !== 'vault' || vault === undefined || vault.auth === 'token') return [];
  const used = unique(listLeafSpecs(profile).map(getSubject));
  const stay = left === undefined ? [] : listIdentities(vault, used, {}).map(({ key }) => key);
  return listIdentities(vault, left === undefined ? used : [left], {})
    .filter(({ key }) => !stay.includes(key))
    .map((each) => `vault delete${formatNamespaceFlag(vault.namespace)} ${quote(getLoginPath(each))}`);
}

/** Roles have the name of their id if `vault prepare` made them; Vault's own ids are random. */
const getLoginPath = ({ auth, mount, name = '' }: VaultIdentity): string =>
  auth === 'userpass'
    ? buildPath('auth', mount, 'users', name)
    : buildPath('auth', mount, 'role', /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(name) ? 'ROLE' : name);
