/** The lifetime of certificates that the wizard proposes: the profile's default for the chosen CA. */
import { getDefaultDays } from '../profile/validity.ts';
import type { Answers } from './types.ts';

export const choosesOwnCa = ({ caSource = 'self-signed', caUse }: Answers): boolean =>
  caSource === 'self-signed' || (caSource === 'existing' && caUse === 'intermediate');

export const getDefaultValidity = (answers: Answers): number => getDefaultDays(choosesOwnCa(answers));

/**
 * After a change of the CA, a lifetime that equals the old CA's default becomes the new CA's default. Others are kept.
 */
export function updateProposedValidity(before: Answers, after: Answers): Answers {
  if (after.validityDays !== getDefaultValidity(before)) return after;
  return { ...after, validityDays: getDefaultValidity(after) };
}
