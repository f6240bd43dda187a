/** The profile's edits since this computer's last run, for screens and commands that do not read the hosts. */
import { canWait, listPendingEdits, takeFields, withoutBypassed } from '../plan/applied/pending-edits.ts';
import type { Owns } from '../profile/owned-fields.ts';
import type { Profile } from '../profile/schema.ts';
import { readLastApplied } from './last-applied.ts';

export interface UnappliedEdits {
  fields: string[];
  /** The profile without these edits. */
  applied: Profile;
}

/** @param owns the edits that count as applied */
export async function readUnappliedEdits(
  profile: Profile,
  state: { folder: string },
  owns?: Owns,
): Promise<UnappliedEdits> {
  const seen = await readLastApplied(state);
  if (seen === undefined) return { fields: [], applied: profile };
  const edits = withoutBypassed(listPendingEdits(seen.profile, profile), seen).filter((edit) => !owns?.(edit));
  return {
    fields: edits.map(({ path }) => path.join('.')),
    applied: takeFields(profile, seen.profile, edits.filter(canWait)),
  };
}
