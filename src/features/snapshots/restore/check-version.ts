/** Checks that the members' etcd can open a snapshot. etcdutl restores a newer one without complaint. Pure. */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { findNewestPatch } from '../../../etcd/release-table.ts';
import { compareVersions } from '../../../etcd/versions.ts';
import { SNAPSHOT_TOO_NEW } from '../../../plan/applied/needed-edits.ts';
import { type Findings, stop, warn } from '../../../plan/finding.ts';
import { adviseSystemUpgrade, toUpgradeTarget } from '../../../plan/upgrade-command.ts';
import type { ClusterView } from '../../../plan/view.ts';

/** The first etcd version that refuses data with a newer storage version. Earlier ones ignore it, and leave it in the data. */
const FIRST_STRICT_VERSION = '3.6';

/**
 * Also checks hosts on which an interrupted restore has put the data already. Such a restore cannot finish if its
 * snapshot is too new.
 * @param snapshotVersion the snapshot's storage version
 * @param command runs this restore again
 */
export function checkStorageVersion(
  cluster: ClusterView,
  snapshotVersion: string | undefined,
  command: string,
): Findings {
  if (snapshotVersion === undefined || compareVersions(snapshotVersion, FIRST_STRICT_VERSION) <= 0) return [];
  const olderHosts = cluster.hosts.filter(
    ({ version }) => version !== undefined && compareVersions(version, snapshotVersion) < 0,
  );
  if (olderHosts.length === 0) return [];
  const versions = uniq(olderHosts.flatMap(({ version }) => version ?? []));
  const what = t`The snapshot is from etcd ${snapshotVersion}, but ${formatList(olderHosts)} would run etcd ${formatList(versions)}.`;
  const remedy = [
    ...listProfileChanges(cluster, findNewestPatch(snapshotVersion) ?? `${snapshotVersion}.0`),
    t`Then restore again, which also installs that version:`,
    command,
  ];
  if (versions.some((version) => compareVersions(version, FIRST_STRICT_VERSION) >= 0))
    return stop(SNAPSHOT_TOO_NEW, olderHosts, {
      what,
      why: t`etcd refuses to start with data from a newer minor version.`,
      remedy,
    });
  return warn('snapshot-blocks-upgrade', olderHosts, {
    what,
    why: t`This version can use the data, but a later upgrade to etcd ${FIRST_STRICT_VERSION} will fail.`,
    remedy,
  });
}

/**
 * How to get a newer etcd by editing the profile. Unlike `upgrade`, that also works on empty hosts and during an unfinished
 * restore.
 */
function listProfileChanges(cluster: ClusterView, version: string): string[] {
  const { hosts, input, profileArg } = cluster;
  if (hosts.some(({ isControlPlane }) => isControlPlane))
    return [t`On each host, set the image in ${hosts[0]?.layout.confFile} to etcd ${version} or later.`];
  const advice = adviseSystemUpgrade(toUpgradeTarget(cluster));
  if (advice !== undefined) return [advice];
  const edit = `etcd-wizard profile edit ${profileArg}`;
  if (hosts.some(({ runtime }) => runtime.runsImage))
    return [t`Set etcd.version (and etcd.image, if the profile has one) to ${version} or later.`, edit];
  return [
    ...(input.profile.etcd.program === undefined ? [] : [t`Remove etcd.program from the profile.`]),
    t`In the profile, set etcd.install to archive and etcd.version to ${version}. If it lists etcd.archives, remove them or list that version’s archives:`,
    edit,
  ];
}
