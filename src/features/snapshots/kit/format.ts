/**
 * The file of a recovery kit: a tar archive, encrypted in the age format (age-encryption.org/v1) with a passphrase. It holds
 * `profile.yaml`, the state files below `state/`, and `snapshot.db`. Memory use does not depend on the snapshot's size.
 */

import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { MAX_BYTES } from '../../../base/limits.ts';
import { readTar, streamTar } from '../../../engine/archive/stream.ts';
import type { PackedCluster } from '../../../state/pack.ts';
import { type DataFile, readFileParts, statData } from '../file/data-file.ts';
import { Spool, type Target } from '../file/spool.ts';
import { decrypt, encrypt, type FileKey, unlock, verifyHeader } from './age.ts';

const PROFILE = 'profile.yaml';
const STATE_FOLDER = 'state/';
const SNAPSHOT = 'snapshot.db';

export type KitContent = Pick<PackedCluster, 'profile' | 'files'>;

export type KitKey = FileKey;

/** @returns the encrypted file, not yet published @throws WizardError `state`; the signal's reason */
export async function writeKit(
  { profile, files, snapshot }: KitContent & { snapshot: DataFile },
  { passphrase, target, signal }: { passphrase: string; target: Target; signal: AbortSignal },
): Promise<Spool> {
  const toEntry = (name: string, bytes: Buffer) => ({ name, size: bytes.length, read: () => Readable.from([bytes]) });
  const { size } = await statData(snapshot);
  // The small files come first, so that age still yields them from a file that was cut off.
  const entries = [
    toEntry(PROFILE, Buffer.from(profile)),
    ...Object.entries(files).map(([path, bytes]) => toEntry(`${STATE_FOLDER}${path}`, bytes)),
    { name: SNAPSHOT, size, read: () => readFileParts(snapshot) },
  ];
  return Spool.fill(target, size, async (spool) => {
    for await (const part of await encrypt(streamTar(entries), passphrase)) {
      signal.throwIfAborted();
      spool.write(part);
    }
  });
}

/** The header is far shorter than the first part of a file. */
async function readHeader(path: string): Promise<Buffer> {
  for await (const part of readFileParts(path)) return part;
  return Buffer.alloc(0);
}

/** @returns undefined if the passphrase is wrong @throws WizardError `bad-input` for a damaged file */
export async function unlockKit(path: string, passphrase: string): Promise<KitKey | undefined> {
  try {
    return await unlock(await readHeader(path), passphrase);
  } catch (cause) {
    throw createDamageError(path, cause);
  }
}

export const isKeyOfKit = async (path: string, key: KitKey): Promise<boolean> =>
  verifyHeader(await readHeader(path), key).then(
    () => true,
    () => false,
  );

/**
 * Reads the kit to its end, because only the last bytes show that it is complete. The content is not validated.
 * @param snapshot receives the snapshot; without it, the snapshot is only checked
 * @throws WizardError `bad-input` for a damaged file, `state`; the signal's reason
 */
export async function readKit(
  path: string,
  key: KitKey,
  { snapshot, signal }: { snapshot?: Spool; signal: AbortSignal },
): Promise<KitContent> {
  const files = new Map<string, Buffer>();
  let hasSnapshot = false;
  let smallBytes = 0;
  try {
    for await (const { name, size, parts } of readTar(await decrypt(readFileParts(path), key))) {
      if (name === SNAPSHOT && !hasSnapshot) {
        hasSnapshot = true;
        for await (const part of parts) {
          signal.throwIfAborted();
          snapshot?.write(part);
        }
        continue;
      }
      smallBytes += size + name.length;
      if (smallBytes > MAX_BYTES.pack) throw createDamageError(path);
      files.set(name, await buffer(parts));
    }
  } catch (thrown) {
    throw signal.aborted || thrown instanceof WizardError ? thrown : createDamageError(path, thrown);
  }
  const profile = files.get(PROFILE);
  if (profile === undefined || !hasSnapshot) throw createDamageError(path);
  const stateFiles = [...files].flatMap(([name, bytes]) =>
    name.startsWith(STATE_FOLDER) ? [[name.slice(STATE_FOLDER.length), bytes] as const] : [],
  );
  return { profile: profile.toString(), files: Object.fromEntries(stateFiles) };
}

const createDamageError = (path: string, cause?: unknown): WizardError =>
  new WizardError('bad-input', t`${path} could not be opened.`, {
    why: t`It is cut off, damaged or not a recovery kit. Nothing was changed.`,
    next: [t`Copy the file again, or use another kit.`],
    cause,
  });
