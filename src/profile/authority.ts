/**
 * Predicates for what a profile's CA can do. Features use these instead of testing `ca.source`. This file does not load
 * zod, so planning stays fast.
 */

import type { Parsed, Profile, ProfileFile } from './schema.ts';

/**
 * The wizard creates the cluster's CAs, self-signed or below an existing CA, and keeps their keys in the state folder.
 */
export const hasOwnAuthority = ({ ca: { source, existing } }: Pick<Parsed, 'ca'>): boolean =>
  source === 'self-signed' || (source === 'existing' && existing?.intermediate === true);

/** A key that identifies where an external CA is kept. A different location may mean a different CA. */
export const formatCaPlace = ({ ca: { existing, vault } }: Pick<Profile, 'ca'>): string =>
  JSON.stringify(
    vault ? [vault.address, vault.namespace ?? '', vault.mount] : [existing?.host ?? '', existing?.certFile],
  );

type WithCa = Pick<ProfileFile, 'ca'> | Pick<Profile, 'ca'>;

/** The CA, or its parent, is outside the state folder and can be out of reach. */
export const dependsOnOutsideCa = ({ ca }: WithCa): boolean => (ca?.source ?? 'self-signed') !== 'self-signed';

/** The cluster's own CAs are signed by another CA. */
export const hasParentCa = ({ ca }: WithCa): boolean => ca?.existing?.intermediate === true;

/** A server (Vault) signs after a login. The CA's key stays there, and so does a record of each certificate. */
export const signsAfterLogin = ({ ca }: WithCa): boolean => ca?.source === 'vault';

/** This computer signs, with a key that it can read. */
export const signsWithKey = (profile: WithCa): boolean =>
  !dependsOnOutsideCa(profile) || profile.ca?.existing?.keyFile !== undefined;

export const renewsOnHosts = ({ ca }: WithCa): boolean => ca?.vault?.renewOnHosts === true;
