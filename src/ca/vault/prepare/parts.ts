/** Building blocks of the steps that prepare a Vault. Pure. */

import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quoteAll } from '../../../base/quote.ts';
import type { Profile } from '../../../profile/schema.ts';
import type { VaultProfile } from '../identity.ts';
import type { ApiRequest, Right } from './types.ts';

/** @throws WizardError `bad-input` for a profile without Vault */
export function getVaultSettings(profile: Profile): VaultProfile {
  const { vault, source } = profile.ca;
  if (vault === undefined || source !== 'vault')
    throw new WizardError('bad-input', t`${profile.name} does not get its certificates from Vault.`, {
      next: [t`Set ca.source: vault and ca.vault in the profile (see docs/certificates.md).`],
    });
  return vault;
}

// Shorthands for the rights that a step needs, and for the requests that read its state.
export const write = (path: string): Right => ({ path, capabilities: ['create', 'update'] });
export const update = (path: string): Right => ({ path, capabilities: ['update'] });
export const get = (path: string): ApiRequest => ({ method: 'GET', path });
export const list = (path: string): ApiRequest => ({ method: 'LIST', path });

/** `a=b c=d` for `vault write`, quoted for a shell; lists with commas. */
export const formatFields = (fields: Readonly<Record<string, unknown>>): string =>
  quoteAll(Object.entries(fields).map(([name, value]) => `${name}=${Array.isArray(value) ? value.join(',') : value}`));

/** The common fields of a step that writes one object at a path: a role, a policy or a login. */
export const createObjectParts = (path: string, wanted: Readonly<Record<string, unknown>>) => ({
  path,
  commands: [`vault write ${path} ${formatFields(wanted)}`],
  readRequests: { object: get(path) },
  createRequests: [{ method: 'POST' as const, path, body: wanted }],
  rights: [update(path)],
});
