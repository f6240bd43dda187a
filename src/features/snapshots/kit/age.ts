/**
 * The age format (age-encryption.org/v1) with a passphrase. The package age-encryption writes and verifies the header. Its ciphers
 * are plain JavaScript, which is slow and blocks the screen, so Node's do the rest.
 */

import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { Decrypter, Encrypter, Stanza } from 'age-encryption';
import { deriveKey, SCRYPT_LOG_N } from '../../../state/pack.ts';

/** Opens one file, and says nothing about its passphrase. */
export type FileKey = Uint8Array;

const CIPHER = 'chacha20-poly1305';
const CHUNK_BYTES = 64 * 1024;
const TAG_BYTES = 16;
const SALT_BYTES = 16;
const FILE_KEY_BYTES = 16;
/** As in the package. It takes 1 GiB. */
const MAX_SCRYPT_LOG_N = 20;
/** The header's last line, which has its MAC, begins with this. */
const MAC_MARK = '\n--- ';

/** A chunk's nonce is its number in 11 bytes, and a byte that marks the last chunk. */
function toNonce(index: number, isLast: boolean): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUIntBE(index, 5, 6);
  nonce.writeUInt8(Number(isLast), 11);
  return nonce;
}

/** @returns the ciphertext and its tag */
function seal(key: Buffer, nonce: Buffer, plaintext: Uint8Array): Buffer[] {
  const cipher = createCipheriv(CIPHER, key, nonce);
  const ciphertext = cipher.update(plaintext);
  cipher.final();
  return [ciphertext, cipher.getAuthTag()];
}

/** @throws Error if the tag is wrong */
function unseal(key: Buffer, nonce: Buffer, sealed: Buffer): Buffer {
  const decipher = createDecipheriv(CIPHER, key, nonce, { authTagLength: TAG_BYTES });
  decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
  const plaintext = decipher.update(sealed.subarray(0, -TAG_BYTES));
  decipher.final();
  return plaintext;
}

const derivePayloadKey = (fileKey: FileKey, salt: Buffer): Buffer =>
  Buffer.from(hkdfSync('sha256', fileKey, salt, 'payload', 32));

/** Only the last chunk may be shorter. Each is valid until the next one is requested. */
async function* splitIntoChunks(parts: AsyncIterable<Buffer>, bytes: number) {
  const chunk = Buffer.alloc(bytes);
  let [filled, index] = [0, 0];
  for await (const part of parts)
    for (let offset = 0; offset < part.length;) {
      if (filled === bytes) {
        yield { chunk, index: index++, isLast: false };
        filled = 0;
      }
      const copied = part.copy(chunk, filled, offset);
      filled += copied;
      offset += copied;
    }
  yield { chunk: chunk.subarray(0, filled), index, isLast: true };
}

const deriveWrappingKey = (passphrase: string, salt: Uint8Array, logN: number): Promise<Buffer> =>
  deriveKey(passphrase, Buffer.concat([Buffer.from('age-encryption.org/v1/scrypt'), salt]), logN);

async function createHeader(passphrase: string): Promise<{ header: Uint8Array; fileKey: FileKey }> {
  const salt = randomBytes(SALT_BYTES);
  const key = await deriveWrappingKey(passphrase, salt, SCRYPT_LOG_N);
  const args = ['scrypt', salt.toBase64({ omitPadding: true }), String(SCRYPT_LOG_N)];
  const { promise, resolve } = Promise.withResolvers<FileKey>();
  const encrypter = new Encrypter();
  encrypter.addRecipient({
    wrapFileKey(fileKey) {
      resolve(fileKey);
      return [new Stanza(args, Buffer.concat(seal(key, toNonce(0, false), fileKey)))];
    },
  });
  const emptyFile = await encrypter.encrypt('');
  return { header: emptyFile.subarray(0, -SALT_BYTES - TAG_BYTES), fileKey: await promise };
}

export async function* encrypt(parts: AsyncIterable<Buffer>, passphrase: string): AsyncGenerator<Buffer, void> {
  const { header, fileKey } = await createHeader(passphrase);
  const salt = randomBytes(SALT_BYTES);
  const key = derivePayloadKey(fileKey, salt);
  yield Buffer.concat([header, salt]);
  for await (const { chunk, index, isLast } of splitIntoChunks(parts, CHUNK_BYTES))
    yield* seal(key, toNonce(index, isLast), chunk);
}

/** @returns null if the passphrase is wrong @throws Error unless the only stanza is a valid one for a passphrase */
async function unwrapFileKey([stanza, ...others]: Stanza[], passphrase: string): Promise<FileKey | null> {
  const [, salt, logN] = /^scrypt (\S{22}) ([1-9]\d?)$/.exec(stanza?.args.join(' ') ?? '') ?? [];
  const isValid = salt !== undefined && others.length === 0 && Number(logN) <= MAX_SCRYPT_LOG_N;
  if (!isValid || stanza?.body.length !== FILE_KEY_BYTES + TAG_BYTES) throw new Error('invalid scrypt stanza');
  const key = await deriveWrappingKey(passphrase, Uint8Array.fromBase64(salt), Number(logN));
  try {
    return unseal(key, toNonce(0, false), Buffer.from(stanza.body));
  } catch {
    return null;
  }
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

/** @param start as for {@link unlock} @throws Error for a damaged header, or the key of another file */
export async function verifyHeader(start: Buffer, fileKey: FileKey): Promise<void> {
  const decrypter = new Decrypter();
  decrypter.addIdentity({ unwrapFileKey: () => fileKey });
  await decrypter.decryptHeader(start);
}

/**
 * Yields only verified chunks, but only the last one shows that the file is complete.
 * @param parts the first one has the whole header and the salt after it
 * @throws Error for a damaged file, or the key of another one
 */
export async function* decrypt(parts: AsyncGenerator<Buffer, void>, fileKey: FileKey): AsyncGenerator<Buffer, void> {
  try {
    const { value: start = Buffer.alloc(0) } = await parts.next();
    await verifyHeader(start, fileKey);
    const saltOffset = start.indexOf('\n', start.indexOf(MAC_MARK) + 1) + 1;
    const key = derivePayloadKey(fileKey, start.subarray(saltOffset, saltOffset + SALT_BYTES));
    const readPayload = async function* () {
      yield start.subarray(saltOffset + SALT_BYTES);
      yield* parts;
    };
    for await (const { chunk, index, isLast } of splitIntoChunks(readPayload(), CHUNK_BYTES + TAG_BYTES)) {
      if (index > 0 && chunk.length === TAG_BYTES) throw new Error('only an empty file may end with an empty chunk');
      yield unseal(key, toNonce(index, isLast), chunk);
    }
  } finally {
    await parts.return();
  }
}
