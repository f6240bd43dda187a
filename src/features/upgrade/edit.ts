/** Changes a profile so that it names another release of etcd: its version, and its archives. Pure. */

import { resolve } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { isReleasedArch } from '../../etcd/arch.ts';
import { parseReleaseName } from '../../etcd/release.ts';
import { getArchiveSource } from '../../plan/archive.ts';
import type { ProfileFile } from '../../profile/schema.ts';

type Entry = NonNullable<NonNullable<ProfileFile['etcd']>['archives']>[number];

export interface Release {
  /** Such as 3.5.33. Default: the version of the archives. */
  to?: string;
  /**
   * Files or URLs. Default: those of the profile, with the target version in their names. If the profile has
   * none, the official release is used.
   */
  archives: string[];
}

/** @throws WizardError `bad-input` if the archives cannot be derived from the options and the profile */
export function withRelease(file: ProfileFile, { to, archives: givenArchives }: Release): ProfileFile {
  if (to !== undefined && !/^\d+\.\d+\.\d+$/.test(to))
    throw new WizardError('bad-input', t`"${to}" is not a valid etcd version.`, {
      next: [t`Specify the full version, such as 3.5.33.`],
    });
  const currentArchives = file.etcd?.install === 'archive' ? (file.etcd.archives ?? []) : [];
  if (givenArchives.length === 0 && currentArchives.length === 0) {
    if (to === undefined) throw createUnknownVersionError();
    return { ...file, etcd: { ...omitArchives(file.etcd), install: 'archive', version: to } };
  }
  const archives =
    givenArchives.length > 0 ? givenArchives.map(toEntry) : currentArchives.map((entry) => toOtherVersion(entry, to));
  const archiveVersion = parseReleaseName(archives.map(getArchiveSource)[0] ?? '')?.version;
  const version = to ?? archiveVersion;
  return {
    ...file,
    etcd: {
      ...file.etcd,
      install: 'archive',
      archives,
      // The archives determine the version, so `etcd.version` is updated only if the profile already has it.
      ...(file.etcd?.version !== undefined && version !== undefined && { version }),
    },
  };
}

const omitArchives = ({ archives: _before, ...etcd }: NonNullable<ProfileFile['etcd']> = {}) => etcd;

/** Puts the new version into an archive's name. Its checksum is dropped, because it belongs to the old archive. */
function toOtherVersion(entry: Entry, to: string | undefined): Entry {
  const source = getArchiveSource(entry);
  const from = parseReleaseName(source)?.version;
  if (to === undefined || from === undefined)
    throw createUnknownVersionError(
      to === undefined ? undefined : t`The name of the profile’s archive, ${source}, does not include a version.`,
    );
  const renamed = source.replaceAll(from, to);
  return { arch: entry.arch, ...(entry.url === undefined ? { path: renamed } : { url: renamed }) };
}

const createUnknownVersionError = (why?: string): WizardError =>
  new WizardError('bad-input', t`The target etcd version is unknown.`, {
    why,
    next: [t`Specify the version with --to X.Y.Z or the archive with --archive FILE.`],
  });

function toEntry(source: string): Entry {
  const { arch = '' } = parseReleaseName(source) ?? {};
  if (!isReleasedArch(arch))
    throw new WizardError('bad-input', t`The name ${source} does not include a CPU architecture.`, {
      next: [t`Keep the original file name of the etcd release: etcd-vX.Y.Z-linux-ARCH.tar.gz`],
    });
  return { arch, ...(/^https?:\/\//i.test(source) ? { url: source } : { path: resolve(source) }) };
}
