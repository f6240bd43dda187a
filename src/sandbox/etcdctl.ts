/** Finds an etcdctl for this machine: installed, downloaded before, or from etcd's release archive. */
import { access, constants, readdir, rm } from 'node:fs/promises';
import { arch } from 'node:os';
import { basename, delimiter, isAbsolute, join } from 'node:path';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { unique } from '../base/unique.ts';
import { getMinorVersion } from '../etcd/versions.ts';
import type { Resolved } from '../plan/controller-state.ts';
import type { Emit } from '../plan/events.ts';
import { prepareFolder } from '../state/files.ts';
import { chooseRelease, fetchArchive, type ReleaseSource, unpackClusterEtcdctl } from './archive.ts';
import { keepProgram } from './keep-program.ts';

export interface FindEtcdctlOptions {
  /** The wizard's cache folder; etcdctl is kept in `etcdctl/` below it. */
  cacheDir: string;
  /** PATH */
  path: string;
  emit: Emit;
  signal: AbortSignal;
  /** The cluster's release. Without it, any etcdctl will do. */
  release?: ReleaseSource | undefined;
  /** What the cluster's hosts were installed from. */
  archives?: Resolved['archives'];
}

/** @returns the folder that holds it; undefined if it is on the PATH. @throws WizardError `install`, `state` */
export async function findEtcdctl(options: FindEtcdctlOptions): Promise<string | undefined> {
  const { cacheDir, path, release, emit, signal } = options;
  if ((await findFolder(path.split(delimiter).filter(isAbsolute))) !== undefined) return undefined;
  const store = join(cacheDir, 'etcdctl');
  const kept = (await readdir(store).catch(() => [])).filter((name) => !name.startsWith('.'));
  const findKept = (prefix: string) =>
    findFolder(kept.filter((name) => name.startsWith(prefix)).map((name) => join(store, name)));
  const known = await findKept(release ? `${getMinorVersion(release.version)}.` : '');
  if (known !== undefined) return known;
  try {
    return await installEtcdctl(store, options);
  } catch (thrown) {
    // Most commands work across versions, which is better than no shell while offline.
    const other = await findKept('');
    if (other === undefined || signal.aborted || !(thrown instanceof WizardError)) throw thrown;
    emit({ type: 'note', text: t`Could not get the cluster’s version of etcdctl; using ${basename(other)} instead.` });
    return other;
  }
}

async function installEtcdctl(store: string, options: FindEtcdctlOptions): Promise<string> {
  const part = join(store, `.${process.pid}.part`);
  await prepareFolder(part);
  try {
    const { program, version } = await fetchEtcdctl(part, options);
    const folder = join(store, `${version}-${arch()}`);
    await keepProgram(program, part, folder);
    return folder;
  } finally {
    await rm(part, { recursive: true, force: true });
  }
}

async function fetchEtcdctl(part: string, options: FindEtcdctlOptions): Promise<{ program: string; version: string }> {
  const { cacheDir, archives, emit, signal } = options;
  if (options.release !== undefined) {
    const { version } = options.release;
    const program = await unpackClusterEtcdctl(part, { cacheDir, archives, version });
    if (program !== undefined) return { program, version };
  }
  const release = await chooseRelease(signal, options.release);
  return { program: await fetchArchive(part, { release, emit, signal, program: 'etcdctl' }), version: release.version };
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
