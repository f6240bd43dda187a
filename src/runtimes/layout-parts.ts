/** Parts that the runtimes build their layouts from: owners, data folders and certificate paths. */
import { posix } from 'node:path';
import type { LeafRole } from '../pki/types.ts';
import type { Profile } from '../profile/schema.ts';
import type { FolderSpec, Layout, Ownership } from './layout.ts';

export const ETCD = { owner: 'etcd', group: 'etcd' };
export const ROOT = { owner: 'root', group: 'root' };

export const getDataPaths = ({ etcd: { dataDir, walDir } }: Profile): Pick<Layout, 'dataDir' | 'walDir'> => ({
  dataDir,
  ...(walDir !== undefined && { walDir }),
});

/**
 * The data directory and a separate WAL directory, with the mode and owner of the CIS Kubernetes Benchmark, 1.1.11 and
 * 1.1.12.
 * @param walOwner the owner of the WAL directory, which etcd creates again at its first start
 */
export const listDataFolderSpecs = (
  { etcd: { dataDir, walDir } }: Profile,
  walOwner: Partial<Ownership> = ETCD,
): FolderSpec[] => [
  { path: dataDir, mode: 0o700, ...ETCD },
  ...(walDir === undefined ? [] : [{ path: walDir, mode: 0o700, ...walOwner }]),
];

type CertificateLayout = Omit<Layout, 'kind' | 'confFile' | 'conf' | 'dataDir' | 'revocations'>;

/** The wizard's own layout: the files belong to the user etcd, in a folder that only root and that group can read. */
export function buildPlainCertificateLayout(profile: Profile): CertificateLayout {
  const { directory } = profile.certificates;
  const folder = { path: directory, mode: 0o750, owner: 'root', group: 'etcd' };
  const file = { mode: 0o400, ...ETCD };
  return {
    naming: 'plain',
    certificateRoot: directory,
    versionedFolder: folder,
    ...getCertificatePaths(profile, directory),
    certificateFile: file,
    keyFile: file,
    folders: [folder],
  };
}

/**
 * kubeadm's names and paths (its constants.go). Owners and modes follow the CIS Kubernetes Benchmark, 1.1.19 to 1.1.21.
 */
export function buildKubeadmCertificateLayout(profile: Profile): CertificateLayout {
  const { directory } = profile.certificates;
  const resolvePath = (name: string) => posix.join(directory, name);
  const pair = (name: string) => ({ cert: resolvePath(`${name}.crt`), key: resolvePath(`${name}.key`) });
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
    trust: {
      client: resolvePath('etcd/ca.crt'),
      peer: resolvePath(profile.ca.peers === 'same' ? 'etcd/ca.crt' : 'etcd/peer-ca.crt'),
    },
    // kube-apiserver, the kubelet and etcd read them as root, or by a capability.
    certificateFile: { mode: 0o600, ...ROOT },
    keyFile: { mode: 0o600, ...ROOT },
    folders: [folder(directory), folder(resolvePath('etcd'))],
  };
}

export function getCertificatePaths(profile: Profile, folder: string): Pick<Layout, 'certificates' | 'trust'> {
  const resolvePath = (name: string) => posix.join(folder, name);
  const pair = (role: LeafRole) => ({ cert: resolvePath(`${role}.pem`), key: resolvePath(`${role}-key.pem`) });
  return {
    certificates: { server: pair('server'), peer: pair('peer'), client: pair('client') },
    trust: { client: resolvePath('ca.pem'), peer: resolvePath(profile.ca.peers === 'same' ? 'ca.pem' : 'peer-ca.pem') },
  };
}
