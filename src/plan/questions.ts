/** Lists the facts that a plan needs of each host, so that one round trip is enough. */
import { posix } from 'node:path';
import type { FactQuestions } from '../base/facts.ts';
import { unique } from '../base/unique.ts';
import { PACKAGE_FOLDER } from '../etcd/packages.ts';
import {
  CURRENT,
  getChecksumFile,
  getProgramLink,
  getVersionFolder,
  LINK_FOLDER,
  PROGRAM_FOLDER,
  PROGRAMS,
  parseReleaseName,
} from '../etcd/release.ts';
import type { Profile } from '../profile/schema.ts';
import { getRuntime, listPossibleLayouts } from '../runtimes/index.ts';
import { type Embedded, getRestoredMark, type Layout, listDataFolders, PACKAGE_DATA_DIR } from '../runtimes/layout.ts';
import { listTrustFiles } from './adopted.ts';
import { getArchiveSource } from './archive.ts';
import { listBootServices } from './boot.ts';
import type { ControllerState } from './controller-state.ts';
import { ETC_HOSTS } from './etc-hosts.ts';
import { type JobPlan, listJobFiles, listJobSecrets } from './host-jobs.ts';
import { listToolPaths } from './host-packages.ts';
import { listOwnerSamples } from './owners.ts';
import { GUARD_FILE } from './package-guard.ts';
import { getDatabasePath } from './quota.ts';
import { getVersionLink, listReplacedFolders } from './replaced-keys.ts';
import { canNeedRequests, getPendingKeyPath } from './requests.ts';

/** Lists the old addresses that a host has for a time, so that any later run can remove them. /run is emptied by a boot, as they are. */
export const OLD_ADDRESSES_FILE = '/run/etcd-wizard.addresses';

/** By member name, for every layout that the host may have. Of keys also the public key, which identifies a key whose checksum is unknown here. */
export const listFactQuestions = (
  profile: Profile,
  embedded?: Embedded,
  state?: Pick<ControllerState, 'adopted' | 'issued'>,
  jobs: readonly JobPlan[] = [],
): Map<string, FactQuestions> =>
  new Map(
    profile.hosts.map((host) => {
      const questions = listQuestions(profile, listPossibleLayouts(profile, host, embedded), jobs);
      return [
        host.name,
        {
          ...questions,
          files: unique([
            ...questions.files,
            ...listTrustFiles(state?.adopted?.[host.name]),
            ...['client', 'peer'].flatMap((port) => state?.adopted?.[host.name]?.settings[`${port}-crl-file`] ?? []),
          ]),
          knownKeys: Object.entries(state?.issued ?? {}).flatMap(([id, { keySha256 }]) =>
            id.startsWith(`${host.name}/`) && keySha256 !== '' ? [keySha256] : [],
          ),
        },
      ];
    }),
  );

function listQuestions(profile: Profile, layouts: readonly Layout[], jobs: readonly JobPlan[]): FactQuestions {
  const each = (pick: (layout: Layout) => readonly (string | undefined)[]): string[] => [
    ...new Set(layouts.flatMap(pick).filter((path) => path !== undefined)),
  ];
  const onHost = layouts.some(({ kind }) => kind !== 'embedded');
  const needsProgram = onHost && !layouts.some((layout) => getRuntime(layout).runsImage);
  const fromArchive = needsProgram && profile.etcd.install === 'archive';
  const names = onHost ? unique(profile.hosts.flatMap(({ dnsNames }) => dnsNames)) : [];
  const pairs = each((layout) => Object.keys(layout.certificates));
  return {
    files: [
      ...each((layout) => [
        layout.confFile,
        ...getRuntime(layout).listInspectedFiles(layout),
        layout.trust.client,
        layout.trust.peer,
        layout.revocations,
        ...Object.values(layout.certificates).map(({ cert }) => cert),
        ...layout.folders.map(({ path }) => path),
        layout.walDir && posix.dirname(layout.walDir),
      ]),
      ...(names.length > 0 ? [ETC_HOSTS] : []),
      ...(fromArchive ? listChecksumFiles(profile) : []),
      ...(onHost ? [OLD_ADDRESSES_FILE, ...each((layout) => [getRestoredMark(layout)])] : []),
      ...(onHost ? listJobFiles(profile, jobs) : []),
    ],
    paths: [
      ...(onHost ? listToolPaths(profile, jobs) : []),
      ...(fromArchive ? [CURRENT, ...PROGRAMS.map(getProgramLink)] : []),
      ...(onHost ? each((layout) => [getVersionLink(layout)]) : []),
      // The samples include the database, whose size is compared with the quota.
      ...(needsProgram ? [GUARD_FILE, ...each(listOwnerSamples)] : each((layout) => [getDatabasePath(layout)])),
    ],
    ...(onHost && { replaced: each((layout) => listReplacedFolders(layout, profile.name)) }),
    secrets: each((layout) => [
      ...Object.values(layout.certificates).map(({ key }) => key),
      ...listJobSecrets(profile, jobs),
      ...(canNeedRequests(profile) ? pairs.map((id) => getPendingKeyPath(layout, { id })) : []),
    ]),
    publicKeys: true,
    ...(profile.etcd.program !== undefined && { programs: [profile.etcd.program] }),
    dataDirs: each(({ dataDir, walDir }) => [dataDir, walDir, onHost ? PACKAGE_DATA_DIR : undefined]),
    mounts: each((layout) => [
      '/',
      ...listDataFolders(layout),
      posix.dirname(layout.confFile),
      ...(fromArchive ? [PROGRAM_FOLDER, LINK_FOLDER] : needsProgram ? [PACKAGE_FOLDER] : []),
    ]),
    names,
    // For the source addresses that its peers will see.
    ...(onHost && { routes: unique(profile.hosts.map(({ address }) => address)) }),
    services: each((layout) => listBootServices(profile, layout, jobs)),
    ...(onHost && { launch: each((layout) => (getRuntime(layout).hasAgent ? [] : [layout.serviceName])) }),
    manifests: each((layout) => (getRuntime(layout).hasAgent ? [posix.dirname(layout.confFile)] : [])),
    ...(needsProgram && (profile.etcd.install ?? 'package') === 'package' && { installs: true as const }),
  };
}

/** Checksum files of the active version, and of the wanted one if the profile names it. */
const listChecksumFiles = ({ etcd: { version, archives } }: Profile): string[] =>
  [
    CURRENT,
    ...[version, ...archives.map((each) => parseReleaseName(getArchiveSource(each))?.version)].flatMap((each) =>
      each === undefined ? [] : [getVersionFolder(each)],
    ),
  ].map(getChecksumFile);
