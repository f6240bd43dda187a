/** Programs that Debian lacks, from conda-forge, where this machine has micromamba. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { requireNetwork } from './apt.ts';
import { once } from './cache.ts';
import { must } from './process.ts';

/** @returns the folder with the package's programs; undefined where it cannot be had */
export const findCondaPackage = (name: string, version: string): Promise<string | undefined> =>
  once(`conda-${name}`, { version }, async (folder) => {
    requireNetwork(name);
    const downloads = join(folder, 'downloads');
    const from = ['--override-channels', '-c', 'conda-forge', `${name}=${version}`];
    await must('micromamba', ['create', '-q', '-y', '-r', downloads, '-p', join(folder, 'root'), ...from], {
      timeoutMs: 300_000,
    });
    // The folder is not created if CONDA_PKGS_DIRS names another one.
    await rm(downloads, { recursive: true, force: true });
  }).then(
    (folder) => join(folder, 'root/bin'),
    () => undefined,
  );
