/**
 * Vault logins that a cluster no longer needs. Logins created by `vault prepare` may only sign, so an administrator has
 * to remove them. Pure.
 */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { type PreflightFinding, warn } from '../../plan/finding.ts';
import { listLeafSpecs } from '../../plan/leaves.ts';
import type { Profile } from '../../profile/schema.ts';
import { formatNamespaceFlag } from './errors.ts';
import { listIdentities, type VaultIdentity } from './identity.ts';
import { buildPath, getSubject } from './path.ts';

/**
 * The commands that remove the unused logins.
 * @param removedHost the host that left the cluster; absent if the whole cluster was uninstalled
 */
export function listLoginRemovals(profile: Profile, removedHost?: string): string[] {
  const { vault } = profile.ca;
  if (profile.ca.source !== 'vault' || vault === undefined || vault.auth === 'token') return [];
  const subjects = uniq(listLeafSpecs(profile).map(getSubject));
  // After a removal, a login that other hosts or clients share must stay. After an uninstall, none is in use.
  const keysInUse = removedHost === undefined ? [] : listIdentities(vault, subjects, {}).map(({ key }) => key);
  return listIdentities(vault, removedHost === undefined ? subjects : [removedHost], {})
    .filter(({ key }) => !keysInUse.includes(key))
    .map((each) => `vault delete${formatNamespaceFlag(vault.namespace)} ${quote(getLoginPath(each))}`);
}

export const LOGIN_EXPOSED = 'vault-login-exposed';

/** @param hosts their secret is on a machine that leaves, and this run cannot replace it */
export function warnOfExposedLogins(profile: Profile, profileArg: string, hosts: readonly string[]): PreflightFinding {
  const listCommands = (host: string) =>
    profile.hosts.some(({ name }) => name === host)
      ? `etcd-wizard vault prepare ${profileArg} --new-credentials ${quote(host)}`
      : listLoginRemovals(profile, host);
  return warn(LOGIN_EXPOSED, [], {
    what: t`The machine that leaves can still log in to Vault as ${formatList(hosts)}, and get new certificates.`,
    why: t`Only a Vault administrator can invalidate its secret.`,
    remedy: [t`With an admin token in VAULT_TOKEN, run:`, ...hosts.flatMap(listCommands)],
    isUnmet: true,
    isUndone: true,
  });
}

/**
 * A login's path in Vault. An AppRole from `vault prepare` is named after its role ID. A role ID that Vault generated
 * is a UUID and does not reveal the name, so the placeholder ROLE is printed.
 */
const getLoginPath = ({ auth, mount, name = '' }: VaultIdentity): string =>
  auth === 'userpass'
    ? buildPath('auth', mount, 'users', name)
    : buildPath('auth', mount, 'role', /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(name) ? 'ROLE' : name);
