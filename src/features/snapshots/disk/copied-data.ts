/**
 * Recognizes a member's data directory or `db` file that was copied to this computer, as from a dead host's SD card, and lists
 * its files for a restore.
 */

import { readdir, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { getErrorCode, WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { quoteAll } from '../../../base/quote.ts';
import { explainFileError } from '../../../base/regular-file.ts';
import { isDatabaseSize } from '../../../etcd/snapshot-file.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getLayout } from '../../../runtimes/index.ts';
import { readFileParts } from '../file/data-file.ts';

interface CopiedFile {
  /** Its path within a data directory, such as `member/snap/db`. */
  name: string;
  path: string;
  size: number;
}

export interface CopiedData {
  /** The path that the user named. */
  path: string;
  /** The path of the `db` file. */
  database: string;
  /** The database, its write-ahead log and etcd's other files, named as in a data directory. Empty if there is no log. */
  files: CopiedFile[];
}

export const describeRestoreWithoutLog = (): string =>
  t`To go on without its log, copy only the file member/snap/db to another folder, and restore that.`;

/** A copied file cannot be read on this computer, so trying another host would not help. */
export class CopiedFileError extends WizardError {
  constructor(path: string, why: string) {
    // Any file but the database can be left out.
    const next = basename(path) === 'db' ? [] : [describeRestoreWithoutLog()];
    super('bad-input', t`${path} could not be read.`, { why, next });
  }
}

/** @throws CopiedFileError */
async function readSize(path: string): Promise<number> {
  try {
    return (await stat(path)).size;
  } catch (cause) {
    throw new CopiedFileError(path, explainFileError(cause).why);
  }
}

/** @returns no names if there is no such folder @throws CopiedFileError */
async function listFolder(path: string): Promise<string[]> {
  try {
    return await readdir(path);
  } catch (cause) {
    const code = getErrorCode(cause);
    if (code === 'ENOENT' || code === 'ENOTDIR') return [];
    throw new CopiedFileError(path, explainFileError(cause).why);
  }
}

/** @throws CopiedFileError */
export async function* readCopiedFile({ path, size }: CopiedFile): AsyncGenerator<Buffer> {
  let bytes = 0;
  try {
    yield* readFileParts(path, (sent) => (bytes = sent));
  } catch (cause) {
    throw new CopiedFileError(path, explainFileError(cause).why);
  }
  if (bytes !== size)
    throw new CopiedFileError(
      path,
      t`Its size has changed. If it is still being copied or written, wait until that ends.`,
    );
}

/** Returns the file's stats, or undefined if it is missing. Throws if access is denied. */
async function findFile(path: string) {
  try {
    return await stat(path);
  } catch (cause) {
    if (getErrorCode(cause) !== 'EACCES') return undefined;
    throw new WizardError('bad-input', t`${path} cannot be read: it belongs to etcd’s user.`, {
      next: [
        t`Make a copy that belongs to you, and use that:`,
        `${quoteAll(['sudo', 'cp', '-r', dirname(dirname(path)), 'member'])} && sudo chown -R "$USER" member`,
      ],
    });
  }
}

/**
 * @param path the `db` file, the folder `member`, the data directory, or the root of the host's file system
 * @returns undefined for anything else, such as a snapshot
 */
export async function findCopiedData(path: string, profile: Profile): Promise<CopiedData | undefined> {
  const stats = await stat(path).catch(() => undefined);
  if (stats?.isFile()) {
    if (!isDatabaseSize(stats.size)) return undefined;
    // A file that is not named `db` may be a snapshot that was cut off, which the usual check reports.
    return basename(path) === 'db' ? listDataFiles(path, path, []) : undefined;
  }
  if (!stats?.isDirectory()) return undefined;
  const layouts = profile.hosts.map(({ name }) => getLayout(profile, { name }));
  const walFolders = layouts.flatMap(({ walDir }) => (walDir === undefined ? [] : join(path, walDir)));
  for (const folder of ['.', 'member', ...layouts.map(({ dataDir }) => join(dataDir, 'member'))]) {
    const database = join(path, folder, 'snap', 'db');
    if (await findFile(database)) return listDataFiles(path, database, walFolders);
  }
  return undefined;
}

const WAL_FILE = /^[\da-f-]+\.wal$/;
/** The files of `member/snap`: the database and Raft's snapshots. */
const SNAP_FILE = /^(?:db|[\da-f-]+\.snap(?:\.db)?)$/;

/** @param walFolders where the write-ahead log may be, if it is not next to the database */
async function listDataFiles(path: string, database: string, walFolders: readonly string[]): Promise<CopiedData> {
  const listFiles = async (folder: string, subfolder: 'wal' | 'snap', pattern: RegExp) => {
    const names = (await listFolder(folder)).filter((name) => pattern.test(name));
    const files = names.map((name) => ({ name: `member/${subfolder}/${name}`, path: join(folder, name) }));
    return Promise.all(files.map(async (each) => ({ ...each, size: await readSize(each.path) })));
  };
  const snapFolder = dirname(database);
  const candidates = [join(snapFolder, '../wal'), ...walFolders];
  const filesByFolder = await Promise.all(candidates.map((folder) => listFiles(folder, 'wal', WAL_FILE)));
  const walFiles = filesByFolder.find(({ length }) => length > 0);
  if (walFiles === undefined) return { path, database, files: [] };
  return { path, database, files: [...walFiles, ...(await listFiles(snapFolder, 'snap', SNAP_FILE))] };
}
