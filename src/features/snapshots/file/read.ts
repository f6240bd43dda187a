/** Reads a snapshot file on this computer: checks its size and checksum, and reads its revision and members. */

import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { explainFileError } from '../../../base/regular-file.ts';
import { BoltError, type ReadAt } from '../../../etcd/bolt.ts';
import {
  CHECKSUM_BYTES,
  findSizeProblem,
  readSnapshotContent,
  type SnapshotContent,
} from '../../../etcd/snapshot-file.ts';

export interface SnapshotFile extends SnapshotContent {
  bytes: number;
  /** SHA-256 of the whole file, hex. */
  checksum: string;
}

/**
 * Quick, because it does not verify the checksum.
 * @throws WizardError `bad-input` for a file that is cut off or is not a snapshot
 */
export async function readSnapshotFile(path: string): Promise<Omit<SnapshotFile, 'checksum'>> {
  try {
    const stats = await stat(path);
    if (stats.isDirectory()) throw createError(path, t`It is a directory.`);
    if (!stats.isFile()) throw createError(path, t`It is not a regular file.`);
    const problem = findSizeProblem(stats.size);
    if (problem !== undefined) throw createError(path, problem);
    return { ...(await readFileContent(path)), bytes: stats.size };
  } catch (thrown) {
    throw explainSnapshotError(path, thrown);
  }
}

/**
 * Reads the whole file, to verify its checksum.
 * @throws WizardError `bad-input` for a file that is cut off, damaged or not a snapshot
 */
export async function inspectSnapshotFile(path: string): Promise<SnapshotFile> {
  const content = await readSnapshotFile(path);
  try {
    const hash = createHash('sha256');
    // A snapshot ends with the SHA-256 of all bytes before it. Any part may be the last, so its tail is held back from the hash.
    let tail = Buffer.alloc(0);
    for await (const part of readFileParts(path, () => undefined)) {
      const unhashed = Buffer.concat([tail, part]);
      hash.update(unhashed.subarray(0, -CHECKSUM_BYTES));
      tail = unhashed.subarray(-CHECKSUM_BYTES);
    }
    if (!hash.copy().digest().equals(tail)) throw createError(path, t`It is corrupt: its checksum does not match.`);
    return { ...content, checksum: hash.update(tail).digest('hex') };
  } catch (thrown) {
    throw explainSnapshotError(path, thrown);
  }
}

const createError = (path: string, why: string | undefined, cause?: unknown): WizardError =>
  new WizardError('bad-input', t`${path} cannot be restored.`, {
    why,
    next: [t`Use another file. You can create one with "etcd-wizard snapshot save" or "etcdctl snapshot save".`],
    cause,
  });

/** Turns an error from reading the file into a WizardError `bad-input`. A WizardError is returned as it is. */
export function explainSnapshotError(path: string, thrown: unknown): WizardError {
  if (thrown instanceof WizardError) return thrown;
  const why = thrown instanceof BoltError ? thrown.message : explainFileError(thrown).why;
  return createError(path, why, thrown);
}

/** @throws BoltError */
export async function readFileContent(path: string): Promise<SnapshotContent> {
  const handle = await open(path, 'r');
  const read: ReadAt = async (position, length) => {
    const { buffer, bytesRead } = await handle.read({ buffer: Buffer.alloc(length), position });
    return buffer.subarray(0, bytesRead);
  };
  return readSnapshotContent(read).finally(() => handle.close());
}

/** @param report gets the number of bytes that were consumed so far */
export async function* readFileParts(path: string, report: (sent: number) => void): AsyncGenerator<Buffer, void> {
  let sent = 0;
  for await (const part of createReadStream(path, { highWaterMark: 1 << 18 }) as AsyncIterable<Buffer>) {
    yield part;
    sent += part.length;
    report(sent);
  }
}
