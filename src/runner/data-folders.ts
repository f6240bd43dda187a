/**
 * Checks the data folders of running members over SSH. etcd keeps serving from a deleted folder, or on a full disk, until
 * it needs a new file or restarts.
 */

import { cleanLine } from '../base/clean.ts';
import { fillScript } from '../base/fill-script.ts';
import { t } from '../base/language.ts';
import { unlessAborted } from '../base/parallel.ts';
import { MIN_FREE_INODES, SEGMENT_BYTES } from '../etcd/disk-needs.ts';
import IS_READ_ONLY from '../hosts/scripts/is-read-only.sh';
import type { Transport } from '../hosts/transport.ts';
import { listDataFolders } from '../runtimes/layout.ts';
import type { Connections } from './check-timers.ts';
import dataFoldersTemplate from './data-folders.sh';

const SCRIPT = fillScript(dataFoldersTemplate, { IS_READ_ONLY });

/** In milliseconds. `interval`: between two readings of a host. `first`: how long a sample waits for a first reading. */
const LIMITS = { interval: 60_000, first: 4000 };

export interface DataPaths {
  dataDir: string;
  walDir?: string | undefined;
}

/** @returns why the member cannot keep its data; undefined if nothing of the kind was seen */
export async function readFolderFailure(transport: Transport, paths: DataPaths): Promise<string | undefined> {
  const { dataDir, walDir } = paths;
  const args = [dataDir, walDir ?? `${dataDir}/member/wal`, ...listDataFolders({ dataDir, ...(walDir && { walDir }) })];
  const read = (privileged: boolean) =>
    transport.exec(SCRIPT, { args, privileged, label: t`check the data directory` });
  // Root sees more, but nobody is asked for a password here.
  const output = (await read(true).catch(() => read(false))).stdout.toString();
  const findPath = (problem: string) => new RegExp(`^${problem} (.{1,300})$`, 'm').exec(output)?.[1];
  const [deleted, readOnly] = [findPath('deleted'), findPath('read-only')];
  if (deleted) return t`Its data in ${cleanLine(deleted)} was deleted. Do not restart it. Run the doctor.`;
  if (readOnly) return t`The disk with ${cleanLine(readOnly)} is read-only and may be failing. Run the doctor.`;
  for (const [, blocks, blockBytes, freeInodes, inodes, path = ''] of output.matchAll(FREE_LINE)) {
    // Btrfs has no fixed number of inodes, and reports none.
    const lacksInodes = Number(inodes) > 0 && Number(freeInodes) < MIN_FREE_INODES;
    if (Number(blocks) * Number(blockBytes) < SEGMENT_BYTES || lacksInodes)
      return t`The disk with ${cleanLine(path)} is full. Free up space on it.`;
  }
  return undefined;
}

const FREE_LINE = /^free (\d+) (\d+) (\d+) (\d+) (.{1,300})$/gm;

/**
 * @param findPaths undefined for a member whose folders are not known
 * @returns a function for each health sample, which gets the members that are up, and reports the failures by member. It
 *   reads a host again in the background when that is due, and never rejects.
 */
export function createFolderCheck(
  connections: Connections,
  findPaths: (member: string) => Promise<DataPaths | undefined>,
  limits = LIMITS,
): (members: readonly string[]) => Promise<Map<string, string>> {
  const readings = new Map<string, { at: number; failure?: string | undefined }>();
  const read = async (name: string) => {
    const reading = { failure: readings.get(name)?.failure, at: performance.now() };
    readings.set(name, reading);
    try {
      const paths = await findPaths(name);
      reading.failure = paths && (await readFolderFailure(await connections.open(name), paths));
    } catch {
      // Without a login, the members' own answers decide.
    }
  };
  return async (members) => {
    // A member that was down may come back with other data.
    for (const name of readings.keys()) if (!members.includes(name)) readings.delete(name);
    const firstReadings = members.filter((name) => !readings.has(name)).map(read);
    for (const [name, { at }] of readings) if (performance.now() - at > limits.interval) void read(name);
    if (firstReadings.length > 0)
      await unlessAborted(Promise.all(firstReadings), AbortSignal.timeout(limits.first)).catch(() => undefined);
    return new Map([...readings].flatMap(([name, { failure }]) => (failure ? [[name, failure] as const] : [])));
  };
}
