/** Where a member's files lie on its host, their owners and modes, and the service that runs the member. */
import { posix } from 'node:path';
import type { Anchor, LeafRole, LeafSpec } from '../pki/types.ts';
import type { Profile, RuntimeName } from '../profile/schema.ts';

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

/**
 * Which of a host's certificates is meant, as in the end of the id "pi1/server". `apiserver`: kubeadm's
 * apiserver-etcd-client.
 */
export type Slot = LeafRole | 'apiserver';

export interface Layout {
  /** What runs the member: its own systemd unit or OpenRC service, the kubelet, or the wizard's process. */
  kind: RuntimeName | 'embedded';
  /** Name of the service without `.service`; absent where no service manager runs the member. */
  serviceName?: string;
  /** Environment file, etcd's YAML file, or the kubelet's manifest, with the member's whole configuration. */
  confFile: string;
  /** A new manifest waits here until the member is started: the kubelet starts any manifest at `confFile` at once. */
  stagedConfFile?: string;
  /** The kubelet's own files, on a host that is not a Kubernetes node. */
  kubelet?: { configFile: string; dropIn: string; file: Ownership };
  /** Owner and mode of `confFile`. */
  conf: Ownership;
  /** systemd's unit, OpenRC's service script, or the command line of a member of `try`. */
  unitFile?: string;
  /** Owner and mode of `unitFile`. */
  unit?: Ownership;
  /** OpenRC: the settings of the service script, and the member's log. */
  openrc?: { settingsFile: string; logFile: string };
  /** File names: our own, or kubeadm's. */
  naming: 'plain' | 'kubeadm';
  /** The folder that contains all certificates, keys and files of trusted CAs. */
  certificateRoot: string;
  /**
   * The certificate folder, if it is switched as a whole by one rename, so that certificates, keys and trusted CAs
   * change together. Absent in kubeadm's layout, whose files are replaced one by one while the member is stopped.
   */
  versionedFolder?: FolderSpec;
  certificates: Record<LeafRole, PairPaths> & { apiserver?: PairPaths };
  /** Trusted CAs of the client and the peer port; one file for both if they share a CA. */
  trust: Record<Anchor, string>;
  /**
   * The CRL file. Outside static pods it lies beside the configuration, not among the certificates: other tools may
   * replace that folder, and etcd refuses all clients while the CRL is missing.
   */
  revocations: string;
  /** Owner and mode of certificates and of files of trusted CAs. */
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

/** The parent of the data directory that `new` chooses. No package or tool deletes it. */
export const DATA_HOME = '/var/lib/etcd-data';
/** Debian's etcd package deletes this folder when it is purged. */
export const PACKAGE_HOME = '/var/lib/etcd';
export const isInPackageHome = (path: string): boolean => `${path}/`.startsWith(`${PACKAGE_HOME}/`);
/** Debian's package puts its default member's data here. */
export const PACKAGE_DATA_DIR = '/var/lib/etcd/default';
export const getBackupRoot = ({ name }: Pick<Profile, 'name'>): string => `/var/backups/etcd-wizard/${name}`;

export function getPairPaths({ certificates }: Pick<Layout, 'certificates'>, { id }: LeafSpec): PairPaths {
  const paths = certificates[id.slice(id.lastIndexOf('/') + 1) as Slot];
  if (paths === undefined) throw new RangeError(`this layout has no place for ${id}`);
  return paths;
}

/** The data directory and a separate WAL directory. Neither is usable without the other. */
export const listDataFolders = ({ dataDir, walDir }: Pick<Layout, 'dataDir' | 'walDir'>): string[] =>
  walDir === undefined || walDir.startsWith(`${dataDir}/`) ? [dataDir] : [dataDir, walDir];

/**
 * Lists the folders that etcd must be able to write to. For a separate WAL directory that is its parent, because etcd
 * creates the directory by renaming another one beside it (server/storage/wal, renameWAL).
 */
export const listWritablePaths = (layout: Pick<Layout, 'dataDir' | 'walDir'>): string[] =>
  listDataFolders(layout).map((path) => (path === layout.walDir ? posix.dirname(path) : path));

/** Where a snapshot is restored before it replaces the data directory; on the same file system. */
export const getRestoreFolder = ({ dataDir }: Pick<Layout, 'dataDir'>): string =>
  posix.join(posix.dirname(dataDir), `.${posix.basename(dataDir)}.restore`);

/** The file that holds the restore's token once its data is complete. */
export const getRestoredMark = (layout: Pick<Layout, 'dataDir'>): string =>
  posix.join(getRestoreFolder(layout), 'ready');

/** The file in a member's data that holds the token of the restore that has put this data in place. */
export const getPlacedMark = ({ dataDir }: Pick<Layout, 'dataDir'>): string => posix.join(dataDir, 'member/restored');
