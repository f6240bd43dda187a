import { WizardError } from '../errors.ts';
import { t } from '../language.ts';

/**
 * The error for a user who skipped the prompt for a CA key's passphrase. It has the same code as a prompt that cannot
 * be shown, `no-terminal`.
 */
export const createSkippedPassphraseError = (
  what = t`The CA key needs a passphrase, but none was entered.`,
  why?: string,
): WizardError =>
  new WizardError('no-terminal', what, {
    why,
    next: [t`Try again and enter it, or pass it with --ca-passphrase-file FILE.`],
  });
