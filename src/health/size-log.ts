/** Keeps the sizes of a cluster's database in its state folder: growth shows only over days. */

import { join } from 'node:path';
import { isObject } from '../base/objects.ts';
import { readJson, writeJson } from '../state/files.ts';
import { addSize, type SizeRecord } from './database-size.ts';

const isSizes = (value: unknown): value is SizeRecord[] =>
  Array.isArray(value) &&
  value.every((each) => isObject(each) && Number.isFinite(each.at) && Number.isFinite(each.bytes));

/** @param folder of the cluster's state @returns adds a size, and returns all that are known */
export function createSizeRecorder(folder: string): (bytes: number) => Promise<readonly SizeRecord[]> {
  const path = join(folder, 'database-sizes.json');
  let known: readonly SizeRecord[] | undefined;
  return async (bytes) => {
    // The forecast is optional: an unusable file or a full disk must not break the health report.
    const before = known ?? (await readJson(path, isSizes).catch(() => undefined)) ?? [];
    known = addSize(before, { at: Date.now(), bytes });
    if (known !== before) await writeJson(path, known).catch(() => undefined);
    return known;
  };
}
