/** Debian packages without installing them and without root: apt with lists, cache and sources of its own. */
import { appendFileSync, existsSync } from 'node:fs';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { arch, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { DEBIAN_KEYRING } from '../../scripts/prerequisites.mjs';
import { must } from './process.ts';

const PUBLIC_MIRROR = 'http://deb.debian.org/debian';
export type Release = 'bookworm' | 'trixie';
/** Debian's name and Go's for a processor. */
export type Arch = 'amd64' | 'arm64';
/** This machine's. */
export const NATIVE_ARCH: Arch = arch() === 'arm64' ? 'arm64' : 'amd64';

/**
 * The Debian mirror that this machine's own apt uses, so that a local mirror serves the tests too.
 * Where apt knows none, as on Ubuntu, it is Debian's public mirror.
 * @throws Error without Debian's keyring, because debootstrap would then install packages that nothing has verified
 */
export async function debianMirror(): Promise<string> {
  if (!existsSync(DEBIAN_KEYRING))
    throw new Error('Debian’s keyring is missing: run "apt-get install debian-archive-keyring"');
  const uris = await must('apt-get', [
    'indextargets',
    '--format',
    '$(REPO_URI)',
    'Created-By: Packages',
    'Origin: Debian',
  ]);
  const mirror = uris.split('\n').find((uri) => uri !== '' && !uri.includes('security'));
  return mirror?.replace(/\/$/, '') ?? PUBLIC_MIRROR;
}

/** Lets `npm test` fail a run that needs something unprepared, even if the test catches the error and skips itself. */
export function recordDownload(what: string): void {
  const log = process.env.ETCD_WIZARD_TEST_DOWNLOADS;
  if (log !== undefined) appendFileSync(log, `${what}\n`);
}

/** Call it before each download, which would take long to fail without a network. @throws Error */
export function requireNetwork(what: string): void {
  recordDownload(what);
  if (Object.values(networkInterfaces()).every((addresses) => addresses?.every(({ internal }) => internal)))
    throw new Error(`there is no network to fetch ${what}`);
}

/** Downloads packages of a release (not what they depend on) and unpacks them into `folder`. */
export async function unpackPackages(
  release: Release | 'forky',
  packages: readonly string[],
  folder: string,
  arch = NATIVE_ARCH,
): Promise<void> {
  requireNetwork(`${packages.join(', ')} of ${release}`);
  const state = join(folder, '.apt');
  for (const part of ['lists/partial', 'cache/archives/partial', 'debs'])
    await mkdir(join(state, part), { recursive: true });
  const source = `deb [signed-by=${DEBIAN_KEYRING}] ${await debianMirror()} ${release} main\n`;
  await writeFile(join(state, 'sources.list'), source);
  await writeFile(join(state, 'status'), '');
  const options = [
    `Dir::Etc::SourceList=${state}/sources.list`,
    'Dir::Etc::SourceParts=-',
    `Dir::State::Lists=${state}/lists`,
    `Dir::State::status=${state}/status`,
    `Dir::Cache=${state}/cache`,
    `APT::Architecture=${arch}`,
    `APT::Architectures=${arch}`,
    // Translations and the like are of no use here.
    'Acquire::Languages=none',
    // As root, apt would drop to a user who cannot enter a private cache folder.
    ...(process.getuid?.() === 0 ? ['APT::Sandbox::User=root'] : []),
  ].flatMap((option) => ['-o', option]);
  await must('apt-get', [...options, '-qq', 'update'], { timeoutMs: 180_000 });
  await must('apt-get', [...options, '-qq', 'download', ...packages], { cwd: join(state, 'debs'), timeoutMs: 180_000 });
  for (const deb of await readdir(join(state, 'debs'))) await must('dpkg', ['-x', join(state, 'debs', deb), folder]);
}
