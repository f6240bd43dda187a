/** Reads a database on this computer, whether it has a path or is in a spool. */

import { type FileHandle, open, stat } from 'node:fs/promises';
import { basename } from 'node:path';
import { Spool } from './spool.ts';

export type DataFile = string | Spool;

const PART_BYTES = 1 << 18;

export const getOrigin = (file: DataFile): string => (typeof file === 'string' ? file : file.origin);

export const getFileName = (file: DataFile): string =>
  typeof file === 'string' ? basename(file) : (file.name ?? basename(file.origin));

export const statData = (file: DataFile) => (typeof file === 'string' ? stat(file) : file.handle.stat());

export interface OpenData {
  /** A spool's handle is shared, so every read needs a position. */
  handle: FileHandle;
  close(): Promise<void>;
}

export async function openData(file: DataFile): Promise<OpenData> {
  if (typeof file !== 'string') return { handle: file.handle, close: async () => undefined };
  const handle = await open(file, 'r');
  return { handle, close: () => handle.close() };
}

/** Frees a spool. A file with a path stays. */
export async function releaseData(file: DataFile | undefined): Promise<void> {
  if (file instanceof Spool) await file.discard();
}

/** Runs `work`, then frees the file if it is a spool. */
export async function withData<T>(file: DataFile, work: (file: DataFile) => Promise<T>): Promise<T> {
  try {
    return await work(file);
  } finally {
    await releaseData(file);
  }
}

/** @param report gets the number of bytes that were consumed so far */
export async function* readFileParts(file: DataFile, report?: (sent: number) => void): AsyncGenerator<Buffer, void> {
  const { handle, close } = await openData(file);
  try {
    for (let position = 0; ;) {
      const { buffer, bytesRead } = await handle.read({ buffer: Buffer.allocUnsafe(PART_BYTES), position });
      if (bytesRead === 0) return;
      yield buffer.subarray(0, bytesRead);
      position += bytesRead;
      report?.(position);
    }
  } finally {
    await close();
  }
}
