/** Errors and validation that the operations which change a profile share. */
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { parseProfile } from '../profile/parse.ts';
import type { Profile, ProfileFile } from '../profile/schema.ts';
import type { LoadedProfile } from '../profile/store.ts';

/** The error for a profile given by path, which the wizard never rewrites. @param next how the user makes the change */
export const createOwnFileError = ({ path }: LoadedProfile, next: string[]): WizardError =>
  new WizardError('bad-input', t`${path} is your own file, so the wizard does not change it.`, {
    why: t`Only saved profiles are rewritten.`,
    next,
  });

/**
 * @param what the message if the changed profile is invalid
 * @param toFlag names the flag that sets a field
 * @throws WizardError `usage`
 */
export function parseChangedProfile(file: ProfileFile, what: string, toFlag: (field: string) => string): Profile {
  const parsed = parseProfile(file);
  if (parsed.ok) return parsed.profile;
  const problems = parsed.problems.map(({ field, expected }) => t`${toFlag(field)}: expected ${expected}.`);
  throw new WizardError('usage', what, { why: problems.join('\n') });
}
