/**
 * What a run knows of earlier runs, and which part of the profile its operation may apply. `engine/scope.ts` and
 * `keep-settings.ts` use it to leave the other fields for a replay, the run that applies the whole profile. The
 * "record" is the file on each member with the last applied settings, and a "pending edit" is a change to the profile
 * that no run has applied yet.
 */
import type { Difference } from '../../profile/differences.ts';
import type { Owns } from '../../profile/owned-fields.ts';
import { parseApplied } from '../../profile/parse.ts';
import type { Profile, ProfileFile } from '../../profile/schema.ts';
import type { SeenRecord } from './record.ts';

export interface History {
  /**
   * The profile that the run is asked to apply, including `ownEdit`. It also has the hosts that this run leaves out.
   */
  wantedProfile: Profile;
  /**
   * The profile as this computer stores it, before the operation's own edit. Absent if the user gave a path.
   */
  savedProfile: Profile | undefined;
  /** The file that the user gave by its path, before the operation's own edit. */
  profileByPath?: Profile | undefined;
  /** The Git repository of a linked profile. */
  repository?: string | undefined;
  /** `--undo-newer`: the run does not stop for changes that the profile lacks. */
  undoNewer?: boolean | undefined;
  /** Set if the user gave the profile by its path: the saved profile of the same cluster, which this run does not update. */
  bypassedProfile?: Profile | undefined;
  /** The change that the operation itself makes to the profile, such as adding a host. */
  ownEdit?: ((file: ProfileFile) => ProfileFile) | undefined;
  /** Selects the fields that the operation "owns", that is, takes from the profile. Default: none. */
  owns?: Owns | undefined;
  /** Pending edits that the operation does not own, but applies anyway. Set by `engine/scope.ts`. */
  neededEdits?: readonly Difference[];
  /** Pending edits that wait for a replay. `engine/scope.ts` sets them, and puts their old values into `wantedProfile`. */
  waitingEdits?: readonly Difference[];
  /** The members' record as this computer last wrote or saw it. */
  seenRecord: SeenRecord | undefined;
  /** Until the first record is written: the settings with which the first setup has started its members. */
  firstSetup?: SeenRecord | undefined;
  /** How many backups each host has. Counted only for a plan that keeps fewer. */
  backupCounts?: readonly number[] | undefined;
}

/** @returns the settings with the operation's own edit and no other, or unchanged if that edit does not fit them */
export function applyOwnEdit(settings: Profile, { ownEdit }: History): Profile {
  if (ownEdit === undefined) return settings;
  try {
    const parsed = parseApplied(ownEdit(settings));
    return parsed.ok ? parsed.profile : settings;
  } catch {
    // An edit throws if it does not fit, as when it removes a member that has already left.
    return settings;
  }
}
