/** etcd release archives in the wizard: one URL or path for each processor architecture. */

import { cleanLine } from '../base/clean.ts';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { getGoArch, isReleasedArch } from '../etcd/arch.ts';
import { parseReleaseName } from '../etcd/release.ts';
import { usesStaticPods } from '../profile/kubeadm.ts';
import { listReleaseArchives, RELEASED_ARCHES } from '../profile/releases.ts';
import { toFullPath, validateLine, validatePath } from './file-paths.ts';
import { abbreviate } from './hosts.ts';
import { normalizeVersion, validateEtcdVersion } from './static-pod.ts';
import type { Answers, ArchiveAnswer, Hint } from './types.ts';

const EXAMPLE = '~/etcd-v3.5.33-linux-arm64.tar.gz';

export const isUrl = (source: string): boolean => /^[a-z][a-z0-9+.-]*:\/\//i.test(source);

/** Separated by spaces or commas. Quotes and `\ ` protect a space: terminals insert them when a file is dropped. */
function splitSources(text: string): string[] {
  const found = text.match(/(?:\\ |"[^"]*"|'[^']*'|[^\s,])+/g) ?? [];
  return found.map((word) =>
    word.replace(
      /\\ |"([^"]*)"|'([^']*)'/g,
      (escapedSpace, doubleQuoted, singleQuoted) => doubleQuoted ?? singleQuoted ?? escapedSpace.slice(1),
    ),
  );
}

