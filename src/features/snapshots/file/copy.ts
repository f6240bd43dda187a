/**
 * Streams a snapshot from a member's client port into a hidden file on this computer, and later gives the file its name. Memory
 * use does not depend on the snapshot's size.
 */

import { createHash, randomBytes } from 'node:crypto';
import { chmod, mkdir, open, readdir, rename, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { isAlive } from '../../../base/alive.ts';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { syncFolder } from '../../../base/sync-folder.ts';
import { CHECKSUM_BYTES, type KeysHash, type SnapshotContent } from '../../../etcd/snapshot-file.ts';
import type { EndpointClient } from '../../../etcd-client/endpoint.ts';
import { formatBytes } from '../../../terminal/units.ts';

/** How long a member may send nothing. It reads its disk meanwhile, and an SD card may stall. */
const IDLE_MS = 60_000;
/** The prefix of a file that has no final name yet. The ID of the writing process and a random part follow. */
const UNFINISHED_PREFIX = '.etcd-wizard-snapshot.';

/** A snapshot that has arrived, but has no final name yet. */
export interface Copy {
  /** A hidden file in the folder. */
  path: string;
  bytes: number;
  /** The SHA-256 of the whole file, as `sha256sum` prints it. */
  checksum: string;
}

/** A copy, with what is needed to verify it. */
export interface Taken {
  copy: Copy;
  content: SnapshotContent;
  /** Checksums of the source's data, to compare a restored member with. */
  hashes: KeysHash[];
  /** Why the member's log was unusable, if the snapshot was made from its database alone. */
  logProblem?: string | undefined;
}

export interface Target {
  /** Where the file goes. The folder is created if necessary. */
  folder: string;
  /** The option that names another folder, for messages. */
  folderOption: string | undefined;
  /** Size of the member's database. */
  expectedBytes: number;
}

interface CopyOptions extends Target {
  signal: AbortSignal;
  /** @param share from 0 to 1 */
  onProgress: (received: number, share: number) => void;
}

/** @throws EndpointError; WizardError `state` if the file cannot be written, `proof` if it did not arrive whole */
export async function copySnapshot(client: EndpointClient, options: CopyOptions): Promise<Copy> {
  const { signal, onProgress } = options;
  const path = await chooseCopyPath(options);
  const handle = await open(path, 'wx', 0o600).catch((cause: unknown) => {
    throw createWriteError(options, cause);
  });
  try {
    const hash = createHash('sha256');
    // A snapshot ends with the SHA-256 of all bytes before it. Any part may be the last, so its tail is held back from the hash.
    let tail = Buffer.alloc(0);
    let bytes = 0;
    for await (const part of client.snapshot({ idleMs: IDLE_MS, signal })) {
      await handle.writeFile(part.bytes).catch((cause: unknown) => {
        throw createWriteError(options, cause);
      });
      bytes += part.bytes.length;
      const unhashed = Buffer.concat([tail, part.bytes]);
      const end = Math.max(0, unhashed.length - CHECKSUM_BYTES);
      hash.update(unhashed.subarray(0, end));
      tail = unhashed.subarray(end);
      onProgress(bytes, bytes / Math.max(1, bytes + part.remaining));
    }
    if (tail.length < CHECKSUM_BYTES || !hash.copy().digest().equals(tail))
      throw new WizardError('proof', t`The snapshot is incomplete: its checksum does not match.`, {
        why: t`The ${formatBytes(bytes)} received so far was deleted.`,
      });
    await handle.sync().catch((cause: unknown) => {
      throw createWriteError(options, cause);
    });
    return { path, bytes, checksum: hash.update(tail).digest('hex') };
  } catch (thrown) {
    await rm(path, { force: true });
    throw thrown;
  } finally {
    await handle.close();
  }
}

/** Chooses the path of a hidden file, which a later run removes if this run is killed. @throws WizardError `state` */
export async function chooseCopyPath(target: Target): Promise<string> {
  await prepareFolder(target);
  return join(target.folder, `${UNFINISHED_PREFIX}${process.pid}.${randomBytes(4).toString('hex')}`);
}

/**
 * Renames the copy to its final name. That name includes the checksum, so only an identical file can be replaced.
 * @throws WizardError `state`
 */
export async function publishCopy({ path }: Copy, name: string, target: Target): Promise<string> {
  const file = join(target.folder, name);
  try {
    await chmod(path, 0o600);
    await rename(path, file);
    await syncFolder(target.folder);
    return file;
  } catch (cause) {
    throw createWriteError(target, cause);
  }
}

/** Creates the folder, removes the files that killed runs have left in it, and fails early if the disk is too small. */
async function prepareFolder(target: Target): Promise<void> {
  const { folder, expectedBytes } = target;
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    for (const name of await readdir(folder))
      if (name.startsWith(UNFINISHED_PREFIX) && !isAlive(Number.parseInt(name.slice(UNFINISHED_PREFIX.length), 10)))
        await rm(join(folder, name), { force: true });
    const { bavail, bsize } = await statfs(folder);
    if (bavail * bsize < expectedBytes)
      throw createFullError(target, t`, which has ${formatBytes(bavail * bsize)} free`);
  } catch (cause) {
    throw cause instanceof WizardError ? cause : createWriteError(target, cause);
  }
}

const createFullError = (
  { folder, folderOption, expectedBytes }: Target,
  freeSpaceClause = '',
  cause?: unknown,
): WizardError =>
  new WizardError(
    'state',
    t`Not enough disk space: the snapshot needs ${formatBytes(expectedBytes)} in ${folder}${freeSpaceClause}.`,
    {
      why: t`Nothing was saved.`,
      next: [
        folderOption
          ? t`Free up space, or use ${folderOption} to choose a folder on another disk.`
          : t`Free up space, then run the same command again.`,
      ],
      cause,
    },
  );

export function createWriteError(target: Target, cause: unknown): WizardError {
  const { code, message } = cause as NodeJS.ErrnoException;
  if (code === 'ENOSPC' || code === 'EDQUOT') return createFullError(target, '', cause);
  return new WizardError('state', t`The snapshot cannot be written to ${target.folder}.`, {
    why: `${message}.`,
    next: [
      target.folderOption
        ? t`Fix the problem, or use ${target.folderOption} to choose another folder.`
        : t`Fix the problem, then run the same command again.`,
    ],
    cause,
  });
}
