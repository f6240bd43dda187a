/** Reads private keys from PEM, compares them with certificates, and encrypts them with a passphrase. */

import { createPrivateKey, type KeyObject } from 'node:crypto';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { parseCertificates } from './certificate.ts';
import { readOid, readSequence } from './der-reader.ts';
import { derivePublicKey, exportPrivateKey } from './keys.ts';
import { encryptPkcs8 } from './pbes2.ts';
import { type PemBlock, readPem, toPem } from './pem.ts';

/** A private key as a file holds it. A secret, encrypted or not. */
export interface KeyFile {
  encrypted: boolean;
  /** @throws WizardError `pki` when the passphrase is wrong, `bad-input` when the key cannot be read */
  open(passphrase?: string): KeyObject;
}

/**
 * Ciphers that OpenSSL 3 has in its legacy provider only. Without this check such a key looks like a wrong passphrase. In PKCS#8:
 * PBES1 with DES or RC2, and PKCS#12's own schemes with RC4 or RC2.
 */
const LEGACY_SCHEMES = /^(1\.2\.840\.113549\.1\.5\.(1|3|4|6|10|11)|1\.2\.840\.113549\.1\.12\.1\.(1|2|5|6))$/;
const LEGACY_CIPHERS = /^(DES-CBC|RC\d|IDEA|BF|CAST)/;

export function parseKeyBlock({ label, der, headers }: PemBlock): KeyFile {
  if (label === 'OPENSSH PRIVATE KEY')
    return createUnusableKey(t`It is in OpenSSH format.`, 'cp FILE FILE.pem && ssh-keygen -p -m PEM -f FILE.pem');
  const cipher = /^DEK-Info: ([A-Z0-9-]+)/m.exec(headers.join('\n'))?.[1];
  const encrypted = label === 'ENCRYPTED PRIVATE KEY' || cipher !== undefined;
  const convertCommand = 'openssl pkcs8 -topk8 -provider legacy -provider default -in FILE -out FILE.new';
  if (cipher !== undefined && LEGACY_CIPHERS.test(cipher))
    return createUnusableKey(t`It is encrypted with ${cipher}, which is obsolete.`, convertCommand);
  if (label === 'ENCRYPTED PRIVATE KEY' && LEGACY_SCHEMES.test(readScheme(der)))
    return createUnusableKey(t`It uses obsolete encryption (DES or RC2).`, convertCommand);
  // Rebuilds the block for node:crypto. The headers of an old encrypted key go after the BEGIN line, followed by an
  // empty line.
  const pem = toPem(label, der).replace('\n', `\n${headers.length > 0 ? `${headers.join('\n')}\n\n` : ''}`);
  return {
    encrypted,
    open: (passphrase) => {
      try {
        return createPrivateKey(encrypted ? { key: pem, passphrase: passphrase ?? '' } : pem);
      } catch (cause) {
        if (!encrypted) throw createUnreadableKeyError(t`It is corrupt or of an unknown type.`, [], cause);
        // No `cause`: openssl names padding or ASN.1, depending on the bytes that the wrong passphrase produced.
        throw new WizardError('pki', t`Incorrect passphrase for this key.`, {
          why: t`The passphrase did not unlock the key.`,
          next: [t`Try again; it is case-sensitive.`],
        });
      }
    },
  };
}

/** Reads the encryption scheme of an EncryptedPrivateKeyInfo; empty when it is damaged. */
function readScheme(der: Buffer): string {
  try {
    return readOid(readSequence(readSequence(der)[0])[0]);
  } catch {
    return '';
  }
}

/**
 * A key whose `open` always throws. It counts as unencrypted, so that the user is not asked for a useless passphrase.
 */
const createUnusableKey = (why: string, command: string): KeyFile => ({
  encrypted: false,
  open: () => {
    throw createUnreadableKeyError(why, [t`Re-export it and use that file instead:`, command]);
  },
});

const createUnreadableKeyError = (why: string, next: string[], cause?: unknown): WizardError =>
  new WizardError('bad-input', t`This private key cannot be read.`, { why, next, cause });

/** Finds the key among other blocks: openssl writes EC PARAMETERS before some keys, and a file may hold its certificate too. */
function findKey(keyPem: string): KeyFile {
  const blocks = readPem(keyPem, t`private key`);
  const block = blocks.find(({ label }) => label.endsWith('PRIVATE KEY'));
  if (block) return parseKeyBlock(block);
  const label = blocks[0]?.label ?? '';
  if (label !== 'CERTIFICATE')
    throw new WizardError('bad-input', t`This is not a private key: its PEM type is ${label}.`);
  throw new WizardError('bad-input', t`This is a certificate, not a private key.`, {
    why: t`The certificate and its key were probably swapped.`,
  });
}

/** Reads an unencrypted private key: PKCS#8, PKCS#1 or SEC 1. @throws WizardError `bad-input` */
export function readPrivateKey(keyPem: string): KeyObject {
  const key = findKey(keyPem);
  if (!key.encrypted) return key.open();
  throw new WizardError('bad-input', t`This private key is passphrase-protected.`, {
    why: t`Unlock it with its passphrase first.`,
  });
}

/** base64 SubjectPublicKeyInfo, as in CertificateInfo.publicKey. @throws WizardError `bad-input` */
export const readPublicKey = (keyPem: string): string => derivePublicKey(readPrivateKey(keyPem));

/** True when the key belongs to the first certificate. @throws WizardError `bad-input` when either cannot be read */
export const hasMatchingKey = (certificatePem: string, keyPem: string): boolean => {
  const key = readPrivateKey(keyPem);
  return parseCertificates(certificatePem)[0].x509.checkPrivateKey(key);
};

export const isEncryptedKey = (keyPem: string): boolean =>
  /-----BEGIN ENCRYPTED PRIVATE KEY-----|^Proc-Type: 4,ENCRYPTED/m.test(keyPem);

/**
 * Writes PKCS#8 under AES-256 with 600,000 rounds of PBKDF2, which openssl and Node read. openssl's default of 2048
 * rounds hardly slows a GPU attack.
 * @throws WizardError `bad-input` when the passphrase is empty or the key cannot be read
 */
export function encryptKey(keyPem: string, passphrase: string): string {
  if (passphrase === '') throw new WizardError('bad-input', t`The passphrase is empty.`);
  return toPem('ENCRYPTED PRIVATE KEY', encryptPkcs8(readPrivateKey(keyPem), passphrase, 600_000));
}

/**
 * Opens a key from {@link encryptKey}, openssl or ssh-keygen; an unencrypted key comes back as PKCS#8.
 * @throws WizardError `pki` when the passphrase is wrong, `bad-input` when the key cannot be read
 */
export const decryptKey = (keyPem: string, passphrase: string): string =>
  exportPrivateKey(findKey(keyPem).open(passphrase));
