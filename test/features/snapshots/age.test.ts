/** A kit's encryption, against the package's own implementation of the whole format. */
import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { Decrypter, Encrypter } from 'age-encryption';
import { expect, it } from 'vitest';
import { decrypt, encrypt, type FileKey, unlock } from '../../../src/features/snapshots/kit/age.ts';

const CHUNK = 65_536;
const SEALED_CHUNK = CHUNK + 16;

async function* split(bytes: Uint8Array): AsyncGenerator<Buffer, void> {
  for (let at = 0; at < bytes.length; at += 50_001) yield Buffer.from(bytes.subarray(at, at + 50_001));
}

async function encryptWithPackage(plaintext: Buffer): Promise<{ file: Buffer; key: FileKey }> {
  const encrypter = new Encrypter();
  encrypter.setPassphrase('secret');
  encrypter.setScryptWorkFactor(1);
  const file = Buffer.from(await encrypter.encrypt(plaintext));
  return { file, key: await createDecrypter().decryptHeader(file) };
}

function createDecrypter(): Decrypter {
  const decrypter = new Decrypter();
  decrypter.addPassphrase('secret');
  return decrypter;
}

it('writes a file that the package opens with the passphrase', async () => {
  const plaintext = randomBytes(2 * CHUNK);
  const file = await buffer(await encrypt(split(plaintext), 'secret'));
  expect(plaintext.equals(await createDecrypter().decrypt(file))).toBe(true);
});

it.each([0, 1, CHUNK - 1, CHUNK, CHUNK + 1, 3 * CHUNK])('reads %i bytes that the package wrote', async (size) => {
  const plaintext = randomBytes(size);
  const { file, key } = await encryptWithPackage(plaintext);
  expect(plaintext.equals(await buffer(await decrypt(split(file), key)))).toBe(true);
});

it('unlocks a file only with its passphrase, and refuses a work factor that would exhaust the memory', async () => {
  const { file, key } = await encryptWithPackage(Buffer.alloc(0));
  expect(await unlock(file, 'secret')).toEqual(Buffer.from(key));
  expect(await unlock(file, 'other')).toBeUndefined();
  const costly = Buffer.from(file.toString('latin1').replace(' 1\n', ' 21\n'), 'latin1');
  await expect(unlock(costly, 'secret')).rejects.toThrow('invalid scrypt stanza');
});

const flip = (file: Buffer, at: number) => Buffer.from(file.with(at, (file.at(at) ?? 0) ^ 1));

it.each<[string, (file: Buffer) => Buffer]>([
  ['without its last chunk', (file) => file.subarray(0, -SEALED_CHUNK)],
  ['without any chunk', (file) => file.subarray(0, -3 * SEALED_CHUNK)],
  ['with a part of a tag as its last chunk', (file) => file.subarray(0, 4 - SEALED_CHUNK)],
  ['with a byte after its end', (file) => Buffer.concat([file, Buffer.alloc(1)])],
  ['with a changed header', (file) => flip(file, 35)],
  ['with a changed chunk', (file) => flip(file, CHUNK)],
  [
    'with a chunk left out',
    (file) => Buffer.concat([file.subarray(0, -2 * SEALED_CHUNK), file.subarray(-SEALED_CHUNK)]),
  ],
])('refuses a file %s', async (_, damage) => {
  const { file, key } = await encryptWithPackage(randomBytes(3 * CHUNK));
  await expect(decrypt(split(damage(file)), key).then(buffer)).rejects.toThrow();
});
