/** Parses a file that an external CA returned, in any common format. It does no I/O. */
import { asWizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { openPkcs12, type Pkcs12Content } from '../../pki/pkcs12-reader.ts';
import { readPkiFile } from '../../pki/pki-file.ts';

export interface CaResponse {
  name: string;
  /** DER, in the file's order. */
  certificates: Buffer[];
  /** The file has a private key, or a password-protected container that may hold one. */
  privateKey: boolean;
  /** The file is a signing request, not a certificate. */
  request: boolean;
  /** Why nothing, or not all of it, could be read. */
  problem?: string;
}

/** The content of a file that cannot be read. */
export const NOTHING = { certificates: [], privateKey: false, request: false };

/** Never throws: `problem` holds the reason for an unreadable file. */
export function parseCaResponse(name: string, bytes: Buffer): CaResponse {
  try {
    const { certificates, keys, pkcs12Files, others, hasRequest = false } = readPkiFile(bytes);
    const pkcs12Contents = pkcs12Files.map(openWithoutPassword);
    const allCertificates = [...certificates, ...pkcs12Contents.flatMap((each) => each?.certificates ?? [])];
    const privateKey = keys.length > 0 || pkcs12Contents.some((each) => each === undefined || each.keys.length > 0);
    const [otherContent] = others;
    const hasNothingKnown = allCertificates.length === 0 && !privateKey && !hasRequest;
    const needsPassword = pkcs12Contents.includes(undefined);
    return {
      name,
      certificates: allCertificates,
      privateKey,
      request: hasRequest,
      ...(hasNothingKnown &&
        otherContent !== undefined && { problem: t`It contains ${otherContent} but no certificate.` }),
      ...(needsPassword && {
        problem: t`This is a password-protected PKCS#12 file, which may contain a private key. Extract only the certificates: openssl pkcs12 -in FILE -nokeys -out FILE.pem`,
      }),
    };
  } catch (thrown) {
    const { message, why } = asWizardError(thrown);
    return { ...NOTHING, name, problem: [message, why].filter(Boolean).join(' ') };
  }
}

/** @returns undefined if it needs a password */
function openWithoutPassword(der: Buffer): Pkcs12Content | undefined {
  try {
    return openPkcs12(der, '');
  } catch {
    return undefined;
  }
}
