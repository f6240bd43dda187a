/** The disk guard for the folders that hold no member's data: backups, replaced files, settings and programs. Pure. */

import { posix } from 'node:path';
import { formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { isBelow, listMissingDisks } from '../../etcd/data-disk.ts';
import { PROGRAM_FOLDER } from '../../etcd/release.ts';
import { describeDiskRemoval } from '../../hosts/mount-commands.ts';
import { getBackupRoot } from '../../runtimes/layout.ts';
import { type PreflightFinding, stop, warn } from '../finding.ts';
import type { Action, Plan } from '../types.ts';
import { buildClusterView, type ClusterView, type HostView } from '../view.ts';
import { adviseMount } from './advice.ts';
import { findMissingDisks, listMissingFormerDisks } from './missing.ts';

/** The mount point of the missing disk on which a folder belongs. */
function findFolderDisk({ facts }: HostView, folder: string): string | undefined {
  const realPath = facts.mounts.find(({ path }) => path === folder)?.realPath ?? folder;
  // An automount disk that no one has accessed may well be plugged in, and nothing can be written in its place.
  return listMissingDisks(facts, [realPath], []).find((point) => !facts.mountPoints?.idle?.includes(point));
}

/** One finding for each disk that some of these hosts lack for the folder. */
export function checkFolderDisk(
  cluster: ClusterView,
  views: readonly HostView[],
  { folder, isRequired }: { folder: string; isRequired: boolean },
): PreflightFinding[] {
  const hostsByPoint = groupBy(views, (view) => {
    const point = findFolderDisk(view, folder) ?? '';
    // The finding about a member's data knows whether that disk may be mounted.
    const dataDisks = [...findMissingDisks(cluster, view).map((each) => each.point), ...listMissingFormerDisks(view)];
    return dataDisks.includes(point) ? '' : point;
  });
  hostsByPoint.delete('');
  return [...hostsByPoint].map(([point, hosts]) =>
    (isRequired ? stop : warn)('folder-disk-missing', hosts, {
      what: t`On ${formatList(hosts)}, the disk for ${folder} is not mounted at ${point}.`,
      why: t`Nothing is saved there until it is.`,
      remedy: [
        ...adviseMount({ views: hosts, points: [point] }),
        ...(isRequired
          ? [
              t`If that disk is lost, ${describeDiskRemoval(hosts[0]?.facts ?? {}, [point])} instead. Then run:`,
              cluster.command,
            ]
          : []),
      ],
    }),
  );
}

/** The host of a member that leaves. It is not in the profile, and so not among the cluster's hosts. */
function listRetiredHosts({ input }: ClusterView): HostView[] {
  const { leavingHost, profile } = input;
  if (leavingHost === undefined) return [];
  return buildClusterView({ ...input, profile: { ...profile, hosts: [leavingHost.host] }, facts: [leavingHost.facts] })
    .hosts;
}

/** Whether the action moves data to the host's backup folder, or copies a file there before it replaces it. */
function savesBelow(backupRoot: string, { facts }: HostView, action: Action): boolean {
  if (action.kind === 'move-aside') return isBelow(action.to, backupRoot);
  if (action.kind === 'mend') return action.writes !== undefined;
  if (action.kind !== 'files') return false;
  // A link in a versioned folder gets no copy, because the previous version stays there. So a renewal needs no such disk.
  const isVersioned = (path: string) =>
    posix.dirname(path) === action.versioned?.folder && facts.files[path]?.target !== undefined;
  return action.files.some(({ path, change }) => change === 'replace' && !isVersioned(path));
}

/** Stops a plan whose actions would write below the mount point of a missing disk. */
export function checkWrittenFolders(cluster: ClusterView, { actions }: Plan): PreflightFinding[] {
  const { input, hosts } = cluster;
  const listHosts = (kind: Action['kind']) =>
    hosts.filter(({ name }) => actions.some((action) => action.kind === kind && action.host === name));
  const check = (views: readonly HostView[], folder: string) =>
    checkFolderDisk(cluster, views, { folder, isRequired: true });
  const backupRoot = getBackupRoot(input.profile);
  const savesFiles = (view: HostView) =>
    actions.some((action) => action.host === view.name && savesBelow(backupRoot, view, action));
  const hostsBySettings = groupBy(listHosts('files'), ({ layout }) => posix.dirname(layout.confFile));
  return [
    ...[...hostsBySettings].flatMap(([folder, views]) => check(views, folder)),
    ...check(listHosts('send-archive'), PROGRAM_FOLDER),
    ...check([...hosts, ...listRetiredHosts(cluster)].filter(savesFiles), backupRoot),
  ];
}
