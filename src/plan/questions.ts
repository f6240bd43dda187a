/** Lists the facts that a plan needs of each host, so that one round trip is enough. */
import { posix } from 'node:path';
import { uniq } from 'es-toolkit/array/uniq';
import type { FactQuestions } from '../base/facts.ts';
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
import type { Profile, ProfileHost } from '../profile/schema.ts';
import { getRuntime, listPossibleLayouts } from '../runtimes/index.ts';
import {
  type Embedded,
  getPlacedMark,
  getRestoredMark,
  getRestoreFolder,
  type Layout,
  listDataFolders,
  PACKAGE_DATA_DIR,
} from '../runtimes/layout.ts';
import { listTrustFiles } from './adopted.ts';
import { getArchiveSource } from './archive.ts';
import { listBootServices } from './boot.ts';
import type { AdoptedMember, ControllerState } from './controller-state.ts';
import { ETC_HOSTS } from './etc-hosts.ts';
import { type JobPlan, listJobFiles, listJobSecrets } from './host-jobs.ts';
import { listToolPaths } from './host-packages.ts';
import { listModeSamples, listPassedFolders } from './modes.ts';
import { listOwnerSamples } from './owners.ts';
import { GUARD_FILE } from './package-guard.ts';
import { getEtcdutlBeside } from './preflight/etcdutl.ts';
import { getDatabasePath } from './quota.ts';
import { listReplacedFolders } from './replaced-keys.ts';
import { canNeedRequests, getPendingKeyPath } from './requests.ts';

/**
 * This file lists the old addresses that a host has only for the time of a move, so that any later run can remove them.
 * A boot removes both those addresses and the files in /run.
 */
export const OLD_ADDRESSES_FILE = '/run/etcd-wizard.addresses';

/**
 * The facts to gather, by member name. A host's init system is not known yet, so the questions cover every layout that
 * the host may have. Private keys are never read: only their checksum and public key are. The public key identifies a
 * key whose checksum this computer does not know.
 */
export function listFactQuestions(
  profile: Profile,
  embedded?: Embedded,
  state?: Pick<ControllerState, 'adopted' | 'issued'>,
  jobs: readonly JobPlan[] = [],
): Map<string, FactQuestions> {
  const questionsByHost = new Map<string, FactQuestions>();
  for (const host of profile.hosts) {
    const layouts = listPossibleLayouts(profile, host, embedded);
    const questions = listQuestions(profile, layouts, jobs);
    const adopted = state?.adopted?.[host.name];
    const marks = adopted?.isControlPlane ? layouts.map(getPlacedMark) : [];
    const files = uniq([...questions.files, ...listAdoptedFiles(adopted), ...marks]);
    // The checksums of the private keys that this computer has issued to the host.
    const knownKeys = Object.entries(state?.issued ?? {}).flatMap(([id, { keySha256 }]) =>
      id.startsWith(`${host.name}/`) && keySha256 !== '' ? [keySha256] : [],
    );
    questionsByHost.set(host.name, { ...questions, files, knownKeys });
  }
  return questionsByHost;
}

/** The files and folders on which a member depends, by member name. A change of any other file breaks no member. */
export function listPathsInUse(profile: Profile, adopted: ControllerState['adopted']): Map<string, Set<string>> {
  const listPaths = (host: ProfileHost) => [
    ...listPossibleLayouts(profile, host).flatMap((layout) => {
      const { server, peer, client } = layout.certificates;
      return [...listMemberFiles(layout), server.key, peer.key, client.key];
    }),
    ...listAdoptedFiles(adopted?.[host.name]),
    ...(profile.hosts.some(({ dnsNames }) => dnsNames.length > 0) ? [ETC_HOSTS] : []),
  ];
  return new Map(profile.hosts.map((host) => [host.name, new Set(listPaths(host))]));
}

/** The public files that etcd, its service or its start check reads, and the folders that they need. */
function listMemberFiles(layout: Layout): string[] {
  const { server, peer, client } = layout.certificates;
  return [
    layout.confFile,
    ...getRuntime(layout).listInspectedFiles(layout),
    layout.trust.client,
    layout.trust.peer,
    layout.revocations,
    ...[server, peer, client].map(({ cert }) => cert),
    ...layout.folders.map(({ path }) => path),
    layout.walDir && posix.dirname(layout.walDir),
    ...listPassedFolders(layout),
  ].filter((path) => path !== undefined);
}

