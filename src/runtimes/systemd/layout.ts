/** Where a member's files are under systemd, with their owners and modes. */

import { usesKubeadmLayout } from '../../profile/kubeadm.ts';
import type { Profile } from '../../profile/schema.ts';
import { getBackupRoot, type Layout } from '../layout.ts';
import {
  buildKubeadmCertificateLayout,
  buildPlainCertificateLayout,
  getDataPaths,
  listDataFolderSpecs,
  ROOT,
} from '../layout-parts.ts';

const SERVICE = 'etcd';

export function buildSystemdLayout(profile: Profile): Layout {
  // The only parent folder that the wizard creates. The parents of the certificate folder are left to the user.
  const confFolder = { path: '/etc/etcd', mode: 0o755, ...ROOT };
  const { folders, ...certificates } = usesKubeadmLayout(profile)
    ? buildKubeadmCertificateLayout(profile)
    : buildPlainCertificateLayout(profile);
  return {
    kind: 'systemd',
    serviceName: SERVICE,
    confFile: '/etc/etcd/etcd.conf',
    conf: { mode: 0o644, ...ROOT },
    unitFile: `/etc/systemd/system/${SERVICE}.service`,
    unit: { mode: 0o644, ...ROOT },
    revocations: '/etc/etcd/revoked.crl',
    ...certificates,
    // If the certificates are in /etc/etcd itself, their stricter folder mode applies.
    folders: [
      ...(certificates.certificateRoot === confFolder.path ? [] : [confFolder]),
      ...folders,
      ...listDataFolderSpecs(profile),
    ],
    ...getDataPaths(profile),
    backupRoot: getBackupRoot(profile),
  };
}
