/** The release of etcd for new clusters. Pure. */
import { type ReleaseRating, rateRelease } from './known-faults.ts';
import { findNewestPatch } from './release-table.ts';

/** The minor version that kubeadm runs itself. Members of it can go back to the one before (`etcdctl downgrade`). */
const MINOR = '3.6';

export const NEW_CLUSTER_RELEASE = findNewestPatch(MINOR) ?? '';

/** Rates the release of a new cluster. */
export const rateForNewCluster = (version: string, members: number): ReleaseRating =>
  rateRelease(version, { 'single-member': members === 1 });
