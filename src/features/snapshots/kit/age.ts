/**
 * The age format (age-encryption.org/v1) with a passphrase. The package age-encryption does all but scrypt: its own is plain
 * JavaScript, which would block the screen and Ctrl-C for seconds on a small computer.
 */

import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { Decrypter, Encrypter, Stanza } from 'age-encryption';
import { deriveKey, SCRYPT_LOG_N } from '../../../state/pack.ts';

/** Opens one file, and says nothing about its passphrase. */
export type FileKey = Uint8Array;

const CIPHER = 'chacha20-poly1305';
/** Each wrapping key is used only once. */
const NONCE = Buffer.alloc(12);
const TAG_BYTES = 16;
const SALT_BYTES = 16;
const FILE_KEY_BYTES = 16;
/** As in the package. It takes 1 GiB. */
const MAX_SCRYPT_LOG_N = 20;

const deriveWrappingKey = (passphrase: string, salt: Uint8Array, logN: number): Promise<Buffer> =>
  deriveKey(passphrase, Buffer.concat([Buffer.from('age-encryption.org/v1/scrypt'), salt]), logN);

async function wrapFileKey(fileKey: FileKey, passphrase: string): Promise<Stanza[]> {
  const salt = randomBytes(SALT_BYTES);
  const cipher = createCipheriv(CIPHER, await deriveWrappingKey(passphrase, salt, SCRYPT_LOG_N), NONCE);
  const body = Buffer.concat([cipher.update(fileKey), cipher.final(), cipher.getAuthTag()]);
  return [new Stanza(['scrypt', salt.toBase64({ omitPadding: true }), String(SCRYPT_LOG_N)], body)];
}

/** @returns null if the passphrase is wrong @throws Error unless the only stanza is a valid one for a passphrase */
async function unwrapFileKey([stanza, ...others]: Stanza[], passphrase: string): Promise<FileKey | null> {
  const [, salt, logN] = /^scrypt (\S{22}) ([1-9]\d?)$/.exec(stanza?.args.join(' ') ?? '') ?? [];
  const isValid = salt !== undefined && others.length === 0 && Number(logN) <= MAX_SCRYPT_LOG_N;
  if (!isValid || stanza?.body.length !== FILE_KEY_BYTES + TAG_BYTES) throw new Error('invalid scrypt stanza');
  const key = await deriveWrappingKey(passphrase, Uint8Array.fromBase64(salt), Number(logN));
  const decipher = createDecipheriv(CIPHER, key, NONCE).setAuthTag(stanza.body.subarray(FILE_KEY_BYTES));
  try {
    return Buffer.concat([decipher.update(stanza.body.subarray(0, FILE_KEY_BYTES)), decipher.final()]);
  } catch {
    return null;
  }
}

export function encrypt(parts: AsyncIterable<Buffer>, passphrase: string): Promise<AsyncIterable<Uint8Array>> {
  const encrypter = new Encrypter();
  encrypter.addRecipient({ wrapFileKey: (fileKey) => wrapFileKey(fileKey, passphrase) });
  return encrypter.encrypt(ReadableStream.from(parts));
}

/**
 * @param start the beginning of a file, with its whole header
 * @returns undefined if the passphrase is wrong
 * @throws Error for a damaged header
 */
export async function unlock(start: Buffer, passphrase: string): Promise<FileKey | undefined> {
  const decrypter = new Decrypter();
  let isWrong = false;
  decrypter.addIdentity({
    async unwrapFileKey(stanzas) {
      const fileKey = await unwrapFileKey(stanzas, passphrase);
      isWrong = fileKey === null;
      return fileKey;
    },
  });
  return decrypter.decryptHeader(start).catch((thrown: unknown) => (isWrong ? undefined : Promise.reject(thrown)));
}

function createDecrypter(fileKey: FileKey): Decrypter {
  const decrypter = new Decrypter();
  decrypter.addIdentity({ unwrapFileKey: () => fileKey });
  return decrypter;
}

/** @param start as for {@link unlock} @throws Error for a damaged header, or the key of another file */
export async function verifyHeader(start: Buffer, fileKey: FileKey): Promise<void> {
  await createDecrypter(fileKey).decryptHeader(start);
}

/**
 * Yields only verified chunks, but only the last one shows that the file is complete.
 * @throws Error for a damaged file, or the key of another one
 */
export const decrypt = (parts: AsyncIterable<Buffer>, fileKey: FileKey): Promise<AsyncIterable<Uint8Array>> =>
  createDecrypter(fileKey).decrypt(ReadableStream.from(parts));
