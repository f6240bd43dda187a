/**
 * Encrypts a cluster's profile and state into one file, a "pack", that only a passphrase opens. It serves a second
 * computer, or as a backup.
 */

import { createCipheriv, createDecipheriv, randomBytes, type ScryptOptions, scrypt } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { isObject } from '../base/objects.ts';
import { describeSizeLimit } from '../base/regular-file.ts';

export interface PackedCluster {
  name: string;
  /** The profile's text. */
  profile: string;
  /** The files of the state folder, by path. The pack stores them as base64. */
  files: Record<string, Buffer>;
}

/** First line of the file. After it: salt, nonce, tag, and the encrypted, compressed JSON. */
const MARK = Buffer.from('etcd-wizard cluster 1\n');
/** How a base64-encoded pack starts. The last two characters are cut off, because they depend on the version digit. */
const ENCODED_MARK = Buffer.from('etcd-wizard cluster ').toString('base64').slice(0, -2);
const SALT_OFFSET = MARK.length;
const NONCE_OFFSET = SALT_OFFSET + 16;
const TAG_OFFSET = NONCE_OFFSET + 12;
const CONTENT_OFFSET = TAG_OFFSET + 16;
/** 128 MiB and about half a second: what OWASP recommends. age's default takes twice that, which a Pi with 512 MB cannot spare. */
export const SCRYPT_LOG_N = 17;

export const deriveKey = (passphrase: string, salt: Buffer, logN = SCRYPT_LOG_N): Promise<Buffer> =>
  promisify<string, Buffer, number, ScryptOptions, Buffer>(scrypt)(
    passphrase.normalize('NFC'),
    salt,
    32, // bytes of the key
    // It takes a little more than N kB.
    { N: 2 ** logN, r: 8, p: 1, maxmem: 2 ** 20 + 2 ** (logN + 10) },
  );

const isContent = (value: unknown): value is Omit<PackedCluster, 'files'> & { files: Record<string, string> } =>
  isObject(value) &&
  typeof value.name === 'string' &&
  typeof value.profile === 'string' &&
  isObject(value.files) &&
  Object.values(value.files).every((content) => typeof content === 'string');

export async function sealCluster(cluster: PackedCluster, passphrase: string): Promise<Buffer> {
  const files = Object.fromEntries(
    Object.entries(cluster.files).map(([path, bytes]) => [path, bytes.toString('base64')]),
  );
  const json = JSON.stringify({ ...cluster, files });
  // Guard: no pack is written that `openCluster` would refuse.
  if (Buffer.byteLength(json) > MAX_BYTES.pack)
    throw new WizardError('state', t`Cannot pack the state of ${cluster.name}.`, {
      why: describeSizeLimit(MAX_BYTES.pack),
    });
  const content = await promisify<string, Buffer>(gzip)(json);
  const [salt, nonce] = [randomBytes(NONCE_OFFSET - SALT_OFFSET), randomBytes(TAG_OFFSET - NONCE_OFFSET)];
  const cipher = createCipheriv('aes-256-gcm', await deriveKey(passphrase, salt), nonce).setAAD(MARK);
  const encrypted = Buffer.concat([cipher.update(content), cipher.final()]);
  return Buffer.concat([MARK, salt, nonce, cipher.getAuthTag(), encrypted]);
}

export const isPacked = (bytes: Buffer): boolean => bytes.subarray(0, MARK.length).equals(MARK);

/** @returns why this version cannot read the packed cluster; undefined if the file is not a pack */
export function explainOtherPack(bytes: Buffer): string | undefined {
  // An editor may have added a byte-order mark or written UTF-16, a mail program base64.
  const start = bytes.toString('latin1', 0, 120).replace(/^(?:\u00ef\u00bb\u00bf|\u00ff\u00fe|\u00fe\u00ff)|\0/g, '');
  const text = start.startsWith(ENCODED_MARK) ? Buffer.from(start, 'base64').toString('latin1') : start;
  const [, version] = /^etcd-wizard cluster (\d{1,3})[\r\n]/.exec(text) ?? [];
  if (version === undefined || isPacked(bytes)) return undefined;
  return version === '1'
    ? t`An editor or email client modified it in transit. Copy it as a binary file.`
    : t`A newer etcd-wizard created it. Update etcd-wizard.`;
}

/**
 * The content is not validated.
 * @returns undefined for a wrong passphrase or a damaged file, which are indistinguishable
 */
export async function openCluster(bytes: Buffer, passphrase: string): Promise<PackedCluster | undefined> {
  if (bytes.length <= CONTENT_OFFSET) return undefined;
  const key = await deriveKey(passphrase, bytes.subarray(SALT_OFFSET, NONCE_OFFSET));
  try {
    const decipher = createDecipheriv('aes-256-gcm', key, bytes.subarray(NONCE_OFFSET, TAG_OFFSET)).setAAD(MARK);
    decipher.setAuthTag(bytes.subarray(TAG_OFFSET, CONTENT_OFFSET));
    const content = Buffer.concat([decipher.update(bytes.subarray(CONTENT_OFFSET)), decipher.final()]);
    const text = (
      await promisify<Buffer, object, Buffer>(gunzip)(content, { maxOutputLength: MAX_BYTES.pack })
    ).toString();
    const packed: unknown = JSON.parse(text);
    if (!isContent(packed)) return undefined;
    const { name, profile, files } = packed;
    const decodedFiles = Object.entries(files).map(
      ([path, encoded]) => [path, Buffer.from(encoded, 'base64')] as const,
    );
    return { name, profile, files: Object.fromEntries(decodedFiles) };
  } catch {
    return undefined;
  }
}
