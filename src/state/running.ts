/**
 * `running-PID`: marks an operation for as long as its process works on it. The process ID shows at once that a run was killed.
 * Another process may get that ID, as after a reboot, so the run also has to keep the file's time current.
 */

import { rm, stat, utimes } from 'node:fs/promises';
import { join } from 'node:path';
import { isAlive } from '../base/alive.ts';
import type { Interaction } from '../plan/interaction.ts';
import { listFolder, readIfExists, writeAtomic } from './files.ts';

const REFRESH_MS = 5000;
const STALE_MS = 30_000;

const FILE_NAME = /^running-([1-9]\d{0,9})$/;
/** The start of a command line. Its arguments would not fit a status line. */
const COMMAND_NAME = /^etcd-wizard ((?:(?:certs|member|snapshot) )?[a-z-]{1,30})/;

/**
 * Marks `work` as running, from the moment its plan is accepted until it ends.
 * @param folder the cluster's state folder
 */
export async function markRunning<T>(
  { folder, command }: { folder: string; command: string },
  interaction: Interaction,
  work: (interaction: Interaction) => Promise<T>,
): Promise<T> {
  const path = join(folder, `running-${process.pid}`);
  let timer: NodeJS.Timeout | undefined;
  const acceptPlan: Interaction['acceptPlan'] = async (...plan) => {
    const isAccepted = await interaction.acceptPlan(...plan);
    const isAlreadyMarked = timer !== undefined;
    if (!isAccepted || isAlreadyMarked) return isAccepted;
    for (const mark of await readMarks(folder)) if (!mark.isLive) await remove(mark.path);
    await writeAtomic(path, `${COMMAND_NAME.exec(command)?.[0] ?? ''}\n`, 0o600);
    timer = setInterval(() => void utimes(path, new Date(), new Date()).catch(() => undefined), REFRESH_MS).unref();
    return true;
  };
  try {
    return await work({ ...interaction, acceptPlan });
  } finally {
    clearInterval(timer);
    if (timer !== undefined) await remove(path);
  }
}

/** @returns the name of a command that works on the cluster now, such as "member add" */
export async function findRunning(folder: string): Promise<string | undefined> {
  const live = (await readMarks(folder)).find(({ isLive }) => isLive);
  const text = live && (await readIfExists(live.path));
  return COMMAND_NAME.exec(text ?? '')?.[1];
}

async function readMarks(folder: string): Promise<{ path: string; isLive: boolean }[]> {
  const marks = [];
  for (const { name } of await listFolder(folder)) {
    const pid = FILE_NAME.exec(name)?.[1];
    if (pid === undefined) continue;
    const path = join(folder, name);
    marks.push({ path, isLive: isAlive(Number(pid)) && (await isFresh(path)) });
  }
  return marks;
}

/** Whether the file was touched recently. Its time may lie in the future after a boot without a hardware clock. */
async function isFresh(path: string): Promise<boolean> {
  const found = await stat(path).catch(() => undefined);
  return found !== undefined && Math.abs(Date.now() - found.mtimeMs) < STALE_MS;
}

/** A mark that cannot be removed becomes stale, which is no reason to fail the run. */
const remove = (path: string): Promise<void> => rm(path, { force: true }).catch(() => undefined);
