/** The URLs of etcd's official release archives, for a profile that names only a version. */

/** GOARCH values of etcd's release archives: no 32-bit ones. */
export const RELEASED_ARCHES = ['amd64', 'arm64', 'ppc64le', 's390x'] as const;
export type ReleasedArch = (typeof RELEASED_ARCHES)[number];

/** Holds `vX.Y.Z/etcd-vX.Y.Z-linux-ARCH.tar.gz` and `vX.Y.Z/SHA256SUMS`. */
export const RELEASES_URL = 'https://github.com/etcd-io/etcd/releases/download';

/** One archive for each architecture; only those that a host needs are downloaded. */
export const listReleaseArchives = (version: string): { arch: ReleasedArch; url: string }[] =>
  RELEASED_ARCHES.map((arch) => ({ arch, url: `${RELEASES_URL}/v${version}/etcd-v${version}-linux-${arch}.tar.gz` }));
