/**
 * `last-applied.json`: the profile that was last applied. The members' hosts keep a numbered record of it, and this
 * file is this computer's copy. Comparing with it separates the user's own edits from another computer's changes.
 */

import { join } from 'node:path';
import { isObject } from '../base/objects.ts';
import { BEFORE_FIRST, type SeenRecord, seenSchema } from '../plan/applied/record.ts';
import type { Profile } from '../profile/schema.ts';
import { readJson, writeJson } from './files.ts';

export const LAST_APPLIED = 'last-applied.json';

/** @returns undefined without a usable file */
export async function readLastApplied({ folder }: { folder: string }): Promise<SeenRecord | undefined> {
  const value = await readJson(join(folder, LAST_APPLIED), isObject).catch(() => undefined);
  return value && seenSchema.safeParse(value).data;
}

export const saveLastApplied = (
  { folder }: { folder: string },
  { serial, profile, saved }: SeenRecord,
): Promise<void> => writeJson(join(folder, LAST_APPLIED), { serial, profile, saved });

/**
 * Reads the settings with which an unfinished first setup has started its members. They are stored in the same file,
 * with the serial `BEFORE_FIRST`, until a finished run writes the first real record.
 */
export async function readFirstSettings({ folder }: { folder: string }): Promise<SeenRecord | undefined> {
  const value = await readJson(join(folder, LAST_APPLIED), isObject).catch(() => undefined);
  if (value?.serial !== BEFORE_FIRST) return undefined;
  const profile = seenSchema.shape.profile.safeParse(value.profile).data;
  return profile && { serial: BEFORE_FIRST, profile };
}

export const saveFirstSettings = (state: { folder: string }, profile: Profile): Promise<void> =>
  saveLastApplied(state, { serial: BEFORE_FIRST, profile });
