/** Reads a snapshot file on this computer: checks its size and checksum, and reads its revision and members. */

import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { explainFileError } from '../../../base/regular-file.ts';
import { BoltError, type ReadAt } from '../../../etcd/bolt.ts';
import { findSizeProblem, readSnapshotContent, type SnapshotContent } from '../../../etcd/snapshot-file.ts';
import { SnapshotChecksum } from './checksum.ts';
import { type DataFile, getOrigin, openData, readFileParts, statData } from './data-file.ts';

export interface SnapshotFile extends SnapshotContent {
  bytes: number;
  /** SHA-256 of the whole file, hex. */
  checksum: string;
}

/**
 * Quick, because it does not verify the checksum.
 * @throws WizardError `bad-input` for a file that is cut off or is not a snapshot
 */
export async function readSnapshotFile(file: DataFile): Promise<Omit<SnapshotFile, 'checksum'>> {
  const path = getOrigin(file);
  try {
    const stats = await statData(file);
    if (stats.isDirectory()) throw createError(path, t`It is a directory.`);
    if (!stats.isFile()) throw createError(path, t`It is not a regular file.`);
    const problem = findSizeProblem(stats.size);
    if (problem !== undefined) throw createError(path, problem);
    return { ...(await readFileContent(file)), bytes: stats.size };
  } catch (thrown) {
    throw explainSnapshotError(path, thrown);
  }
}

/**
 * Reads the whole file, to verify its checksum.
 * @throws WizardError `bad-input` for a file that is cut off, damaged or not a snapshot
 */
export async function inspectSnapshotFile(file: DataFile): Promise<SnapshotFile> {
  const path = getOrigin(file);
  const content = await readSnapshotFile(file);
  try {
    const hash = new SnapshotChecksum();
    for await (const part of readFileParts(file)) hash.update(part);
    const checksum = hash.finish();
    if (checksum === undefined) throw createError(path, t`It is corrupt: its checksum does not match.`);
    return { ...content, checksum };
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
export const readFileContent = (file: DataFile): Promise<SnapshotContent> => withReader(file, readSnapshotContent);

export async function withReader<T>(file: DataFile, work: (read: ReadAt) => Promise<T>): Promise<T> {
  const { handle, close } = await openData(file);
  const read: ReadAt = async (position, length) => {
    const { buffer, bytesRead } = await handle.read({ buffer: Buffer.alloc(length), position });
    return buffer.subarray(0, bytesRead);
  };
  return work(read).finally(close);
}
