import { open } from 'node:fs/promises';
import { isWindows } from './system.ts';

/** Makes new directory entries survive a power failure. Windows cannot sync folders. */
export async function syncFolder(path: string): Promise<void> {
  if (isWindows()) return;
  const folder = await open(path, 'r');
  await folder.sync().finally(() => folder.close());
}
