import { type FileHandle, open } from 'node:fs/promises';
import { onTestFinished, vi } from 'vitest';

const METHODS = ['writeFile', 'appendFile', 'readFile', 'chmod', 'sync'] as const;

/**
 * Until the test ends, notes what is done with open files.
 * @param failing number of the call, from 1, that finds the disk full
 */
export async function fakeDisk(failing = 0): Promise<{ calls: string[]; countOpen: () => number }> {
  const sample = await open(new URL(import.meta.url));
  await sample.close();
  const prototype = Object.getPrototypeOf(sample) as Record<(typeof METHODS)[number], (...all: unknown[]) => unknown>;
  const calls: string[] = [];
  const handles = new Set<FileHandle>();
  for (const method of METHODS) {
    const real = prototype[method];
    const spy = vi.spyOn(prototype, method).mockImplementation(async function (this: FileHandle, ...all) {
      handles.add(this);
      if (calls.push(method) === failing) throw Object.assign(new Error('no space left'), { code: 'ENOSPC' });
      return real.apply(this, all);
    });
    onTestFinished(() => spy.mockRestore());
  }
  return { calls, countOpen: () => [...handles].filter(({ fd }) => fd !== -1).length };
}
