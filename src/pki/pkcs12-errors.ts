import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';

export const createWrongPasswordError = (): WizardError =>
  new WizardError('pki', t`Incorrect password for this PKCS#12 file.`, {
    why: t`The password did not unlock the file.`,
    next: [t`Try again; it is case-sensitive.`],
  });

/** @param option an option that the recommended openssl command needs for this file, followed by a space */
export const createUnreadableError = (why: string, cause?: unknown, option = ''): WizardError =>
  new WizardError('bad-input', t`This PKCS#12 file cannot be read.`, {
    why,
    next: [t`Convert it to PEM and use that file instead:`, `openssl pkcs12 ${option}-in FILE -out FILE.pem`],
    cause,
  });
