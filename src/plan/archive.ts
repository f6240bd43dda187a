/** Compares the profile's release archive with what is installed on a host. */
import type { HostFacts } from '../base/facts.ts';
import { isReleasedArch } from '../etcd/arch.ts';
import {
  CURRENT,
  getChecksumFile,
  getLinkTarget,
  getProgramLink,
  getVersionFolder,
  PROGRAMS,
  parseReleaseName,
  parseVersionFolder,
  REQUIRED_PROGRAMS,
} from '../etcd/release.ts';
import { RELEASES_URL, type ReleasedArch } from '../profile/releases.ts';
import type { Profile } from '../profile/schema.ts';
import type { ArchiveFact, PlanInput } from './input.ts';

type ArchiveEntry = Profile['etcd']['archives'][number];

export interface HostArchive {
  /** Absent: the profile has none for this host's processor. */
  entry?: ArchiveEntry;
  /** Absent until the archive was examined on this machine. */
  fact?: ArchiveFact;
  version?: string;
  sha256?: string;
  installed?: string;
  needsTransfer: boolean;
  /** Other programs are active, or none. */
  needsSwitch: boolean;
  /** Foreign programs at the paths of our links. */
  conflicting: string[];
}

export const getArchiveSource = ({ url, path }: ArchiveEntry): string => url ?? path ?? '';

export function inspectHostArchive(input: PlanInput, { files }: HostFacts, goArch: string): HostArchive {
  const { etcd } = input.profile;
  const installed = parseVersionFolder(files[CURRENT]?.target ?? '');
  const entry = etcd.archives.find(({ arch }) => arch === goArch);
  const base = { installed, conflicting: [] };
  if (entry === undefined || !isReleasedArch(goArch)) return { ...base, needsTransfer: false, needsSwitch: false };
  const fact = input.archives?.found[goArch];
  const known = fact ?? findRecord(input, entry, goArch);
  const version = known?.version ?? etcd.version ?? parseReleaseName(getArchiveSource(entry))?.version;
  const sha256 = entry.sha256 ?? known?.sha256;
  const present = [
    version === undefined ? undefined : getVersionFolder(version),
    installed === version ? CURRENT : undefined,
  ].flatMap((folder) => (folder === undefined ? [] : (files[getChecksumFile(folder)]?.content?.split(' ', 1) ?? [])));
  // etcd's own releases never change, so another computer need not download one to see that it is there.
  const isOwn = entry.url?.startsWith(`${RELEASES_URL}/`) === true;
  const there = sha256 === undefined ? isOwn && present.length > 0 : present.includes(sha256);
  const isOurs = (program: string) => files[getProgramLink(program)]?.target === getLinkTarget(program);
  const needsTransfer = version === undefined || !there;
  return {
    ...base,
    entry,
    fact,
    version,
    sha256,
    needsTransfer,
    needsSwitch: needsTransfer || installed !== version || !REQUIRED_PROGRAMS.every(isOurs),
    conflicting: PROGRAMS.filter((program) => files[getProgramLink(program)] && !isOurs(program)).map(getProgramLink),
  };
}

/** The record that an earlier run made of the same archive. */
function findRecord({ state }: PlanInput, entry: ArchiveEntry, arch: ReleasedArch) {
  const known = state.resolved?.archives?.[arch];
  const same = known?.source === getArchiveSource(entry) && (entry.sha256 ?? known.sha256) === known.sha256;
  return same ? known : undefined;
}
