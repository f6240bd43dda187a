/**
 * The temporary folder of one run of `try`, the command that starts a sandbox cluster. It is removed after the run; the
 * next run removes the folders of crashed runs.
 */

import { randomBytes } from 'node:crypto';
import { lstat, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isAlive } from '../base/alive.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { readUtf8 } from '../base/regular-file.ts';
import { writeAtomic } from '../state/files.ts';

/** Identifies the owner of a folder: pid and start time, because pids are reused. */
const OWNER_FILE = '.etcd-wizard-run';
const PREFIX = 'run-';

export interface RunFolder {
  path: string;
  remove(): Promise<void>;
}

/**
 * @param cacheDir the wizard's cache folder; runs are in `try/` below it, readable only by this user
 * @throws WizardError `state` if it cannot be written
 */
export async function createRunFolder(cacheDir: string): Promise<RunFolder> {
  const path = join(cacheDir, 'try', `${PREFIX}${randomBytes(4).toString('hex')}`);
  await writeAtomic(join(path, OWNER_FILE), `${process.pid} ${(await readStartTime(process.pid)) ?? '-'}\n`, 0o600);
  return { path, remove: () => rm(path, { recursive: true, force: true, maxRetries: 3 }) };
}

/**
 * Removes the folders of runs whose process has ended. A folder counts as a run's only if it has the
 * prefix, belongs to this user and contains the owner file.
 * @returns the removed folders
 */
export async function removeStaleFolders(cacheDir: string): Promise<string[]> {
  const parent = join(cacheDir, 'try');
  // createRunFolder reports a folder that cannot be used.
  const names = await readdir(parent).catch(() => []);
  const removed: string[] = [];
  for (const name of names.filter((each) => each.startsWith(PREFIX))) {
    const path = join(parent, name);
    if (!(await isStale(path))) continue;
    await rm(path, { recursive: true, force: true, maxRetries: 3 });
    removed.push(path);
  }
  return removed;
}

async function isStale(path: string): Promise<boolean> {
  const stat = await lstat(path);
  if (!stat.isDirectory() || stat.uid !== process.getuid?.()) return false;
  const owner = await readUtf8(join(path, OWNER_FILE), MAX_BYTES.settings).catch(() => undefined);
  const [, pid, recordedStart] = /^(\d+) (\S+)\n$/.exec(owner ?? '') ?? [];
  if (pid === undefined) return false;
  const hasStartTime = recordedStart !== '-';
  // A different start time means that another process has reused the pid.
  return !isAlive(Number(pid)) || (hasStartTime && (await readStartTime(Number(pid))) !== recordedStart);
}

/** Field 22 of /proc/PID/stat (proc(5)): start time in clock ticks after boot; undefined where there is no /proc. */
async function readStartTime(pid: number): Promise<string | undefined> {
  const stat = await readUtf8(`/proc/${pid}/stat`, MAX_BYTES.settings).catch(() => undefined);
  // The second field is the command's name in parentheses and may contain spaces. The text after ") " starts with
  // field 3, so field 22 has index 19.
  return stat?.slice(stat.lastIndexOf(')') + 2).split(' ')[19];
}
