/**
 * Derives from the profile who logs in to Vault. A "subject" is a member or client that needs a certificate; an
 * "identity" is the login that signs for it. There is one identity for all subjects, or one for each. Pure.
 */

import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import type { Profile } from '../../profile/schema.ts';
import { VaultError } from './errors.ts';
import { fillHost, fillMount } from './path.ts';
import type { VaultSecrets } from './secrets.ts';

export type VaultProfile = NonNullable<Profile['ca']['vault']>;
export type Auth = VaultProfile['auth'];

export interface VaultIdentity {
  /** Equal for subjects that share a login. */
  key: string;
  auth: Auth;
  /** Path of the auth mount. */
  mount: string;
  /** Role id or user name; absent for a token. */
  name?: string;
  /** The members and clients that this login signs for: member names, and the common names of clients. */
  subjects: string[];
  /** "etcd-pi1 (userpass)". */
  label: string;
  /** The environment variable that holds its secret, if set. */
  variable?: string;
}

/**
 * The secret of each auth method: its name in messages, the kind of its prompt, and the suffix of its environment
 * variables.
 */
export const SECRETS = {
  token: { noun: t`token`, kind: 'vault-token', suffix: 'TOKEN' },
  approle: { noun: 'secret ID', kind: 'vault-secret-id', suffix: 'SECRET_ID' },
  userpass: { noun: t`password`, kind: 'vault-password', suffix: 'PASSWORD' },
} as const satisfies Record<Auth, object>;

/** `ETCD_WIZARD_VAULT_PI1_TOKEN`: characters other than letters and digits become "_". */
export const getVariable = (auth: Auth, subject?: string): string =>
  `ETCD_WIZARD_VAULT_${subject === undefined ? '' : `${subject.toUpperCase().replace(/[^A-Z0-9]/g, '_')}_`}${SECRETS[auth].suffix}`;

export const getAuthMount = ({ auth, authMount }: VaultProfile, subject: string): string =>
  fillMount(authMount ?? auth, subject);

/**
 * @param subjects names of members and clients that replace `{host}`
 * @throws VaultError `credentials-variable` where two hosts would share a variable; `login` without a role id or user name
 */
export function listIdentities(
  vault: VaultProfile,
  subjects: readonly string[],
  byVariable: VaultSecrets['byVariable'],
): VaultIdentity[] {
  const identities = new Map<string, VaultIdentity>();
  const subjectByVariable = new Map<string, string>();
  for (const subject of new Set(subjects)) {
    const ownVariable = getVariable(vault.auth, subject);
    const sharedVariable = getVariable(vault.auth);
    const variable = [ownVariable, sharedVariable].find((name) => byVariable[name] !== undefined);
    const otherSubject = subjectByVariable.get(ownVariable);
    // Two subjects such as pi-1 and pi.1 map to the same variable, which matters only if that variable is set.
    if (variable === ownVariable && otherSubject !== undefined)
      throw new VaultError(
        'credentials-variable',
        t`${ownVariable} would hold the secret for both ${otherSubject} and ${subject}.`,
        {
          why: t`Variable names can contain only letters, digits and "_", so both names map to the same variable.`,
          next: [t`Leave the variable unset and answer the prompts, or rename one of the two.`],
        },
      );
    subjectByVariable.set(ownVariable, subject);
    const identity = createIdentity(vault, subject, variable);
    const sharedIdentity = identities.get(identity.key);
    if (sharedIdentity === undefined) identities.set(identity.key, identity);
    else sharedIdentity.subjects.push(subject);
  }
  return [...identities.values()];
}

function createIdentity(vault: VaultProfile, subject: string, variable: string | undefined): VaultIdentity {
  const { auth } = vault;
  const mount = getAuthMount(vault, subject);
  const base = { auth, mount, subjects: [subject], variable };
  if (auth === 'token') {
    const hasOwnToken = variable !== undefined && variable !== getVariable(auth);
    return { ...base, key: `token ${variable ?? ''}`, label: hasOwnToken ? t`The token for ${subject}` : t`The token` };
  }
  const template = auth === 'approle' ? vault.roleId : vault.username;
  if (template === undefined)
    throw new VaultError(
      'login',
      t`ca.vault.${auth === 'approle' ? 'roleId' : 'username'} is missing from the profile.`,
      {
        why: t`ca.vault.auth is ${auth}.`,
        next: [
          auth === 'approle'
            ? 'vault read auth/approle/role/ROLE/role-id'
            : t`Set the username; {host} is replaced with the host’s name.`,
        ],
      },
    );
  const name = fillHost(template, subject);
  return { ...base, name, key: `${auth} ${mount} ${name} ${variable ?? ''}`, label: `${cleanLine(name)} (${auth})` };
}
