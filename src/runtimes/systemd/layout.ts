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
  // Of the parents of our files only this one is created; those of the certificate folder belong to the user.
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
    // Certificates may lie beside the configuration, in a folder that is closed to other users.
    folders: [
      ...(certificates.certificateRoot === confFolder.path ? [] : [confFolder]),
      ...folders,
      ...listDataFolderSpecs(profile),
    ],
    ...getDataPaths(profile),
    backupRoot: getBackupRoot(profile),
  };
}
