/** Decrypts what a password protects in PKCS#12: PBES2, and the schemes that programs used before it. */

import { createDecipheriv, pbkdf2Sync } from 'node:crypto';
import rc2 from 'node-forge/lib/rc2.js';
import util from 'node-forge/lib/util.js';
import { t } from '../base/language.ts';
import { type Der, readOctets, readOid, readSequence, readSmallInteger, TAG } from './der-reader.ts';
import { OID } from './oids.ts';
import { createUnreadableError, createWrongPasswordError } from './pkcs12-errors.ts';
import { deriveKey } from './pkcs12-kdf.ts';

/** More than any program writes. Limits the work on malicious files. */
const MAX_ITERATIONS = 1_000_000;
/**
 * Limit for a derived key or a MAC, in bytes: that of the longest digest. Each further block would cost all iterations
 * again.
 */
export const MAX_LENGTH = 64;

export const HMACS: Readonly<Record<string, string>> = {
  '1.2.840.113549.2.7': 'sha1',
  '1.2.840.113549.2.8': 'sha224',
  [OID.hmacWithSha256]: 'sha256',
  '1.2.840.113549.2.10': 'sha384',
  '1.2.840.113549.2.11': 'sha512',
};
const CIPHERS: Readonly<Record<string, { cipher: string; length: number }>> = {
  '1.2.840.113549.3.7': { cipher: 'des-ede3-cbc', length: 24 },
  '2.16.840.1.101.3.4.1.2': { cipher: 'aes-128-cbc', length: 16 },
  '2.16.840.1.101.3.4.1.22': { cipher: 'aes-192-cbc', length: 24 },
  [OID.aes256Cbc]: { cipher: 'aes-256-cbc', length: 32 },
};
/** PKCS#12's own schemes, which derive key and initial vector with SHA-1 (RFC 7292, appendix C). */
const OLD_CIPHERS: Readonly<Record<string, { cipher: 'des-ede3-cbc' | 'des-ede-cbc' | 'rc2'; length: number }>> = {
  '1.2.840.113549.1.12.1.3': { cipher: 'des-ede3-cbc', length: 24 },
  '1.2.840.113549.1.12.1.4': { cipher: 'des-ede-cbc', length: 16 },
  '1.2.840.113549.1.12.1.5': { cipher: 'rc2', length: 16 },
  '1.2.840.113549.1.12.1.6': { cipher: 'rc2', length: 5 },
};

/** @throws WizardError `bad-input` above the limit */
export function readIterations(count: Der | undefined): number {
  const iterations = readSmallInteger(count);
  if (iterations < 1 || iterations > MAX_ITERATIONS)
    throw createUnreadableError(t`Its password would require ${iterations} hash iterations.`);
  return iterations;
}

/** @param length of the key in bytes, unless the parameters set it */
export function derivePbkdf2(derivation: Der | undefined, passphrase: string, length: number): Buffer {
  const [id, parameters] = readSequence(derivation);
  const [salt, count, ...optional] = readSequence(parameters);
  const keyLength = optional.find(({ tag }) => tag === TAG.integer);
  // The pseudorandom function is optional too. Its default is HMAC-SHA1.
  const prf = optional.find(({ tag }) => tag === TAG.sequence);
  const hash = prf === undefined ? 'sha1' : HMACS[readOid(readSequence(prf)[0])];
  if (readOid(id) !== OID.pbkdf2 || hash === undefined)
    throw createUnreadableError(t`It uses an unknown key derivation function.`);
  const bytes = keyLength === undefined ? length : Math.min(readSmallInteger(keyLength), MAX_LENGTH);
  return pbkdf2Sync(passphrase, readOctets(salt), readIterations(count), bytes, hash);
}

/**
 * @param passphrase as the user typed it, which PBES2 uses
 * @param encodedPassphrase the same in the encoding of PKCS#12's own, older schemes
 */
export function decryptContent(
  algorithm: Der | undefined,
  encrypted: Buffer,
  passphrase: string,
  encodedPassphrase: Buffer,
): Buffer {
  const [id, parameters] = readSequence(algorithm);
  // In PBES2 the two parameters are the key derivation and the cipher. In the old schemes they are the salt and the
  // iteration count.
  const [first, second] = readSequence(parameters);
  const scheme = readOid(id);
  if (scheme === OID.pbes2) {
    const [cipherId, iv] = readSequence(second);
    const cipherInfo = CIPHERS[readOid(cipherId)];
    if (cipherInfo === undefined)
      throw createUnreadableError(t`It is encrypted with an unknown cipher (${readOid(cipherId)}).`);
    return decipher(cipherInfo.cipher, derivePbkdf2(first, passphrase, cipherInfo.length), readOctets(iv), encrypted);
  }
  const oldScheme = OLD_CIPHERS[scheme];
  if (oldScheme === undefined) throw createUnreadableError(t`It uses an unknown encryption scheme (${scheme}).`);
  const options = {
    algorithm: 'sha1',
    password: encodedPassphrase,
    salt: readOctets(first),
    iterations: readIterations(second),
  };
  const key = deriveKey({ ...options, use: 'key', length: oldScheme.length });
  const iv = deriveKey({ ...options, use: 'iv', length: 8 });
  if (oldScheme.cipher === 'rc2') return decipherRc2(key, iv, encrypted);
  // Two-key triple DES is three-key triple DES with the first key again.
  const tripleDesKey = oldScheme.cipher === 'des-ede-cbc' ? Buffer.concat([key, key.subarray(0, 8)]) : key;
  return decipher('des-ede3-cbc', tripleDesKey, iv, encrypted);
}

function decipher(cipher: string, key: Buffer, iv: Buffer, encrypted: Buffer): Buffer {
  try {
    const stream = createDecipheriv(cipher, key, iv);
    return Buffer.concat([stream.update(encrypted), stream.final()]);
  } catch {
    // Wrong padding: the only sign of a wrong password in a file without a MAC.
    throw createWrongPasswordError();
  }
}

function decipherRc2(key: Buffer, iv: Buffer, encrypted: Buffer): Buffer {
  const stream = rc2.createDecryptionCipher(key.toString('latin1'), key.length * 8);
  stream.start(iv.toString('latin1'));
  stream.update(util.createBuffer(encrypted.toString('latin1')));
  if (!stream.finish()) throw createWrongPasswordError();
  return Buffer.from(stream.output.getBytes(), 'latin1');
}
