/** Snapshots are not encrypted, and the current folder may be a Git checkout. */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { DisposableServices } from './services.ts';

/** Deletes the backups that the app has downloaded when it closes. */
export function withDownloadCleanup(services: DisposableServices): DisposableServices {
  const downloaded = new Set<string>();
  /** The command that resumes a restore names its file. */
  const needed = new Set<string>();
  async function track<T>(file: string, work: () => Promise<T>): Promise<T> {
    const isRemote = (await import('../../features/snapshots/backups/fetch.ts')).isBackupName(file);
    try {
      return await work();
    } finally {
      if (isRemote && existsSync(file)) downloaded.add(resolve(file));
    }
  }
  return {
    ...services,
    openSnapshot: (name, file, access) => track(file, () => services.openSnapshot(name, file, access)),
    async operate(name, operation, run) {
      const start = () => services.operate(name, operation, run);
      if (operation.kind !== 'restore' && operation.kind !== 'restore-keys') return start();
      const result = await track(operation.file, start);
      if (result.error !== undefined) needed.add(resolve(operation.file));
      else if (result.outcome !== 'declined') needed.delete(resolve(operation.file));
      return result;
    },
    async waitForCleanup() {
      for (const path of downloaded) if (!needed.has(path)) await rm(path, { force: true });
      await services.waitForCleanup();
    },
  };
}
