/**
 * A profile may name certificate files by paths that exist only on the computer that exported it. An export therefore
 * packs copies of them, and an import saves those in the state folder. The profile is not changed: a copy is read only
 * while its original is missing.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '../base/sha256.ts';
import type { Profile } from '../profile/schema.ts';
import { expandHome } from '../state/paths.ts';

/**
 * The copy's name within the state folder. It is derived from the path, so the copy is no longer used once the profile
 * names another file.
 */
export const getCopyName = (path: string): string => `profile-files/${sha256(path).slice(0, 16)}.pem`;

/** @param path as written in the profile @param folder the cluster's state folder @returns the path or its copy */
export function findOriginalOrCopy(path: string, folder: string, home?: string): string {
  if (existsSync(expandHome(path, home || undefined))) return path;
  const copy = join(folder, getCopyName(path));
  return existsSync(copy) ? copy : path;
}

/**
 * The profile with the copy of `ca.vault.caFile`, if the original is missing. Use it only to connect to Vault, and
 * never save it.
 */
export function withVaultCaCopy(profile: Profile, folder: string): Profile {
  const { vault } = profile.ca;
  if (vault?.caFile === undefined) return profile;
  return { ...profile, ca: { ...profile.ca, vault: { ...vault, caFile: findOriginalOrCopy(vault.caFile, folder) } } };
}
