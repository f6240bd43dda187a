/**
 * Finds an etcd binary for this computer. It prefers an installed one, then one in the cache. Otherwise it downloads
 * the distribution's package, which it unpacks without root, or etcd's release archive.
 */

import { execFile } from 'node:child_process';
import { readdir, rm } from 'node:fs/promises';
import { arch } from 'node:os';
import { delimiter, isAbsolute, join } from 'node:path';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { compareVersions } from '../etcd/versions.ts';
import { buildChildEnvironment } from '../hosts/local.ts';
import type { Emit } from '../plan/events.ts';
import { prepareFolder } from '../state/files.ts';
import { chooseRelease, fetchArchive, type ReleaseSource } from './archive.ts';
import { unpackDebian } from './debian.ts';
import { adviseOnInstalling } from './install-advice.ts';
import { keepProgram } from './keep-program.ts';

export interface FoundEtcd {
  path: string;
  /** Such as 3.5.16. */
  version: string;
  source: 'installed' | 'cache' | 'distribution' | 'archive';
}

export interface FindOptions {
  /** The wizard's cache folder; etcd is kept in `etcd/` below it. */
  cacheDir: string;
  emit: Emit;
  signal: AbortSignal;
  /** The environment whose PATH is searched; by default that of this process. */
  environment?: Readonly<Record<string, string | undefined>>;
  /** Folders searched in addition to PATH, which often lacks those of daemons. */
  folders?: readonly string[];
  /** Sources to download from, in this order, if no etcd is installed. */
  sources?: readonly ('distribution' | 'archive')[];
  release?: ReleaseSource;
}

const USUAL_FOLDERS = [
  '/opt/homebrew/bin',
  '/usr/local/bin',
  '/usr/local/sbin',
  '/usr/bin',
  '/usr/sbin',
  '/usr/lib/etcd',
  '/opt/etcd',
];
/** The first version whose JSON gateway has the path /v3/. */
const MIN_VERSION = '3.4.0';

/** @throws WizardError `install` with the failed attempts and what to install; `interrupted` */
export async function findEtcd(options: FindOptions): Promise<FoundEtcd> {
  const { cacheDir, emit, signal } = options;
  const path = (options.environment ?? process.env).PATH ?? '';
  const folders = [...path.split(delimiter).filter(isAbsolute), ...(options.folders ?? USUAL_FOLDERS)];
  const installed = await findFirstUsable([...new Set(folders)].map((folder) => join(folder, 'etcd')));
  if (installed) return { ...installed, source: 'installed' };

  const cacheFolder = join(cacheDir, 'etcd');
  const cachedNames = await readdir(cacheFolder).catch(() => []);
  // Hidden folders are unfinished downloads.
  const cached = await findFirstUsable(
    cachedNames.filter((name) => !name.startsWith('.')).map((name) => join(cacheFolder, name, 'etcd')),
  );
  if (cached) return { ...cached, source: 'cache' };

  const failures: string[] = [];
  const sources = options.sources ?? (process.platform === 'linux' ? ['distribution', 'archive'] : ['archive']);
  for (const source of sources) {
    try {
      return { ...(await downloadToCache(cacheFolder, source, options)), source };
    } catch (thrown) {
      if (signal.aborted)
        throw new WizardError('interrupted', t`Interrupted while downloading etcd.`, {
          step: 'find etcd',
          cause: thrown,
        });
      if (!(thrown instanceof WizardError)) throw thrown;
      failures.push(`${thrown.message} ${thrown.why ?? ''}`.trim());
      emit({ type: 'note', text: thrown.message });
    }
  }
  throw new WizardError('install', t`etcd was not found on this computer and could not be downloaded.`, {
    step: 'find etcd',
    why: failures.join(' '),
    next: adviseOnInstalling('etcd'),
  });
}

/** Downloads etcd into a hidden folder, and moves it into the cache only if it runs on this computer. */
async function downloadToCache(
  cacheFolder: string,
  source: 'distribution' | 'archive',
  options: FindOptions,
): Promise<{ path: string; version: string }> {
  const downloadFolder = join(cacheFolder, `.${source}-${process.pid}.part`);
  // A failure to remove an old download is ignored here, because the same cause makes the next step fail with a better
  // message.
  await rm(downloadFolder, { recursive: true, force: true }).catch(() => undefined);
  await prepareFolder(downloadFolder);
  try {
    const binary =
      source === 'distribution'
        ? await unpackDebian(downloadFolder, options)
        : await fetchArchive(downloadFolder, {
            ...options,
            release: await chooseRelease(options.signal, options.release),
          });
    const version = await readVersion(binary);
    if (version === undefined)
      throw new WizardError('install', t`The downloaded etcd does not run on this computer.`, {
        why: t`It may not be built for this architecture (${arch()}).`,
      });
    const folder = join(cacheFolder, `${source}-${version}-${arch()}`);
    await keepProgram(binary, downloadFolder, folder);
    return { path: join(folder, 'etcd'), version };
  } finally {
    await rm(downloadFolder, { recursive: true, force: true });
  }
}

async function findFirstUsable(candidates: readonly string[]): Promise<{ path: string; version: string } | undefined> {
  for (const path of candidates) {
    const version = await readVersion(path);
    if (version !== undefined) return { path, version };
  }
  return undefined;
}

/** The version that a binary reports; undefined if it does not run here, is not etcd or is too old. */
function readVersion(path: string): Promise<string | undefined> {
  // Without ETCD_UNSUPPORTED_ARCH, etcd does not even print its version on unsupported processors.
  const env = { ...buildChildEnvironment(), ETCD_UNSUPPORTED_ARCH: process.arch };
  return new Promise((resolve) => {
    execFile(path, ['--version'], { env, timeout: 10_000, maxBuffer: 1 << 16 }, (error, stdout) => {
      const version = /^etcd Version: (\d+\.\d+\.\d+)/m.exec(stdout)?.[1];
      const isUsable = error === null && version !== undefined && compareVersions(version, MIN_VERSION) >= 0;
      resolve(isUsable ? version : undefined);
    });
  });
}