const listAdoptedFiles = (adopted: AdoptedMember | undefined): string[] => [
  ...listTrustFiles(adopted),
  ...['client', 'peer'].flatMap((port) => adopted?.settings[`${port}-crl-file`] ?? []),
];

function listQuestions(profile: Profile, layouts: readonly Layout[], jobs: readonly JobPlan[]): FactQuestions {
  // Collects values from all layouts, without duplicates.
  const collect = (pick: (layout: Layout) => readonly (string | undefined)[]): string[] => [
    ...new Set(layouts.flatMap(pick).filter((path) => path !== undefined)),
  ];
  const isRealHost = layouts.some(({ kind }) => kind !== 'embedded');
  const runsHostBinary = isRealHost && !layouts.some((layout) => getRuntime(layout).runsImage);
  const fromArchive = runsHostBinary && profile.etcd.install === 'archive';
  const dnsNames = isRealHost ? uniq(profile.hosts.flatMap(({ dnsNames }) => dnsNames)) : [];
  const programFolders = fromArchive ? [PROGRAM_FOLDER, LINK_FOLDER] : [PACKAGE_FOLDER];
  const certificateRoles = collect((layout) => Object.keys(layout.certificates));
  return {
    // Files whose content is read.
    files: [
      ...collect((layout) => [...listMemberFiles(layout), layout.certificates.apiserver?.cert]),
      ...(dnsNames.length > 0 ? [ETC_HOSTS] : []),
      ...(fromArchive ? listChecksumFiles(profile) : []),
      ...(isRealHost ? [OLD_ADDRESSES_FILE, ...collect((layout) => [getRestoredMark(layout)])] : []),
      ...(isRealHost ? listJobFiles(profile, jobs) : []),
    ],
    // Paths of which only the metadata is needed.
    paths: [
      ...(isRealHost ? listToolPaths(profile, jobs) : []),
      ...(profile.etcd.program === undefined ? [] : [getEtcdutlBeside(profile.etcd.program)]),
      ...(fromArchive ? [CURRENT, ...PROGRAMS.map(getProgramLink)] : []),
      ...(isRealHost ? collect((layout) => [...listModeSamples(layout), getRestoreFolder(layout)]) : []),
      // The files whose owners are sampled include the database, whose size is compared with the quota.
      ...(runsHostBinary ? [GUARD_FILE, ...collect(listOwnerSamples)] : collect((layout) => [getDatabasePath(layout)])),
    ],
    // Folders that may hold private keys that were replaced.
    ...(isRealHost && { replaced: collect((layout) => listReplacedFolders(layout, profile.name)) }),
    // Private keys and credentials, whose content stays on the host.
    secrets: collect((layout) => [
      ...Object.values(layout.certificates).map(({ key }) => key),
      ...listJobSecrets(profile, jobs),
      ...(canNeedRequests(profile) ? certificateRoles.map((id) => getPendingKeyPath(layout, { id })) : []),
    ]),
    publicKeys: true,
    ...(profile.etcd.program !== undefined && { programs: [profile.etcd.program] }),
    dataDirs: collect(({ dataDir, walDir }) => [dataDir, walDir, isRealHost ? PACKAGE_DATA_DIR : undefined]),
    ...(isRealHost && { configurations: collect(({ confFile, stagedConfFile }) => [confFile, stagedConfFile]) }),
    mounts: collect((layout) => [
      '/',
      ...listDataFolders(layout),
      posix.dirname(layout.confFile),
      ...(runsHostBinary ? programFolders : []),
    ]),
    names: dnsNames,
    // The routes show from which address the host dials each peer.
    ...(isRealHost && { routes: uniq(profile.hosts.map(({ address }) => address)) }),
    services: collect((layout) => listBootServices(profile, layout, jobs)),
    ...(isRealHost && { launch: collect((layout) => (getRuntime(layout).usesKubelet ? [] : [layout.serviceName])) }),
    manifests: collect((layout) => (getRuntime(layout).usesKubelet ? [posix.dirname(layout.confFile)] : [])),
    // Asks what the package manager would install.
    ...(runsHostBinary && (profile.etcd.install ?? 'package') === 'package' && { installs: true as const }),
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
