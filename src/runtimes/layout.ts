/** Where a member's files lie on its host, their owners and modes, and the service that runs the member. */
import { posix } from 'node:path';
import type { InitSystem } from '../base/facts.ts';
import { INIT_NAMES, isInitName } from '../base/facts.ts';
import type { Anchor, LeafRole, LeafSpec } from '../pki/types.ts';
import { usesKubeadmLayout, usesStaticPods } from '../profile/kubeadm.ts';
import type { Profile, ProfileHost, RuntimeName } from '../profile/schema.ts';

/** The embedded cluster of `try`: every member's files live in `ROOT/MEMBER/`. */
export interface Embedded {
  root: string;
  etcdPath: string;
  etcdVersion: string;
}

export interface Ownership {
  mode: number;
  /** Absent for embedded members, which run as the current user. */
  owner?: string;
  group?: string;
}

export type FolderSpec = Ownership & {
  path: string;
  /** Other programs keep files in it, too: a mode stricter than ours stays. */
  shared?: true;
};

export interface PairPaths {
  cert: string;
  key: string;
}

/** Names one of a host's certificates: the last part of its leaf id. `apiserver`: kubeadm's apiserver-etcd-client. */
export type Slot = LeafRole | 'apiserver';

export interface Layout {
  /** What runs the member: its own systemd unit or OpenRC service, the kubelet, or the wizard's process. */
  kind: RuntimeName | 'embedded';
  /** Name of the service without `.service`; absent where no service manager runs the member. */
  serviceName?: string;
  /** Environment file, etcd's YAML file, or the kubelet's manifest, with the member's whole configuration. */
  confFile: string;
  /** A new manifest waits here until the member is started: the kubelet starts any manifest at `confFile` at once. */
  waitingFile?: string;
  /** The kubelet's own files on a host that is no node of a Kubernetes. */
  kubelet?: { configFile: string; dropIn: string; file: Ownership };
  conf: Ownership;
  /** systemd's unit, OpenRC's service script, or the command line of a member of `try`. */
  unitFile?: string;
  unit?: Ownership;
  /** OpenRC: the settings of the service script, and the member's log. */
  openrc?: { settingsFile: string; logFile: string };
  /** File names: our own, or kubeadm's. */
  naming: 'plain' | 'kubeadm';
  /** Below it lie all certificates, keys and trust files. */
  certificateRoot: string;
  /**
   * Switched as a whole by one rename, so that certificates, keys and trust files change together. Absent in kubeadm's
   * layout, where each file has its own place: those files are replaced while the member is stopped.
   */
  versionedFolder?: FolderSpec;
  certificates: Record<LeafRole, PairPaths> & { apiserver?: PairPaths };
  /** Trusted CAs of the client and the peer port; one file for both if they share a CA. */
  trust: Record<Anchor, string>;
  /**
   * The list of revoked certificates, if there are any. Beside the configuration where pods need not find it: other tools may switch the folder
   * of certificates, too, and etcd refuses all clients while the list is missing.
   */
  revocations: string;
  /** Certificates and trust files. */
  certificateFile: Ownership;
  keyFile: Ownership;
  /** Folders to create before any file, the certificate folder and the data directory included. */
  folders: FolderSpec[];
  dataDir: string;
  /** The write-ahead log, if it lies apart from the rest of the data. */
  walDir?: string;
  /** Each run keeps replaced files and moved data directories in a folder of its own below it. */
  backupRoot?: string;
}

/** Debian's package puts its default member's data here. */
export const PACKAGE_DATA_DIR = '/var/lib/etcd/default';
export const getBackupRoot = ({ name }: Pick<Profile, 'name'>): string => `/var/backups/etcd-wizard/${name}`;
const SERVICE = 'etcd';

const ETCD = { owner: 'etcd', group: 'etcd' };
const ROOT = { owner: 'root', group: 'root' };

/** @param host `init`: its init system from the facts, used unless the profile sets `runtime` */
export function getLayout(
  profile: Profile,
  host: Pick<ProfileHost, 'name'> & { init?: InitSystem },
  embedded?: Embedded,
): Layout {
  if (embedded) return embeddedLayout(profile, posix.join(embedded.root, host.name));
  const own = profile.hosts.find(({ name }) => name === host.name);
  const { dataDir = profile.etcd.dataDir, walDir = profile.etcd.walDir } = own ?? {};
  if (dataDir !== profile.etcd.dataDir || walDir !== profile.etcd.walDir)
    return getLayout({ ...profile, etcd: { ...profile.etcd, dataDir, walDir } }, host);
  return LAYOUTS[selectRuntimeName(profile, host.init)](profile);
}

const LAYOUTS: Record<RuntimeName, (profile: Profile) => Layout> = {
  systemd: systemdLayout,
  openrc: openrcLayout,
  'static-pod': staticPodLayout,
};

