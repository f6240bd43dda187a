/** Finds an etcdctl for this machine: installed, downloaded before, or from etcd's release archive. */
import { access, constants, readdir, rm } from 'node:fs/promises';
import { arch } from 'node:os';
import { delimiter, isAbsolute, join } from 'node:path';
import { unique } from '../base/unique.ts';
import type { Emit } from '../plan/events.ts';
import { prepareFolder } from '../state/files.ts';
import { chooseRelease, fetchArchive, type ReleaseSource } from './archive.ts';
import { keepProgram } from './keep-program.ts';

export interface FindEtcdctlOptions {
  /** The wizard's cache folder; etcdctl is kept in `etcdctl/` below it. */
  cacheDir: string;
  /** PATH */
  path: string;
  emit: Emit;
  signal: AbortSignal;
  release?: ReleaseSource;
}

/** @returns the folder that holds it; undefined if it is on the PATH. @throws WizardError `install`, `state` */
export async function findEtcdctl(options: FindEtcdctlOptions): Promise<string | undefined> {
  const { cacheDir, path, emit, signal } = options;
  if ((await findFolder(path.split(delimiter).filter(isAbsolute))) !== undefined) return undefined;
  const store = join(cacheDir, 'etcdctl');
  const kept = await readdir(store).catch(() => []);
  const known = await findFolder(kept.filter((name) => !name.startsWith('.')).map((name) => join(store, name)));
  if (known !== undefined) return known;
  const part = join(store, `.${process.pid}.part`);
  await prepareFolder(part);
  try {
    const release = await chooseRelease(signal, options.release);
    const folder = join(store, `${release.version}-${arch()}`);
    const program = await fetchArchive(part, { release, emit, signal, program: 'etcdctl' });
    await keepProgram(program, part, folder);
    return folder;
  } finally {
    await rm(part, { recursive: true, force: true });
  }
}

async function findFolder(folders: readonly string[]): Promise<string | undefined> {
  for (const folder of unique(folders)) {
    const names = process.platform === 'win32' ? ['etcdctl.exe'] : ['etcdctl'];
    for (const name of names)
      if (
        await access(join(folder, name), constants.X_OK).then(
          () => true,
          () => false,
        )
      )
        return folder;
  }
  return undefined;
}
