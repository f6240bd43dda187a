/**
 * Deletes the backups that the app has downloaded, when it closes. Snapshots are not encrypted, and the current folder
 * may be a Git checkout.
 */

import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { DisposableServices } from './services.ts';

/** Wraps the services that download a backup, and the cleanup. */
export function withDownloadCleanup(services: DisposableServices): DisposableServices {
  const downloadedFiles = new Set<string>();
  /** The files of failed restores. They are kept, because the command that resumes a restore names its file. */
  const filesToKeep = new Set<string>();
  /** Runs `work`, and notes the file for deletion if it is a backup that `work` has downloaded from a host. */
  async function trackDownload<T>(file: string, work: () => Promise<T>): Promise<T> {
    const isRemote = (await import('../../features/snapshots/backups/fetch.ts')).isBackupName(file);
    try {
      return await work();
    } finally {
      if (isRemote && existsSync(file)) downloadedFiles.add(resolve(file));
    }
  }
  return {
    ...services,
    openSnapshot: (name, file, access) => trackDownload(file, () => services.openSnapshot(name, file, access)),
    async operate(name, operation, run) {
      const start = () => services.operate(name, operation, run);
      if (operation.kind !== 'restore' && operation.kind !== 'restore-keys') return start();
      const result = await trackDownload(operation.file, start);
      if (result.error !== undefined) filesToKeep.add(resolve(operation.file));
      else if (result.outcome !== 'declined') filesToKeep.delete(resolve(operation.file));
      return result;
    },
    async waitForCleanup() {
      for (const path of downloadedFiles) if (!filesToKeep.has(path)) await rm(path, { force: true });
      await services.waitForCleanup();
    },
  };
}
