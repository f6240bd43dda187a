/**
 * The findings about a data disk that is not mounted, with the commands that mount it or go on without it. `guard.ts`
 * decides which finding applies. Pure.
 */

import { formatList, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { isBelow } from '../../etcd/data-disk.ts';
import { getQuorum } from '../../etcd/members.ts';
import { formatOnHost, toRootCommands } from '../../hosts/service-commands.ts';
import { type PreflightFinding, stop, warn } from '../finding.ts';
import type { ClusterView, HostView } from '../view.ts';
import { isDataDisk, listGuardedDisks, type MissingDisk } from './missing.ts';

export const DISK_MISSING = 'disk-missing';

/** A missing disk, and the hosts that have this same problem. */
export interface DiskProblem {
  views: HostView[];
  /** Mount points at which nothing is mounted. */
  points: string[];
  /**
   * The profile's fields whose folders lie below those mount points. Empty if the profile already has other folders.
   */
  fields: MissingDisk['field'][];
  /**
   * What lies in those folders while the disk is missing.
   * - `no-data`: nothing that a member could start with.
   * - `data-elsewhere`: nothing yet, because the profile is about to move the data there.
   * - `old-copy`: data that the service does not start with, because it waits for the disk.
   * - `stopped-data` and `running-data`: the data that the service starts the member with.
   */
  contents: 'no-data' | 'data-elsewhere' | 'old-copy' | 'stopped-data' | 'running-data';
}

export const describeDisk = ({ views, points }: DiskProblem): string =>
  pluralize(
    views.length,
    t`${formatList(views)}’s data disk is not mounted at ${formatList(points)}.`,
    t`The data disks of ${formatList(views)} are not mounted at ${formatList(points)}.`,
  );

/** @param membersWithoutData how many members of the whole cluster have their data on a missing disk */
export function describeMissingDisk(
  cluster: ClusterView,
  problem: DiskProblem,
  membersWithoutData: number,
): PreflightFinding {
  return stop(DISK_MISSING, problem.views, {
    what: describeDisk(problem),
    why: t`Anything written there now would be hidden when the disk returns.`,
    remedy: [
      ...adviseMount(problem),
      t`Then run:`,
      cluster.command,
      ...adviseWithoutDisk(cluster, problem, membersWithoutData),
      ...adviseNotWaitingForDisk(cluster, problem),
    ],
  });
}

export function adviseMount({ views, points }: DiskProblem): string[] {
  const mounts = points.map((point) => quoteAll(['mount', point]));
  const isInFstab = views.every(({ facts }) => points.every((point) => facts.mountPoints?.inFstab.includes(point)));
  return [
    isInFstab ? t`Plug the disk in and mount it:` : t`Plug the disk in, add it to /etc/fstab and mount it:`,
    ...views.map(({ host, facts }) => formatOnHost(host, toRootCommands(facts, mounts), facts)),
  ];
}

function adviseWithoutDisk(cluster: ClusterView, problem: DiskProblem, membersWithoutData: number): string[] {
  const edit = `etcd-wizard profile edit ${cluster.profileArg}`;
  if (problem.contents === 'data-elsewhere')
    return [t`Or leave the data where it is, and undo the change of ${formatList(problem.fields)}:`, edit];
  const recovery = listRecoveryCommands(cluster, problem.views, membersWithoutData);
  // Without `fields`, the profile already has folders elsewhere.
  if (problem.fields.length === 0) return [t`If the disk is lost:`, ...recovery];
  return [t`If the disk is lost, set ${describeNewFolder(cluster, problem)}:`, edit, ...recovery];
}

/**
 * The commands that give these members data again. A replay (a run that applies the profile) never starts an existing
 * member with an empty folder, so that takes a restore, a rescue or a replacement.
 */
function listRecoveryCommands(cluster: ClusterView, views: readonly HostView[], membersWithoutData: number): string[] {
  const { input, profileArg, state, command } = cluster;
  // A `newcomer` gets new data from this run anyway, so the same command is enough.
  if (state === 'new' || views.some(({ newcomer }) => newcomer)) return [command];
  const total = input.profile.hosts.length;
  if (membersWithoutData === total) return [`etcd-wizard snapshot restore ${profileArg} FILE`];
  if (total - membersWithoutData < getQuorum(total)) return [`etcd-wizard rescue ${profileArg}`];
  return views.map(({ name }) => `etcd-wizard member replace ${profileArg} ${name}`);
}

/**
 * The files below the mount point may be a copy that the user made in order to stop using the disk. The unit file then
 * still waits for that disk.
 */
function adviseNotWaitingForDisk({ profileArg }: ClusterView, { views, contents }: DiskProblem): string[] {
  const unitFile = views[0]?.layout.unitFile;
  if (contents !== 'old-copy' || unitFile === undefined) return [];
  return [
    t`If you moved the data off that disk, remove the disk from /etc/fstab, delete ${unitFile} and run:`,
    `etcd-wizard replay ${profileArg}`,
  ];
}

/** "etcd.dataDir to a folder outside /mnt/ssd, such as /var/lib/etcd/homelab" */
function describeNewFolder({ input: { profile } }: ClusterView, { views, points, fields }: DiskProblem): string {
  const hasPerHostSetting = views.some(({ host }) => fields.some((field) => host[field] !== undefined));
  const settings =
    views.length === profile.hosts.length && !hasPerHostSetting
      ? formatList(fields.map((field) => `etcd.${field}`))
      : formatList(fields) + t` (under hosts, for ${formatList(views)})`;
  const advice = t`${settings} to a folder outside ${formatList(points)}`;
  const isOnlyDataDir = fields.join() === 'dataDir';
  if (!isOnlyDataDir) return advice;
  const defaultFolder = `/var/lib/etcd/${profile.name}`;
  // The default folder is no use as an example if it lies on the missing disk. That is also the case if the profile
  // already has it: it must then be a symlink to that disk.
  const isOnDisk =
    views.some(({ layout }) => layout.dataDir === defaultFolder) || points.some((each) => isBelow(defaultFolder, each));
  return t`${advice}, such as ${isOnDisk ? `/srv/etcd/${profile.name}` : defaultFolder}`;
}

/** For a member whose data was written below the mount point while the disk was not mounted. */
export function describeMisplacedData(cluster: ClusterView, problem: DiskProblem): PreflightFinding {
  const { views, points, contents } = problem;
  // An operation that gives these hosts new data can simply be repeated with the new folder. Otherwise `plan` shows how
  // to move the data.
  const getsNewData = views.some(({ newcomer }) => newcomer);
  const text = {
    what: t`The data of ${formatList(views)} is under ${formatList(points)}, whose disk is not mounted.`,
    why: t`Mounting the disk, as a reboot may do, hides this data. etcd would then start with whatever is on the disk.`,
    remedy: [
      t`Do not mount it yet. Set ${describeNewFolder(cluster, problem)}, then follow the plan:`,
      `etcd-wizard profile edit ${cluster.profileArg}`,
      getsNewData ? cluster.command : `etcd-wizard plan ${cluster.profileArg}`,
      t`If that disk will not be used again, remove it from /etc/fstab instead.`,
    ],
  };
  if (contents === 'running-data') return warn('data-under-mount-point', views, { ...text, isLoss: true });
  return stop(DISK_MISSING, views, text);
}

/** For an uninstall, which cannot remove the data on a disk that is not mounted. */
export const describeLeftDisk = (problem: DiskProblem): PreflightFinding =>
  warn(DISK_MISSING, problem.views, {
    what: describeDisk(problem),
    why: t`The data on that disk stays there.`,
  });

/**
 * Advice for members whose data seems to be gone. If a service does not wait for its mounted disk, it was set up
 * without that disk, so the data may lie hidden below the mount point.
 */
export function adviseUnmount({ profileArg }: ClusterView, hostsWithoutData: readonly HostView[]): string[] {
  const commands = hostsWithoutData.flatMap((view) => {
    const { isOurs: belongsToCluster, disks, host, facts } = view;
    // A "guarded" disk is one that the member's service waits for.
    const unguarded = disks.filter(
      (disk) => belongsToCluster && isDataDisk(disk) && !listGuardedDisks(view).includes(disk),
    );
    const unmounts = unguarded.map((disk) => quoteAll(['umount', disk]));
    return unmounts.length > 0 ? formatOnHost(host, toRootCommands(facts, unmounts), facts) : [];
  });
  if (commands.length === 0) return [];
  return [
    t`A disk was mounted over the data directory, and may hide the data. To check, unmount it:`,
    ...commands,
    `etcd-wizard plan ${profileArg}`,
  ];
}