/** The profile's runtime, else the host's init system. A host with an unknown one is planned as systemd, and preflight stops there. */
export function selectRuntimeName(profile: Profile, init?: InitSystem): RuntimeName {
  if (usesStaticPods(profile)) return 'static-pod';
  if (profile.runtime !== 'auto') return profile.runtime;
  return isInitName(init) ? init : 'systemd';
}

/** Every layout that a host may have, the likeliest first, for use before its facts are known. */
export const listPossibleLayouts = (profile: Profile, host: Pick<ProfileHost, 'name'>, embedded?: Embedded): Layout[] =>
  INIT_NAMES.map((init) => getLayout(profile, { name: host.name, init }, embedded)).filter(
    ({ kind }, index, [first]) => index === 0 || kind !== first?.kind,
  );

export function getPairPaths({ certificates }: Pick<Layout, 'certificates'>, { id }: LeafSpec): PairPaths {
  const paths = certificates[id.slice(id.lastIndexOf('/') + 1) as Slot];
  if (paths === undefined) throw new RangeError(`this layout has no place for ${id}`);
  return paths;
}

const dataPaths = ({ etcd: { dataDir, walDir } }: Profile): Pick<Layout, 'dataDir' | 'walDir'> => ({
  dataDir,
  ...(walDir !== undefined && { walDir }),
});

/** The data directory and a separate WAL directory. Neither is usable without the other. */
export const listDataFolders = ({ dataDir, walDir }: Pick<Layout, 'dataDir' | 'walDir'>): string[] =>
  walDir === undefined || walDir.startsWith(`${dataDir}/`) ? [dataDir] : [dataDir, walDir];

/**
 * etcd makes the folder of a separate log by renaming another one beside it (server/storage/wal, renameWAL), so it has to write into
 * the folder above.
 */
export const listWritablePaths = (layout: Pick<Layout, 'dataDir' | 'walDir'>): string[] =>
  listDataFolders(layout).map((path) => (path === layout.walDir ? posix.dirname(path) : path));

/** Where a snapshot is restored before it replaces the data directory; on the same file system. */
export const getRestoreFolder = ({ dataDir }: Pick<Layout, 'dataDir'>): string =>
  posix.join(posix.dirname(dataDir), `.${posix.basename(dataDir)}.restore`);

/** The file that holds the restore's token once its data is complete. */
export const getRestoredMark = (layout: Pick<Layout, 'dataDir'>): string =>
  posix.join(getRestoreFolder(layout), 'ready');

/** CIS 1.1.11 and 1.1.12. @param log owner of a separate log: etcd makes its folder again at the first start */
const dataFolders = ({ etcd: { dataDir, walDir } }: Profile, log: Partial<Ownership> = ETCD): FolderSpec[] => [
  { path: dataDir, mode: 0o700, ...ETCD },
  ...(walDir === undefined ? [] : [{ path: walDir, mode: 0o700, ...log }]),
];

function systemdLayout(profile: Profile): Layout {
  // Of the parents of our files only this one is created; those of the certificate folder belong to the user.
  const confFolder = { path: '/etc/etcd', mode: 0o755, ...ROOT };
  const { folders, ...certificates } = usesKubeadmLayout(profile)
    ? kubeadmCertificates(profile)
    : plainCertificates(profile);
  return {
    kind: 'systemd',
    serviceName: SERVICE,
    confFile: '/etc/etcd/etcd.conf',
    conf: { mode: 0o644, ...ROOT },
    unitFile: `/etc/systemd/system/${SERVICE}.service`,
    unit: { mode: 0o644, ...ROOT },
    revocations: '/etc/etcd/revoked.crl',
    ...certificates,
    // Certificates may lie beside the configuration, in a folder that is closed to other users.
    folders: [
      ...(certificates.certificateRoot === confFolder.path ? [] : [confFolder]),
      ...folders,
      ...dataFolders(profile),
    ],
    ...dataPaths(profile),
    backupRoot: getBackupRoot(profile),
  };
}

const LOG_FOLDER = '/var/log/etcd';

/** Paths as on Alpine. Certificates, owners and modes are the same as under systemd. */
function openrcLayout(profile: Profile): Layout {
  const layout = systemdLayout(profile);
  return {
    ...layout,
    kind: 'openrc',
    confFile: '/etc/etcd/conf.yml',
    unitFile: `/etc/init.d/${SERVICE}`,
    unit: { mode: 0o755, ...ROOT },
    openrc: { settingsFile: `/etc/conf.d/${SERVICE}`, logFile: posix.join(LOG_FOLDER, `${SERVICE}.log`) },
    folders: [...layout.folders, { path: LOG_FOLDER, mode: 0o750, ...ETCD }],
  };
}

/** kubeadm's folder for static pods. The kubelet starts every file in it that is no dot file. */
export const MANIFESTS = '/etc/kubernetes/manifests';
/** Files for the kubelet that it must not start, and systemd must not read as a drop-in. */
const BESIDE = '/etc/kubernetes/etcd-wizard';

