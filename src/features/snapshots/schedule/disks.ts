/** Predicts what the job's own guard (disk-guard.sh) will find: a disk for backups or copies that is not mounted. Pure. */

import { isBelow } from '../../../etcd/data-disk.ts';
import { checkFolderDisk } from '../../../plan/disks/other-folders.ts';
import type { PreflightFinding } from '../../../plan/finding.ts';
import type { ClusterView } from '../../../plan/view.ts';
import { parseCopyPlace } from '../../../profile/copies-schema.ts';
import { getSchedule, getSnapshotFolder } from '../../../profile/snapshots-schema.ts';

/** Only a run that is about backups stops. Any other goes on, and the hosts resume by themselves once the disk is back. */
export function checkBackupDisks(cluster: ClusterView): PreflightFinding[] {
  const { input, hosts } = cluster;
  const schedule = getSchedule(input.profile);
  if (schedule === undefined) return [];
  const isRequired = input.allowed.requiresBackups === true;
  const check = (folder: string) => checkFolderDisk(cluster, hosts, { folder, isRequired });
  const copyTo = schedule.copies?.to;
  // One host with the disk for the copies is enough.
  const lacksCopyDisk =
    copyTo !== undefined &&
    parseCopyPlace(copyTo)?.kind === 'disk' &&
    !hosts.some(({ facts: { mountPoints } }) =>
      [...(mountPoints?.mounted ?? []), ...(mountPoints?.idle ?? [])].some(
        (point) => point !== '/' && isBelow(copyTo, point),
      ),
    );
  return [...check(getSnapshotFolder(input.profile.name, schedule)), ...(lacksCopyDisk ? check(copyTo) : [])];
}
