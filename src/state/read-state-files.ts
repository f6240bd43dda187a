/** Reads the files of a cluster's state folder that go into a pack. */

import { existsSync } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { quote } from '../base/quote.ts';
import { readRegularFile } from '../base/regular-file.ts';
import { isWindows } from '../base/system.ts';
import { isPackedFile, type StateFiles, selectFiles } from './packed-files.ts';

/** @throws WizardError `bad-input` for a damaged file, or if there is none; `state` */
export async function readStateFiles(folder: string, cluster: string): Promise<StateFiles> {
  const files: StateFiles = {};
  try {
    const found = existsSync(folder) ? await readdir(folder, { recursive: true }) : [];
    const paths = isWindows() ? found.map((path) => path.replaceAll('\\', '/')) : found;
    for (const path of paths.filter(isPackedFile))
      if ((await stat(join(folder, path))).isFile())
        files[path] = (await readRegularFile(join(folder, path), MAX_BYTES.state)).bytes;
  } catch (cause) {
    throw new WizardError('state', t`Could not read ${folder}.`, { why: (cause as Error).message, cause });
  }
  if (Object.keys(files).length === 0)
    throw new WizardError('bad-input', t`This computer has no CA or records for ${cluster} to pack.`, {
      next: [t`Export only the profile:`, `etcd-wizard profile export ${quote(cluster)} FILE`],
    });
  return selectFiles(files, cluster, folder);
}
