/** Finds the Git repository that a linked profile is kept in. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { LoadedProfile } from './store.ts';

/** @returns the root of the work tree; undefined for a profile that is no link, or not in Git */
export function findRepository({ path, isLinked }: LoadedProfile): string | undefined {
  if (!isLinked) return undefined;
  for (let folder = dirname(path); folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, '.git'))) return folder;
  }
  return undefined;
}