function quoteSource(source: string): string {
  if (!/[\s,"'\\]/.test(source)) return source;
  return source.includes('"') ? `'${source.replaceAll("'", `'"'"'`)}'` : `"${source}"`;
}

interface NamedArchive {
  source: string;
  /** GOARCH as typed before `=` (`uname -m` names work, too), otherwise taken from the file name. */
  arch?: string;
  release?: { version: string; arch: string };
}

function parseArchive(word: string): NamedArchive {
  const [, typedArch, afterPrefix] = /^([A-Za-z0-9_]+)=(.*)$/s.exec(word) ?? [];
  const source = afterPrefix ?? word;
  const release = parseReleaseName(source);
  const arch =
    typedArch === undefined
      ? release?.arch
      : getGoArch({ kernelArch: typedArch, packageArch: typedArch, userlandBits: 64 });
  return { source, ...(arch !== undefined && { arch }), ...(release && { release }) };
}

const isVersion = (text: string): boolean => /^v?\d+\.\d+\.\d+$/.test(text);

/**
 * Whether these are the official archives of one release for all architectures, which is what a typed version stands
 * for.
 */
export function isWholeRelease(archives: readonly ArchiveAnswer[]): boolean {
  const version = findArchiveVersion(archives);
  const urls = version === undefined ? [] : listReleaseArchives(version).map(({ url }) => url);
  return urls.length > 0 && urls.join() === archives.map(({ source }) => source).join();
}

/** @returns an error message; undefined if the profile accepts these archives */
export function validateArchives(text: string): string | undefined {
  if (isVersion(text.trim())) return validateEtcdVersion(text);
  const archives = splitSources(text).map(parseArchive);
  if (archives.length === 0) return t`Type the URL or path of an archive, such as ${EXAMPLE}.`;
  const problem = archives.map(validateArchive).find((each) => each !== undefined);
  if (problem !== undefined) return problem;
  const arches = archives.map(({ arch }) => arch);
  const repeatedArch = arches.find((arch, index) => arches.indexOf(arch) < index);
  if (repeatedArch !== undefined) return t`Two archives are for ${repeatedArch}; specify one per architecture.`;
  const versions = [...new Set(archives.flatMap(({ release }) => release?.version ?? []))];
  return versions.length > 1
    ? t`The archives contain etcd ${formatList(versions)}; all members must get the same version.`
    : undefined;
}

function validateArchive({ source, arch, release }: NamedArchive): string | undefined {
  const problem = validateLine(source) ?? (isUrl(source) ? validateArchiveUrl(source) : validatePath(source, EXAMPLE));
  if (problem !== undefined) return problem;
  const file = abbreviate(source.replace(/[?#].*$/, '').replace(/^.*[\\/]/, ''));
  const [, otherSystem] = /-(darwin|windows)-/.exec(file) ?? [];
  if (otherSystem !== undefined)
    return t`"${file}" is for ${otherSystem === 'darwin' ? 'macOS' : 'Windows'}; the hosts need a Linux archive.`;
  if (!isUrl(source) && !/\.(tar\.gz|tgz)$/.test(source))
    return t`"${file}" is not a .tar.gz file; specify the downloaded archive, not its extracted contents.`;
  if (arch === undefined)
    return t`The name "${file}" does not include an architecture: add it as a prefix, such as arm64=${isUrl(source) ? 'https://…' : '/…'}`;
  if (!isReleasedArch(arch))
    return t`There is no release archive for "${abbreviate(arch)}", only for ${RELEASED_ARCHES.join(', ')}.`;
  return release !== undefined && release.arch !== arch
    ? t`"${file}" is an archive for ${abbreviate(release.arch)}, not for ${arch}.`
    : undefined;
}

/** Same rules as the profile: a plain host name and no credentials. */
function validateArchiveUrl(source: string): string | undefined {
  const expected = t`a URL such as https://HOST/etcd-v3.5.33-linux-arm64.tar.gz`;
  if (!URL.canParse(source)) return t`"${abbreviate(source)}" is not ${expected}.`;
  const { protocol, hostname, username, password } = new URL(source);
  if (!/^https?:$/.test(protocol)) return t`Archives must be https or http URLs, or files on this computer.`;
  if (username !== '' || password !== '')
    return t`Remove the user name and password from the URL: it is saved in the profile.`;
  return /^([A-Za-z0-9_.-]+|\[[0-9a-f:.]+\])$/.test(hostname)
    ? undefined
    : t`"${abbreviate(source)}" is not ${expected}.`;
}

/** Requires text that {@link validateArchives} accepts. */
export const parseArchives = (text: string): ArchiveAnswer[] =>
  isVersion(text.trim())
    ? listReleaseArchives(normalizeVersion(text)).map(({ arch, url }) => ({ arch, source: url }))
    : splitSources(text)
        .map(parseArchive)
        .flatMap(({ source, arch }) =>
          arch !== undefined && isReleasedArch(arch)
            ? [{ arch, source: isUrl(source) ? source : toFullPath(source) }]
            : [],
        );

/** The result can be parsed again by {@link parseArchives}. */
export const formatArchives = (archives: readonly ArchiveAnswer[] = []): string =>
  isWholeRelease(archives)
    ? (findArchiveVersion(archives) ?? '')
    : archives
        .map(({ arch, source }) => `${parseReleaseName(source)?.arch === arch ? '' : `${arch}=`}${quoteSource(source)}`)
        .join(' ');

/** The version in the archives' file names; undefined if none contains one. */
export const findArchiveVersion = (archives: readonly ArchiveAnswer[]): string | undefined =>
  archives.map(({ source }) => parseReleaseName(source)?.version).find((version) => version !== undefined);

/** Uses the architectures that the connection tests reported. */
function groupHostsByArch({ hosts = [] }: Answers): { arch: string; hosts: string[] }[] {
  const arches = [...new Set(hosts.flatMap(({ arch }) => arch ?? []))];
  return arches.map((arch) => ({ arch, hosts: hosts.filter((host) => host.arch === arch).map(({ name }) => name) }));
}

/** Says which archives the hosts need, such as "one per architecture, arm64 (pi1, pi2), amd64 (pi3)". */
export function describeNeededArchives(answers: Answers): string {
  const found = groupHostsByArch(answers).map(
    ({ arch, hosts }) => `${cleanLine(arch)}${isReleasedArch(arch) ? '' : t`, no release`} (${hosts.join(', ')})`,
  );
  return found.length === 0
    ? t`a version to download, or your own archives: one per architecture, such as ${EXAMPLE}`
    : t`a version to download, or your own archives: one per architecture, ${found.join(', ')}`;
}

/** Warns about hosts whose architecture has no archive: the plan would stop there. */
export function listArchiveHints(answers: Answers): Hint[] {
  const { install, archives = [] } = answers;
  if (install !== 'archive' || usesStaticPods(answers)) return [];
  return groupHostsByArch(answers)
    .filter(({ arch }) => !archives.some((each) => each.arch === arch))
    .map(({ arch, hosts }) => ({
      severity: 'warn',
      text: isReleasedArch(arch)
        ? t`${hosts.join(', ')}: an archive for ${arch} is required, but none was specified.`
        : t`${hosts.join(', ')}: etcd has no release archive for ${cleanLine(arch)}; only the distribution’s package will work.`,
    }));
}
