/** Release archives on this machine: read or downloaded once for each architecture, verified, cached by their checksum. */

import { basename, dirname, join, resolve } from 'node:path';
import { asWizardError, WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { quote } from '../../base/quote.ts';
import { explainFileError, readRegularFile } from '../../base/regular-file.ts';
import { sha256 } from '../../base/sha256.ts';
import { describeFallback } from '../../etcd/new-cluster-release.ts';
import { getArchiveSource } from '../../plan/archive.ts';
import { ARCHIVE_STEPS } from '../../plan/archive-steps.ts';
import type { Resolved } from '../../plan/controller-state.ts';
import type { Emit } from '../../plan/events.ts';
import { stop } from '../../plan/finding.ts';
import type { ArchiveFact, ArchivesFacts } from '../../plan/input.ts';
import { listReleaseArchives, type ReleasedArch } from '../../profile/releases.ts';
import type { Profile } from '../../profile/schema.ts';
import { readIfExists, writeAtomic } from '../../state/files.ts';
import { expandHome } from '../../state/paths.ts';
import {
  download,
  fetchText,
  findChecksum,
  findDownloadProblem,
  isInsecureUrl,
  isNotFound,
  mentionProxy,
  toMirror,
} from './download.ts';
import { findPreviousRelease } from './newest-release.ts';
import { readArchive } from './read.ts';

type ArchiveEntry = Profile['etcd']['archives'][number];

export interface ArchiveSourceOptions {
  profile: Profile;
  /** The wizard's cache folder. */
  cacheDir: string;
  /** Used for `~`, for the mirror in ETCD_WIZARD_RELEASES, and to detect a proxy. */
  environment: Readonly<Record<string, string | undefined>>;
  emit: Emit;
  signal: AbortSignal;
}

export interface ArchiveSource {
  /**
   * Examines the archives for these architectures, and downloads missing ones. Unusable archives become findings.
   * @param needed the hosts of each architecture
   * @param recorded the archives that an earlier run used; their checksums count like those of the profile
   * @param isSetup the cluster does not run yet, so another release would do
   * @throws WizardError `interrupted`
   */
  examine(
    needed: ReadonlyMap<ReleasedArch, readonly string[]>,
    recorded: Resolved['archives'],
    isSetup?: boolean,
  ): Promise<ArchivesFacts>;
  /** An examined archive. @throws WizardError `bug` for any other */
  bytes(arch: ReleasedArch): Buffer;
}

interface ExaminedArchive {
  fact: ArchiveFact;
  bytes: Buffer;
}

const PROGRESS_INTERVAL_MS = 3000;
const MIB = 2 ** 20;

export function createArchiveSource(options: ArchiveSourceOptions): ArchiveSource {
  const examinedArchives = new Map<ReleasedArch, ExaminedArchive>();
  return {
    async examine(needed, recorded = {}, isSetup = false) {
      const findings: ArchivesFacts['findings'] = [];
      const found: ArchivesFacts['found'] = {};
      for (const [arch, hosts] of needed) {
        const entry = options.profile.etcd.archives.find((each) => each.arch === arch);
        if (entry === undefined) continue;
        try {
          const url = entry.url && toMirror(entry.url, options.environment);
          const isSumKnown = entry.sha256 !== undefined || recorded[arch]?.source === getArchiveSource(entry);
          if (url && isInsecureUrl(url) && !isSumKnown) {
            findings.push(refusePlainHttp(hosts, url));
            continue;
          }
          const examined = examinedArchives.get(arch) ?? (await examineArchive(options, entry, recorded[arch]));
          examinedArchives.set(arch, examined);
          found[arch] = examined.fact;
        } catch (thrown) {
          // Once an earlier run has recorded an archive, the hosts may have that release, so no other one is offered.
          const canChangeRelease = isSetup && Object.keys(recorded).length === 0;
          findings.push(stop('archive', hosts, await describeFailure(options, entry, thrown, canChangeRelease)));
        }
      }
      return { found, findings };
    },
    bytes(arch) {
      const examined = examinedArchives.get(arch);
      if (examined === undefined) throw new WizardError('bug', t`The archive for ${arch} was not inspected.`);
      return examined.bytes;
    },
  };
}

/**
 * The text of the finding about an unusable archive.
 * @throws the same error if it is an interruption or a bug
 */
async function describeFailure(
  options: ArchiveSourceOptions,
  entry: ArchiveEntry,
  thrown: unknown,
  canChangeRelease: boolean,
) {
  const { code, message: what, why = '', next } = asWizardError(thrown);
  if (code === 'interrupted' || code === 'bug') throw thrown;
  const offer = canChangeRelease && isNotFound(thrown) ? await offerPreviousRelease(options, entry) : undefined;
  if (offer) return offer;
  const isDownloadFailure = code === 'install';
  if (!isDownloadFailure) return { what, why, remedy: [...next] };
  const advice = adviseOnManualDownload(options, entry);
  return { what, why: why + advice.why, remedy: advice.remedy };
}

/** A checksum fetched over the same insecure connection protects nothing. */
const refusePlainHttp = (hosts: readonly string[], url: string) =>
  stop('archive-plain-http', hosts, {
    what: t`${formatList([url], t`comes`, t`come`)} over plain http, and so does the checksum.`,
    why: t`An attacker on the network could replace both.`,
    remedy: [t`Add the checksum published by the etcd project to the profile (sha256), or use https.`],
  });

async function examineArchive(
  options: ArchiveSourceOptions,
  entry: ArchiveEntry,
  recorded: NonNullable<Resolved['archives']>[ReleasedArch],
): Promise<ExaminedArchive> {
  const { path = '', arch } = entry;
  const source = getArchiveSource(entry);
  const url = entry.url && toMirror(entry.url, options.environment);
  const recordedSum = recorded?.source === source ? recorded.sha256 : undefined;
  const expectedSum = entry.sha256 ?? recordedSum ?? (await readChecksum(options, { url, path }));
  const bytes = url === undefined ? await readLocal(options, path) : await fetchArchive(options, url, expectedSum);
  const sum = sha256(bytes);
  // An unreadable archive is kept as an error value, because a wrong checksum is reported first.
  const contents = await readArchive(bytes, arch).catch(asWizardError);
  const problem = contents instanceof WizardError ? contents.why : undefined;
  if (sum !== expectedSum) {
    let sumOrigin = t`SHA256SUMS lists`;
    if (entry.sha256 !== undefined) sumOrigin = t`the profile specifies`;
    else if (recordedSum) sumOrigin = t`an earlier run recorded`;
    throw new WizardError('bad-input', t`${source} does not match the expected SHA-256 checksum.`, {
      why: isWebPage(bytes.toString('latin1', 0, 512))
        ? t`The server sent a web page, not an archive.`
        : t`${problem === undefined ? '' : `${problem} `}Its checksum is ${sum}; ${sumOrigin} ${expectedSum}.`,
      next: [
        url === undefined
          ? t`Download it again from the official etcd releases.`
          : t`Check the URL and sha256 in the profile. The download was deleted.`,
      ],
    });
  }
  if (contents instanceof WizardError)
    throw new WizardError('bad-input', t`${source} is not an etcd release archive for ${arch}.`, {
      why: problem,
      next: [t`Use an archive from the official etcd releases: etcd-vX.Y.Z-linux-ARCH.tar.gz`],
      cause: contents,
    });
  const version = contents.version ?? options.profile.etcd.version;
  if (version === undefined)
    throw new WizardError('bad-input', t`The etcd version in ${source} cannot be determined.`, {
      why: t`Its directory is named ${contents.top}, not etcd-vX.Y.Z-linux-${arch}.`,
      next: [t`Set etcd.version in the profile; the binary’s version is checked on the host before activation.`],
    });
  return { bytes, fact: { ...contents, arch, source, sha256: sum, version, bytes: bytes.length } };
}

const isWebPage = (text: string): boolean => /^\s*<(!doctype|html|\?xml)/i.test(text);

const resolvePath = ({ environment }: ArchiveSourceOptions, path: string): string =>
  resolve(expandHome(path, environment.HOME || undefined));

const WHY_CHECKSUM_IS_NEEDED = t`Without a checksum, the archive cannot be verified against the etcd release.`;

/** Reads SHA256SUMS beside the archive. @throws WizardError if it is missing or has no line for the archive */
async function readChecksum(
  options: ArchiveSourceOptions,
  { url, path }: { url: string | undefined; path: string },
): Promise<string> {
  const checksumFile =
    url === undefined ? join(dirname(resolvePath(options, path)), 'SHA256SUMS') : new URL('SHA256SUMS', url).href;
  const text = await (url === undefined ? readIfExists(checksumFile) : fetchText(checksumFile, options));
  const name = url === undefined ? basename(path) : getFileName(url);
  const sum = findChecksum(text ?? '', name);
  if (sum !== undefined) return sum;
  throw new WizardError(
    'bad-input',
    text === undefined
      ? t`There is no SHA256SUMS next to ${path} and no sha256 in the profile.`
      : t`${checksumFile} has no entry for ${name}.`,
    {
      why: isWebPage(text ?? '') ? t`It is a web page.` : WHY_CHECKSUM_IS_NEEDED,
      next: [
        t`Copy the archive’s SHA-256 from ${url === undefined ? t`that release’s SHA256SUMS` : t`the etcd release page`} into the profile (etcd.archives, sha256).`,
      ],
    },
  );
}

const getFileName = (url: string): string => basename(decodeURIComponent(new URL(url).pathname));

async function readLocal(options: ArchiveSourceOptions, path: string): Promise<Buffer> {
  try {
    return (await readRegularFile(resolvePath(options, path), MAX_BYTES.archive)).bytes;
  } catch (cause) {
    throw new WizardError('bad-input', t`Cannot read ${path}.`, {
      why: explainFileError(cause).why,
      next: [t`Fix etcd.archives in the profile; relative paths are resolved from the current directory.`],
      cause,
    });
  }
}

/** Takes the archive from the cache, else downloads it. */
async function fetchArchive(
  { cacheDir, emit, signal }: ArchiveSourceOptions,
  url: string,
  sum: string,
): Promise<Buffer> {
  const cachePath = join(cacheDir, 'archives', `${sum}.tar.gz`);
  const cached = (await readRegularFile(cachePath, MAX_BYTES.archive).catch(() => undefined))?.bytes;
  if (cached !== undefined && sha256(cached) === sum) return cached;
  const name = getFileName(url);
  emit({ type: 'note', text: t`Downloading ${name} to this computer.`, transient: true });
  const report = (reason: string) => emit({ type: 'waiting', host: 'controller', reason });
  let reportedAt = Date.now();
  let hasReported = false;
  const bytes = await download(url, {
    signal,
    onProgress: (received, total) => {
      if (Date.now() - reportedAt < PROGRESS_INTERVAL_MS) return;
      reportedAt = Date.now();
      hasReported = true;
      const ofTotal = total === undefined ? '' : t` of ${Math.ceil(total / MIB)}`;
      report(`${name}: ${Math.floor(received / MIB)}${ofTotal} MiB`);
    },
  });
  if (sha256(bytes) === sum) await writeAtomic(cachePath, bytes, 0o600);
  if (hasReported) report(t`${name} downloaded`);
  return bytes;
}

/**
 * Proposes the previous release if the profile's is not published. Only the user may change the profile's version.
 * @returns undefined if the URL is not an official release's, or there is no previous release
 */
async function offerPreviousRelease(options: ArchiveSourceOptions, { url }: ArchiveEntry) {
  const { version = '' } = options.profile.etcd;
  if (!listReleaseArchives(version).some((each) => each.url === url)) return undefined;
  // A mirror that has the release may only lack this archive.
  const { isUnpublished } = await findDownloadProblem(version, options.environment, options.signal);
  if (!isUnpublished) return undefined;
  const previous = await findPreviousRelease(version, options);
  if (previous === undefined) return undefined;
  return {
    what: describeFallback(previous, version),
    why: t`${toMirror(url ?? '', options.environment)} does not exist.`,
    remedy: [ARCHIVE_STEPS.insteadOfUnpublished],
  };
}

/** How to download the archive by hand after a failure. `why` is appended to the failure's reason. */
function adviseOnManualDownload({ environment }: ArchiveSourceOptions, { url = '' }: ArchiveEntry) {
  return {
    why: mentionProxy(environment),
    remedy: [
      t`Download both files on another computer, and copy them to one folder on this one:`,
      `curl -fLO ${quote(url)}`,
      `curl -fLO ${quote(new URL('SHA256SUMS', url).href)}`,
      ARCHIVE_STEPS.insteadOfDownload,
    ],
  };
}
