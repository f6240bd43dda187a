/**
 * Opens a file to read keys from: an etcd snapshot, or the JSON file in which `restore-keys` has saved the values that it
 * overwrote.
 */

import { open, stat } from 'node:fs/promises';
import { unlessAborted } from '../../../base/parallel.ts';
import type { DataFile } from '../file/data-file.ts';
import { explainSnapshotError, inspectSnapshotFile, readSnapshotFile } from '../file/read.ts';
import { readReplacedValues } from './replaced-values.ts';
import { type KeySource, SnapshotKeys } from './snapshot-keys.ts';

interface OpenOptions {
  /** Only keys with this prefix are read. Default: all. */
  prefix?: string;
  /** Reads the whole file once more, to verify its checksum. */
  isVerified?: boolean;
  signal: AbortSignal;
}

/**
 * @returns `revision`: the snapshot's; absent for a file of overwritten values
 * @throws WizardError `bad-input` for any other file; the signal's reason
 */
export async function openKeys(
  file: DataFile,
  { prefix = '', isVerified = false, signal }: OpenOptions,
): Promise<{ source: KeySource; revision?: number }> {
  if (typeof file === 'string' && (await isJsonFile(file))) return { source: await readReplacedValues(file, prefix) };
  const readSnapshot = isVerified ? inspectSnapshotFile : readSnapshotFile;
  const { revision } = await unlessAborted(readSnapshot(file), signal);
  return { source: await SnapshotKeys.open(file, prefix, signal), revision };
}

async function isJsonFile(path: string): Promise<boolean> {
  try {
    // Opening a pipe would block until something writes to it.
    if (!(await stat(path)).isFile()) return false;
    const handle = await open(path, 'r');
    const { buffer } = await handle.read({ buffer: Buffer.alloc(1), position: 0 }).finally(() => handle.close());
    return buffer.toString() === '{';
  } catch (thrown) {
    throw explainSnapshotError(path, thrown);
  }
}
