/** Checks a snapshot file before anything is done with it. */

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

/** Quick, since it leaves out the checksum. @throws WizardError `bad-input` for a file that is cut off or no snapshot */
export async function readSnapshotFile(path: string): Promise<Omit<SnapshotFile, 'checksum'>> {
  try {
    const stats = await stat(path);
    const problem = stats.isFile()
      ? findSizeProblem(stats.size)
      : stats.isDirectory()
        ? t`It is a directory.`
        : t`It is not a regular file.`;
    if (problem !== undefined) throw createError(path, problem);
    return { ...(await readFileContent(path)), bytes: stats.size };
  } catch (thrown) {
    throw explainSnapshotError(path, thrown);
  }
}

/** @throws WizardError `bad-input` for a file that is cut off, damaged or no snapshot */
export async function inspectSnapshotFile(path: string): Promise<SnapshotFile> {
  const content = await readSnapshotFile(path);
  try {
    const hash = createHash('sha256');
    let held = Buffer.alloc(0);
    for await (const part of readFileParts(path, () => undefined)) {
      const known = Buffer.concat([held, part]);
      hash.update(known.subarray(0, -CHECKSUM_BYTES));
      held = known.subarray(-CHECKSUM_BYTES);
    }
    if (!hash.copy().digest().equals(held)) throw createError(path, t`It is corrupt: its checksum does not match.`);
    return { ...content, checksum: hash.update(held).digest('hex') };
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

/** @returns a WizardError `bad-input` */
export const explainSnapshotError = (path: string, thrown: unknown): WizardError =>
  thrown instanceof WizardError
    ? thrown
    : createError(path, thrown instanceof BoltError ? thrown.message : explainFileError(thrown).why, thrown);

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
