/** CAs that Vault’s own certificate is verified with, where the profile names them. */

import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { explainFileError, readRegularFile } from '../../base/regular-file.ts';
import { formatDay } from '../../base/time.ts';
import { type Certificate, parseCertificates, toCertificatePem } from '../../pki/certificate.ts';
import { getValidity } from '../../pki/expiry.ts';
import { expandHome } from '../../state/paths.ts';
import { VaultError } from './errors.ts';

/**
 * Reads `ca.vault.caFile`; only its CAs are trusted then, as with VAULT_CACERT of the `vault` command.
 * @param now epoch milliseconds
 * @returns PEM texts
 * @throws VaultError `ca-file`
 */
export async function readTrustedCas(path: string, now: number): Promise<string[]> {
  const createFileError = (why: string, next: readonly string[], cause?: unknown) =>
    new VaultError('ca-file', t`Cannot use ca.vault.caFile: ${path}`, {
      why,
      next: [...next, t`It must be the PEM certificate of the CA that signed Vault’s own certificate.`],
      cause,
    });
  let certificates: Certificate[];
  try {
    certificates = parseCertificates((await readRegularFile(expandHome(path), MAX_BYTES.pem)).bytes.toString('utf8'));
  } catch (cause) {
    const { why, next } = explainFileError(cause);
    throw createFileError(why, next, cause);
  }
  const [first, ...others] = certificates;
  if (first !== undefined && others.length === 0 && getValidity(first.info, now) === 'expired')
    throw createFileError(t`Its certificate expired on ${formatDay(first.info.notAfter)}.`, []);
  return certificates.map((each) => toCertificatePem(each).trim());
}
