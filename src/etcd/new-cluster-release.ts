/** The release of etcd for new clusters. Pure. */
import { t } from '../base/language.ts';
import { type ReleaseRating, rateRelease } from './known-faults.ts';
import { findNewestPatch } from './release-table.ts';
import { compareVersions } from './versions.ts';

/**
 * New clusters get the minor version that kubeadm itself runs. It can be downgraded to the one before (`etcdctl
 * downgrade`).
 */
const MINOR = '3.6';

export const NEW_CLUSTER_RELEASE = findNewestPatch(MINOR) ?? '';

/** Rates the release of a new cluster. */
export const rateForNewCluster = (version: string, members: number): ReleaseRating =>
  rateRelease(version, { 'single-member': members === 1 });

/** Whether the proposed release is older than the default. That happens only if the default is not published. */
export const isFallbackRelease = (proposed: string): boolean => compareVersions(proposed, NEW_CLUSTER_RELEASE) < 0;

/** The message gives no reason, because a mirror may lack a release that etcd has published. */
export const describeFallback = (previous: string, unpublished = NEW_CLUSTER_RELEASE): string =>
  t`etcd ${unpublished} is not available; the previous release is ${previous}.`;
