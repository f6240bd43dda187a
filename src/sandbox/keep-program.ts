import { mkdir, rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';

/**
 * Moves a downloaded program into its folder in the cache. The folder is assembled inside the download folder and
 * renamed last, so an interrupted download never looks complete. An existing folder of that name is replaced.
 * @param program the path of the program, below `downloadFolder`
 */
export async function keepProgram(program: string, downloadFolder: string, targetFolder: string): Promise<void> {
  const stagingFolder = join(downloadFolder, 'finished');
  await mkdir(stagingFolder);
  await rename(program, join(stagingFolder, basename(program)));
  await rm(targetFolder, { recursive: true, force: true });
  await rename(stagingFolder, targetFolder);
}
