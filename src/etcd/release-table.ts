/** The releases of etcd that this version of the wizard knows. Every default version derives from this table. Pure. */
import { getMinorVersion } from './versions.ts';

interface ReleaseLine {
  /** The newest patch release. Enter only one that has been published. */
  latest: string;
  /** The date of its last release, if the minor version is end-of-life (etcd's change logs). */
  ended?: string;
}

interface ReleaseTable {
  /** When this table and the one of known faults were last up to date. */
  date: string;
  /** One for each minor version, oldest first. */
  lines: readonly ReleaseLine[];
  /**
   * The default of static pods: the newest release with an image at registry.k8s.io/etcd. Kubernetes publishes those later than etcd
   * its archives, and not for every release. It must be at least every kubeadm's minimum.
   */
  image: string;
}

export const RELEASE_TABLE: ReleaseTable = {
  date: '2027-01-08',
  lines: [
    { latest: '3.3.27', ended: '2021-10-15' },
    { latest: '3.4.45', ended: '2026-06-01' },
    { latest: '3.5.37' },
    { latest: '3.6.18' },
    { latest: '3.7.5' },
  ],
  image: '3.6.16',
};

export const LATEST_RELEASES: readonly string[] = RELEASE_TABLE.lines.map(({ latest }) => latest);

export const STATIC_POD_VERSION = RELEASE_TABLE.image;

export const findReleaseLine = (version: string): ReleaseLine | undefined =>
  RELEASE_TABLE.lines.find(({ latest }) => getMinorVersion(latest) === getMinorVersion(version));

/** @returns the latest known patch release of the same minor version */
export const findNewestPatch = (version: string): string | undefined => findReleaseLine(version)?.latest;

/** etcd publishes patch releases every month or two. */
const MAX_AGE_MONTHS = 3;

/** @param now epoch milliseconds */
export function isReleaseTableOutdated(now: number): boolean {
  const limit = new Date(RELEASE_TABLE.date);
  return now > limit.setUTCMonth(limit.getUTCMonth() + MAX_AGE_MONTHS);
}
