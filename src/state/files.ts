/** Atomic file operations: an interruption leaves the old file or the new one, never a partial one. */

import { randomBytes } from 'node:crypto';
import type { Dirent } from 'node:fs';
import { appendFile, chmod, mkdir, open, readdir, rename, rm, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { getErrorCode, WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { parseJson } from '../base/objects.ts';
import { quote } from '../base/quote.ts';
import { readRegularFileSync } from '../base/regular-file.ts';
import { syncFolder } from '../base/sync-folder.ts';
import { isOpenToOthers } from '../base/system.ts';

/**
 * Writes a file atomically: temporary dot file beside it, fsync, rename, fsync of the folder.
 * @throws WizardError `state` when the disk is full or the folder cannot be written
 */
export async function writeAtomic(path: string, content: string | Buffer, mode: number): Promise<void> {
  const folder = dirname(path);
  const temporary = join(folder, `.${basename(path)}.${randomBytes(6).toString('hex')}`);
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const handle = await open(temporary, 'wx', mode);
    try {
      await handle.writeFile(content);
      // The umask narrows the mode given to open(), but a public file must stay readable.
      await handle.chmod(mode);
      await handle.sync();
    } finally {
      await handle.close();
    }
    await rename(temporary, path);
    await syncFolder(folder);
  } catch (cause) {
    // Cleanup may fail too; the first error is reported.
    await rm(temporary, { force: true }).catch(() => undefined);
    throw createWriteError(path, cause);
  }
}

/** Readable only by the user. @param indent absent: one line @throws as {@link writeAtomic} */
export const writeJson = (path: string, value: unknown, indent?: number): Promise<void> =>
  writeAtomic(path, `${JSON.stringify(value, null, indent)}\n`, 0o600);

const createWriteError = (path: string, cause: unknown): WizardError =>
  new WizardError('state', t`Could not write ${path}.`, {
    why: getErrorCode(cause) === 'ENOSPC' ? t`The disk is full.` : (cause as Error).message,
    next: [t`Free up space or fix the folder’s permissions, then run the same command again.`],
    cause,
  });

/** A full disk may cut the line off. @throws WizardError `state` like `writeAtomic` */
export async function appendLine(path: string, line: string): Promise<void> {
  try {
    await mkdir(dirname(path), { recursive: true, mode: 0o700 });
    await appendFile(path, `${line}\n`, { mode: 0o600 });
  } catch (cause) {
    throw createWriteError(path, cause);
  }
}

/** @returns the file's text, or undefined when it is not there. @throws WizardError `state` when it cannot be read */
export const readIfExists = async (path: string): Promise<string | undefined> => readIfExistsSync(path);

function readIfExistsSync(path: string): string | undefined {
  try {
    // A run reads these small files some 200 times, one after another. Through the thread pool, each read waits four
    // times for a core that the SSH connections keep busy.
    return readRegularFileSync(path, MAX_BYTES.state).toString();
  } catch (cause) {
    if (getErrorCode((cause as Error).cause) === 'ENOENT') return undefined;
    throw new WizardError('state', t`Could not read ${path}.`, {
      why: (cause as Error).message,
      next: [t`Check its permissions: ls -l ${quote(path)}`],
      cause,
    });
  }
}

/** @returns undefined for a file that is missing, unreadable or not JSON */
export function peekJson(path: string): unknown {
  try {
    return parseJson(readIfExistsSync(path) ?? '');
  } catch {
    return undefined;
  }
}

/** @returns no entries if the folder is missing @throws WizardError `state` if it cannot be read */
export async function listFolder(folder: string): Promise<Dirent[]> {
  try {
    return await readdir(folder, { withFileTypes: true });
  } catch (cause) {
    if (getErrorCode(cause) === 'ENOENT') return [];
    throw new WizardError('state', t`Could not read ${folder}.`, { why: (cause as Error).message, cause });
  }
}

/** @returns the parsed JSON file, undefined when it is not there. @throws WizardError `state` when it is damaged */
export async function readJson<T>(path: string, isValid: (value: unknown) => value is T): Promise<T | undefined> {
  const text = await readIfExists(path);
  if (text === undefined) return undefined;
  const value = parseJson(text);
  if (isValid(value)) return value;
  throw new WizardError('state', t`${path} is corrupt.`, {
    why: t`It is not in the format etcd-wizard writes; it may have been truncated by a full disk or edited manually.`,
    next: [
      t`Restore it from a backup, or move it aside: whatever the hosts have will be read from them again.`,
      `mv ${quote(path)} ${quote(`${path}.damaged`)}`,
    ],
  });
}

/** Creates a cluster's state folder, accessible only to the user. */
export async function prepareFolder(folder: string): Promise<void> {
  await mkdir(folder, { recursive: true, mode: 0o700 }).catch((cause: unknown) => {
    throw createWriteError(folder, cause);
  });
  const { mode } = await stat(folder);
  if (isOpenToOthers(mode)) await chmod(folder, 0o700);
}
