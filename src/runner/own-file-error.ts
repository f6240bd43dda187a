import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { LoadedProfile } from '../profile/store.ts';

/** @param next how the user makes the change */
export const createOwnFileError = ({ path }: LoadedProfile, next: string[]): WizardError =>
  new WizardError('bad-input', t`${path} is your own file, and is not changed here.`, {
    why: t`Only saved profiles are rewritten.`,
    next,
  });
