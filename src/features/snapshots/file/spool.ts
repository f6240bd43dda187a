/**
 * Files on this computer that receive a database.
 *
 * Guard: a database stays on this computer only if a command publishes it. Every snapshot that is taken, downloaded, converted or
 * decrypted is written to a spool. A temporary one has no name, so the system frees it however the process ends.
 */

import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { type FileHandle, mkdir, open, readdir, rename, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { isAlive } from '../../../base/alive.ts';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { syncFolder } from '../../../base/sync-folder.ts';
import { formatBytes } from '../../../terminal/units.ts';

/** The prefix of a file that has no final name yet. The ID of the writing process and a random part follow. */
const UNFINISHED_PREFIX = '.etcd-wizard-snapshot.';

export interface Target {
  /** Where the file goes. The folder is created if necessary. */
  folder: string;
  /** The option that names another folder, for messages. */
  folderOption: string | undefined;
  /** The file gets no name, and cannot be published. */
  isTemporary?: boolean | undefined;
}

/** In the state folder, because the system's temporary folder may be in memory, which a database can exceed. */
export const getTemporaryTarget = ({ paths }: { paths: { state: string } }): Target => ({
  folder: paths.state,
  folderOption: 'XDG_STATE_HOME',
  isTemporary: true,
});

export class Spool {
  readonly handle: FileHandle;
  /** What messages and printed commands call it: the path or the backup's name that leads to the same data again. */
  origin: string;
  /** The snapshot's file name, if it differs from that of `origin`. */
  name: string | undefined;
  readonly #hiddenPath: string;
  readonly #target: Target;
  readonly #expectedBytes: number;

  private constructor(handle: FileHandle, hiddenPath: string, target: Target, expectedBytes: number) {
    this.handle = handle;
    this.origin = hiddenPath;
    this.#hiddenPath = hiddenPath;
    this.#target = target;
    this.#expectedBytes = expectedBytes;
  }

  /** Where another program on this computer can read it until it is published. A temporary one has no path. */
  get path(): string | undefined {
    return this.#target.isTemporary ? undefined : this.#hiddenPath;
  }

  /** The caller publishes or discards the result. @throws WizardError `state` */
  static async create(target: Target, expectedBytes = 0): Promise<Spool> {
    const path = join(target.folder, `${UNFINISHED_PREFIX}${process.pid}.${randomBytes(4).toString('hex')}`);
    try {
      await prepareFolder(target, expectedBytes);
      const handle = await open(path, 'wx+', 0o600);
      if (target.isTemporary) await rm(path);
      return new Spool(handle, path, target, expectedBytes);
    } catch (cause) {
      throw cause instanceof WizardError ? cause : createWriteError(target, expectedBytes, cause);
    }
  }

  /** Like `create`, and discards the spool if `fill` throws. */
  static async fill(target: Target, expectedBytes: number, fill: (spool: Spool) => Promise<void>): Promise<Spool> {
    const spool = await Spool.create(target, expectedBytes);
    try {
      await fill(spool);
      return spool;
    } catch (thrown) {
      await spool.discard();
      throw thrown;
    }
  }

  /** Synchronous, because a command's output arrives in a callback that cannot wait. @throws WizardError `state` */
  write(bytes: Uint8Array): void {
    try {
      writeFileSync(this.handle.fd, bytes);
    } catch (cause) {
      throw createWriteError(this.#target, this.#expectedBytes, cause);
    }
  }

  /**
   * Gives the file its name. That name includes the checksum, so only a file with the same data can be replaced.
   * @returns the path
   * @throws WizardError `state`
   */
  async publish(name: string): Promise<string> {
    const path = join(this.#target.folder, name);
    try {
      await this.handle.sync();
      await this.handle.close();
      await rename(this.#hiddenPath, path);
      await syncFolder(this.#target.folder);
      return path;
    } catch (cause) {
      await this.discard();
      throw createWriteError(this.#target, this.#expectedBytes, cause);
    }
  }

  /** Has no effect on a published file. */
  async discard(): Promise<void> {
    await this.handle.close();
    await rm(this.#hiddenPath, { force: true });
  }
}

/** Creates the folder, removes the files that killed runs have left in it, and fails early if the disk is too small. */
async function prepareFolder(target: Target, expectedBytes: number): Promise<void> {
  const { folder } = target;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  for (const name of await readdir(folder))
    if (name.startsWith(UNFINISHED_PREFIX) && !isAlive(Number.parseInt(name.slice(UNFINISHED_PREFIX.length), 10)))
      await rm(join(folder, name), { force: true });
  const { bavail, bsize } = await statfs(folder);
  if (bavail * bsize < expectedBytes)
    throw createFullError(target, expectedBytes, t`, which has ${formatBytes(bavail * bsize)} free`);
}

const createFullError = (
  { folder, folderOption }: Target,
  expectedBytes: number,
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

function createWriteError(target: Target, expectedBytes: number, cause: unknown): WizardError {
  const { code, message } = cause as NodeJS.ErrnoException;
  const isFull = code === 'ENOSPC' || code === 'EDQUOT';
  if (isFull && expectedBytes > 0) return createFullError(target, expectedBytes, '', cause);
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
