/**
 * After a theft, no stolen certificate may chain up to the new CA. A different CA certificate is not enough for that: it
 * may have the old key, or be the old CA's parent. Every `--stolen` run checks this, unless the wizard creates the new CA itself.
 */

import { X509Certificate } from 'node:crypto';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';

const parseAll = (pem: string): X509Certificate[] =>
  (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map(
    (each) => new X509Certificate(each),
  );

/**
 * @param oldPem the CAs that members trust, and those above them
 * @throws WizardError `bad-input` if the new CA has the key of one of them, has signed one, or cannot be compared
 */
export function assertUnrelated(name: string, newPem: string, oldPem: string): void {
  const oldCas = parseAll(oldPem);
  if (oldCas.length === 0)
    throw new WizardError('bad-input', t`${name} may accept the stolen certificates.`, {
      why: t`This computer does not have the old CA’s certificate, so it cannot compare the two.`,
    });
  const isRelated = ({ publicKey }: X509Certificate) =>
    oldCas.some((each) => each.publicKey.equals(publicKey) || each.verify(publicKey));
  if (parseAll(newPem).some(isRelated))
    throw new WizardError('bad-input', t`${name} would still accept the stolen certificates.`, {
      why: t`It is the old CA, has the same key, or is above it in the chain.`,
    });
}
