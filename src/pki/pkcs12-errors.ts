import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';

export const createWrongPasswordError = (): WizardError =>
  new WizardError('pki', t`The password of this PKCS#12 file is wrong.`, {
    why: t`The file could not be opened with it.`,
    next: [t`Try again; upper and lower case matter.`],
  });

/** @param option of openssl, without which it cannot read the file either */
export const createUnreadableError = (why: string, cause?: unknown, option = ''): WizardError =>
  new WizardError('bad-input', t`This PKCS#12 file cannot be read.`, {
    why,
    next: [t`Write it as PEM and name that file instead:`, `openssl pkcs12 ${option}-in FILE -out FILE.pem`],
    cause,
  });
