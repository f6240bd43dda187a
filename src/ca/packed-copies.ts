/**
 * An import keeps the packed copy of each certificate file that the profile names and this computer lacks. The profile
 * stays as it is: a copy is read only while its original is missing.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '../base/sha256.ts';
import type { Profile } from '../profile/schema.ts';
import { expandHome } from '../state/paths.ts';

/** In the state folder. It depends on the path, so that a copy never stands in for a file that is named later. */
export const getCopyName = (path: string): string => `profile-files/${sha256(path).slice(0, 16)}.pem`;

/** @param path as written in the profile @param folder the cluster's state folder @returns the path or its copy */
export function findOriginalOrCopy(path: string, folder: string, home?: string): string {
  if (existsSync(expandHome(path, home || undefined))) return path;
  const copy = join(folder, getCopyName(path));
  return existsSync(copy) ? copy : path;
}

/** For connecting to Vault. The result must not be saved. */
export function withVaultCaCopy(profile: Profile, folder: string): Profile {
  const { vault } = profile.ca;
  if (vault?.caFile === undefined) return profile;
  return { ...profile, ca: { ...profile.ca, vault: { ...vault, caFile: findOriginalOrCopy(vault.caFile, folder) } } };
}
