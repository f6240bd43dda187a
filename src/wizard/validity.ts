/** How long certificates are valid unless the user says otherwise. */
import type { Answers } from './types.ts';

/**
 * 20 years. The hosts cannot renew certificates of the wizard's own CA, and an unattended cluster must keep running.
 */
export const OWN_CA_DAYS = 7300;

/** What a profile without `certificates.validityDays` means. */
const PROFILE_DEFAULT_DAYS = 1825;

/** The long default applies only to the wizard's own CA, because any other has a lifetime and a policy of its own. */
export const hasLongDefault = ({ caSource = 'self-signed', keepsValidity }: Answers): boolean =>
  caSource === 'self-signed' && keepsValidity !== true;

export const getDefaultValidity = (answers: Answers): number =>
  hasLongDefault(answers) ? OWN_CA_DAYS : PROFILE_DEFAULT_DAYS;

/**
 * After a change of the CA, a lifetime that equals the old CA's default becomes the new CA's default. Others are kept.
 */
export function updateProposedValidity(before: Answers, after: Answers): Answers {
  if (after.validityDays !== getDefaultValidity(before)) return after;
  return { ...after, validityDays: getDefaultValidity(after) };
}
