/** What a run knows of earlier ones, and which part of the profile is its own. */
import type { Difference } from '../../profile/differences.ts';
import type { Owns } from '../../profile/owned-fields.ts';
import { parseProfile } from '../../profile/parse.ts';
import type { Profile, ProfileFile } from '../../profile/schema.ts';
import type { SeenRecord } from './record.ts';

export interface History {
  /** With all hosts, also those that this run leaves out. */
  wanted: Profile;
  /** Before the operation's own edit. Absent if the user chose this version of the profile: by its path, or with a flag. */
  saved: Profile | undefined;
  /** The operation's own edit. */
  edit?: ((file: ProfileFile) => ProfileFile) | undefined;
  /** The fields that the operation takes from the profile. Default: none. */
  owns?: Owns | undefined;
  /** Other edits that this run applies, because it needs them or an earlier run has begun to apply them. */
  taken?: readonly Difference[];
  /** Edits that wait for a replay. `wanted` has their old values. */
  waiting?: readonly Difference[];
  /** In a run by path: the saved profile of the same cluster, which does not learn of this run. */
  bypassed?: Profile | undefined;
  seen: SeenRecord | undefined;
  /** Until the first record: the settings with which the first setup has started its members. */
  first?: SeenRecord | undefined;
  backups?: readonly number[] | undefined;
}

/** What the command alone would make of these settings. */
export function applyOwnEdit(settings: Profile, { edit }: History): Profile {
  if (edit === undefined) return settings;
  try {
    const parsed = parseProfile(edit(settings));
    return parsed.ok ? parsed.profile : settings;
  } catch {
    // The edit does not fit what runs, as when it removes a member that has already left.
    return settings;
  }
}
