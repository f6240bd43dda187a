/** How long certificates are valid unless the user says otherwise. */
import type { Answers } from './types.ts';

/** Nothing on the hosts can renew certificates of the wizard's own CA, so they have to outlast a forgotten cluster. */
export const OWN_CA_DAYS = 7300;

/** What a profile without `certificates.validityDays` means. */
const PROFILE_DEFAULT_DAYS = 1825;

/** The long default applies only to the wizard's own CA, because any other has a lifetime and a policy of its own. */
export const hasLongDefault = ({ caSource = 'self-signed', keepsValidity }: Answers): boolean =>
  caSource === 'self-signed' && keepsValidity !== true;

export const getDefaultValidity = (answers: Answers): number =>
  hasLongDefault(answers) ? OWN_CA_DAYS : PROFILE_DEFAULT_DAYS;

/** A lifetime that was only proposed follows the CA. One that the user chose is kept. */
export function updateProposedValidity(before: Answers, after: Answers): Answers {
  if (after.validityDays !== getDefaultValidity(before)) return after;
  return { ...after, validityDays: getDefaultValidity(after) };
}
