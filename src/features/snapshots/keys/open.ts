/** Opens what keys can be read from: a snapshot of etcd, or values that an earlier run has overwritten. */
import { open, stat } from 'node:fs/promises';
import { unlessAborted } from '../../../base/parallel.ts';
import { explainSnapshotError, inspectSnapshotFile, readSnapshotFile } from '../file/read.ts';
import { readReplacedValues } from './replaced-values.ts';
import { type KeySource, SnapshotKeys } from './snapshot-keys.ts';

interface OpenOptions {
  /** Of the keys that count; default: all. */
  prefix?: string;
  /** Reads the whole file once more, to verify its checksum. */
  isVerified?: boolean;
  signal: AbortSignal;
}

/**
 * @returns `revision`: absent for values that were overwritten
 * @throws WizardError `bad-input` for any other file; the signal's reason
 */
export async function openKeys(
  path: string,
  { prefix = '', isVerified = false, signal }: OpenOptions,
): Promise<{ source: KeySource; revision?: number }> {
  if (await isText(path)) return { source: await readReplacedValues(path, prefix) };
  const { revision } = await unlessAborted((isVerified ? inspectSnapshotFile : readSnapshotFile)(path), signal);
  return { source: await SnapshotKeys.open(path, prefix, signal), revision };
}

async function isText(path: string): Promise<boolean> {
  try {
    // A pipe would wait for its writer.
    if (!(await stat(path)).isFile()) return false;
    const handle = await open(path, 'r');
    const { buffer } = await handle.read({ buffer: Buffer.alloc(1), position: 0 }).finally(() => handle.close());
    return buffer.toString() === '{';
  } catch (thrown) {
    throw explainSnapshotError(path, thrown);
  }
}
