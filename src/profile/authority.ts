/** Helpers for the profile's `ca` section, apart from the schema so that planning does not load zod. */
import type { Parsed, Profile } from './schema.ts';

/**
 * The wizard creates the cluster's CAs, self-signed or below an existing CA, and keeps their keys in the state folder.
 */
export const hasOwnAuthority = ({ ca: { source, existing } }: Pick<Parsed, 'ca'>): boolean =>
  source === 'self-signed' || (source === 'existing' && existing?.intermediate === true);

/** The location of an external CA. A different location may mean a different CA. */
export const formatCaPlace = ({ ca: { existing, vault } }: Pick<Profile, 'ca'>): string =>
  JSON.stringify(
    vault ? [vault.address, vault.namespace ?? '', vault.mount] : [existing?.host ?? '', existing?.certFile],
  );
