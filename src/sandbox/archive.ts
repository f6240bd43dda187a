/** Downloads etcd's release archive and verifies it by its SHA256SUMS. */

import { execFile } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { arch } from 'node:os';
import { join, win32 } from 'node:path';
import { promisify } from 'node:util';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { MAX_BYTES } from '../base/limits.ts';
import { readRegularFile } from '../base/regular-file.ts';
import { sha256 } from '../base/sha256.ts';
import { isWindows } from '../base/system.ts';
import { download, fetchText, findChecksum, toMirror } from '../engine/archive/download.ts';
import { findNewestRelease } from '../engine/archive/newest-release.ts';
import { readArchive } from '../engine/archive/read.ts';
import { findNewestPatch } from '../etcd/release-table.ts';
import { buildChildEnvironment } from '../hosts/local.ts';
import type { Resolved } from '../plan/controller-state.ts';
import type { Emit } from '../plan/events.ts';
import { RELEASES_URL, type ReleasedArch } from '../profile/releases.ts';
import { expandHome } from '../state/paths.ts';

export interface ReleaseSource {
  /** Holds `vX.Y.Z/etcd-vX.Y.Z-linux-ARCH.tar.gz`, the same for macOS and Windows as `.zip`, and `vX.Y.Z/SHA256SUMS`. */
  baseUrl: string;
  version: string;
}

const ETCD_RELEASES: ReleaseSource = { baseUrl: RELEASES_URL, version: findNewestPatch('3.5') ?? '' };

/** The newest published patch release of the source's minor version. */
export async function chooseRelease(signal: AbortSignal, { baseUrl, version } = ETCD_RELEASES): Promise<ReleaseSource> {
  return { baseUrl, version: await findNewestRelease(version, { baseUrl, environment: process.env, signal }) };
}

const SYSTEMS: Partial<Record<NodeJS.Platform, string>> = { linux: 'linux', darwin: 'darwin', win32: 'windows' };
/** Go's names of the processors for which etcd is released; 32-bit ARM is not among them. */
const GO_ARCH: Partial<Record<string, string>> = { x64: 'amd64', arm64: 'arm64', ppc64: 'ppc64le', s390x: 's390x' };

/**
 * @returns the path of the program below `folder`
 * @throws WizardError `install`
 */
export async function fetchArchive(
  folder: string,
  {
    release,
    emit,
    signal,
    program = 'etcd',
  }: { release: ReleaseSource; emit: Emit; signal: AbortSignal; program?: 'etcd' | 'etcdctl' },
): Promise<string> {
  // etcd has no archive for Windows on ARM, which runs amd64 programs.
  const goArch = isWindows() ? 'amd64' : GO_ARCH[arch()];
  const system = SYSTEMS[process.platform];
  if (system === undefined || goArch === undefined) {
    throw new WizardError('install', t`etcd has no release for ${process.platform} on ${arch()}.`, {
      why: t`Release archives exist for macOS, Windows, and Linux on amd64, arm64, ppc64le and s390x.`,
    });
  }
  const releaseName = `etcd-v${release.version}-${system}-${goArch}`;
  const fileName = `${releaseName}.${system === 'linux' ? 'tar.gz' : 'zip'}`;
  const releaseUrl = toMirror(`${release.baseUrl}/v${release.version}`, process.env);
  emit({ type: 'note', text: t`Downloading the official release ${fileName}.` });
  const expectedSum = findChecksum(await fetchText(`${releaseUrl}/SHA256SUMS`, { signal }), fileName);
  if (expectedSum === undefined)
    throw new WizardError('install', t`SHA256SUMS for etcd ${release.version} does not list ${fileName}.`);
  const archive = await download(`${releaseUrl}/${fileName}`, { signal });
  const actualSum = sha256(archive);
  if (actualSum !== expectedSum)
    throw new WizardError('install', t`${fileName} does not match its checksum in SHA256SUMS.`, {
      why: t`The checksum is ${actualSum}, expected ${expectedSum}: the download is corrupt or the file has been modified.`,
    });
  const file = join(folder, fileName);
  await writeFile(file, archive);
  return unpack(file, `${releaseName}/${program}${system === 'windows' ? '.exe' : ''}`, folder);
}

/**
 * Takes etcdctl from the archive that a cluster's hosts were installed from.
 * @returns its path below `folder`; undefined if this computer has no such archive for its own platform
 * @throws WizardError `install`
 */
export async function unpackClusterEtcdctl(
  folder: string,
  { cacheDir, archives = {}, version }: { cacheDir: string; archives: Resolved['archives']; version: string },
): Promise<string | undefined> {
  const goArch = GO_ARCH[arch()] as ReleasedArch;
  const usedArchive = archives[goArch];
  if (process.platform !== 'linux' || usedArchive?.version !== version) return undefined;
  // The archive is in the download cache, or at the path that the profile named.
  for (const path of [join(cacheDir, 'archives', `${usedArchive.sha256}.tar.gz`), expandHome(usedArchive.source)]) {
    const read = await readRegularFile(path, MAX_BYTES.archive).catch(() => undefined);
    if (read === undefined || sha256(read.bytes) !== usedArchive.sha256) continue;
    const { top } = await readArchive(read.bytes, goArch);
    const file = join(folder, 'etcd.tar.gz');
    await writeFile(file, read.bytes);
    return unpack(file, `${top}/etcdctl`, folder);
  }
  return undefined;
}

/** Git Bash puts GNU tar first on the PATH, which reads no zip files and takes "C:" for a host. */
const getTar = (): string =>
  isWindows() ? win32.join(process.env.SystemRoot ?? 'C:\\Windows', 'System32', 'tar.exe') : 'tar';

async function unpack(file: string, pathInArchive: string, folder: string): Promise<string> {
  // The tar of macOS and Windows unpacks zip files, too.
  const options = [file.endsWith('.gz') ? '-xzf' : '-xf', file, '-C', folder, '--no-same-owner', pathInArchive];
  await promisify(execFile)(getTar(), options, { env: buildChildEnvironment() }).catch((cause: { stderr?: string }) => {
    throw new WizardError('install', t`Could not unpack the release archive.`, {
      // Only the first line of text: gzip's messages begin with an empty line.
      why: cause.stderr?.trim().split('\n')[0],
      cause,
    });
  });
  return join(folder, pathInArchive);
}
