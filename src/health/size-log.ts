/** Keeps the sizes of a cluster's database in its state folder: growth shows only over days. */

import { join } from 'node:path';
import { isObject } from '../base/objects.ts';
import { readJson, writeJson } from '../state/files.ts';
import { addSize, type SizeRecord } from './database-size.ts';

const isSizes = (value: unknown): value is SizeRecord[] =>
  Array.isArray(value) &&
  value.every((each) => isObject(each) && Number.isFinite(each.at) && Number.isFinite(each.bytes));

/**
 * @param folder the cluster's state folder
 * @returns a function that records a size, and returns all recorded sizes
 */
export function createSizeRecorder(folder: string): (bytes: number) => Promise<readonly SizeRecord[]> {
  const path = join(folder, 'database-sizes.json');
  let sizes: readonly SizeRecord[] | undefined;
  return async (bytes) => {
    // The forecast is optional: an unusable file or a full disk must not break the health report.
    const before = sizes ?? (await readJson(path, isSizes).catch(() => undefined)) ?? [];
    sizes = addSize(before, { at: Date.now(), bytes });
    if (sizes !== before) await writeJson(path, sizes).catch(() => undefined);
    return sizes;
  };
}