function staticPodLayout(profile: Profile): Layout {
  const { folders, ...certificates } = kubeadmCertificates(profile);
  return {
    kind: 'static-pod',
    serviceName: 'kubelet',
    confFile: posix.join(MANIFESTS, 'etcd.yaml'),
    conf: { mode: 0o600, ...ROOT },
    waitingFile: posix.join(BESIDE, 'etcd.yaml'),
    kubelet: {
      configFile: posix.join(BESIDE, 'kubelet.yaml'),
      dropIn: '/etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf',
      file: { mode: 0o644, ...ROOT },
    },
    // In the folder that the pod mounts.
    revocations: posix.join(profile.certificates.directory, 'etcd/revoked.crl'),
    ...certificates,
    folders: [
      { path: MANIFESTS, mode: 0o755, ...ROOT, shared: true },
      { path: BESIDE, mode: 0o700, ...ROOT },
      ...folders,
      // The container runs as root and can still read it.
      ...dataFolders(profile, {}),
    ],
    ...dataPaths(profile),
    backupRoot: getBackupRoot(profile),
  };
}

type CertificateLayout = Omit<Layout, 'kind' | 'confFile' | 'conf' | 'dataDir' | 'revocations'>;

/** Every file belongs to the user etcd. */
function plainCertificates(profile: Profile): CertificateLayout {
  const { directory } = profile.certificates;
  const folder = { path: directory, mode: 0o750, owner: 'root', group: 'etcd' };
  const file = { mode: 0o400, ...ETCD };
  return {
    naming: 'plain',
    certificateRoot: directory,
    versionedFolder: folder,
    ...certificatePaths(profile, directory),
    certificateFile: file,
    keyFile: file,
    folders: [folder],
  };
}

/** kubeadm's names and paths (its constants.go); owners and modes by the CIS Kubernetes Benchmark, 1.1.19 to 21. */
function kubeadmCertificates(profile: Profile): CertificateLayout {
  const { directory } = profile.certificates;
  const at = (name: string) => posix.join(directory, name);
  const pair = (name: string) => ({ cert: at(`${name}.crt`), key: at(`${name}.key`) });
  const folder = (path: string) => ({ path, mode: 0o755, ...ROOT, shared: true as const });
  return {
    naming: 'kubeadm',
    certificateRoot: directory,
    certificates: {
      server: pair('etcd/server'),
      peer: pair('etcd/peer'),
      client: pair('etcd/healthcheck-client'),
      apiserver: pair('apiserver-etcd-client'),
    },
    trust: { client: at('etcd/ca.crt'), peer: at(profile.ca.peers === 'same' ? 'etcd/ca.crt' : 'etcd/peer-ca.crt') },
    // kube-apiserver, the kubelet and etcd read them as root, or by a capability.
    certificateFile: { mode: 0o600, ...ROOT },
    keyFile: { mode: 0o600, ...ROOT },
    folders: [folder(directory), folder(at('etcd'))],
  };
}

/** Process id of an embedded member's last start. */
export const PID_FILE = 'etcd.pid';
/** Output of an embedded member since its last start; with `.1` that of the previous start. */
export const LOG_FILE = 'etcd.log';
/** Flags of an embedded member that etcd takes only from the command line, one word a line. */
export const ARGUMENTS_FILE = 'etcd.args';

function embeddedLayout(profile: Profile, root: string): Layout {
  const certificateFolder = { path: posix.join(root, 'certificates'), mode: 0o700 };
  const dataDir = posix.join(root, 'data');
  return {
    kind: 'embedded',
    naming: 'plain',
    confFile: posix.join(root, 'etcd.conf'),
    conf: { mode: 0o600 },
    unitFile: posix.join(root, ARGUMENTS_FILE),
    unit: { mode: 0o600 },
    revocations: posix.join(root, 'revoked.crl'),
    certificateRoot: certificateFolder.path,
    versionedFolder: certificateFolder,
    ...certificatePaths(profile, certificateFolder.path),
    certificateFile: { mode: 0o400 },
    keyFile: { mode: 0o400 },
    folders: [{ path: root, mode: 0o700 }, certificateFolder, { path: dataDir, mode: 0o700 }],
    dataDir,
  };
}

function certificatePaths(profile: Profile, folder: string): Pick<Layout, 'certificates' | 'trust'> {
  const at = (name: string) => posix.join(folder, name);
  const pair = (role: LeafRole) => ({ cert: at(`${role}.pem`), key: at(`${role}-key.pem`) });
  return {
    certificates: { server: pair('server'), peer: pair('peer'), client: pair('client') },
    trust: { client: at('ca.pem'), peer: at(profile.ca.peers === 'same' ? 'ca.pem' : 'peer-ca.pem') },
  };
}
