/** Minimum strength of new passphrases for files that can be attacked offline. Existing files are not checked. */

import { WizardError } from '../errors.ts';
import { t } from '../language.ts';

const MIN_CHARACTERS = 8;
const MIN_DIFFERENT = 4;

/** @returns the passphrase @throws WizardError `bad-input` if it is trivial to guess */
export function checkNewPassphrase(passphrase: string): string {
  const characters = [...passphrase.normalize('NFC').trim()];
  if (characters.length >= MIN_CHARACTERS && new Set(characters).size >= MIN_DIFFERENT) return passphrase;
  throw new WizardError('bad-input', t`The new passphrase is too easy to guess. Nothing was written.`, {
    why: t`Anyone with a copy of the file could brute-force a short passphrase.`,
    next: [t`Use at least ${MIN_CHARACTERS} characters, ${MIN_DIFFERENT} of them distinct. Several words work best.`],
  });
}
