/**
 * The findings about a data disk that is not mounted, with the commands that mount it or go on without it. `guard.ts`
 * decides which finding applies. Pure.
 */

import { formatList, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { isBelow } from '../../etcd/data-disk.ts';
import { getQuorum } from '../../etcd/members.ts';
import {
  type CoveredData,
  canMount,
  describeDiskRemoval,
  formatComparison,
  formatMount,
  listMoveAsideCommands,
} from '../../hosts/mount-commands.ts';
import { formatOnHost, toRootCommands } from '../../hosts/service-commands.ts';
import { type PreflightFinding, stop, warn } from '../finding.ts';
import type { ClusterView, HostView } from '../view.ts';
import { isDataDisk, listAwaitedDisks, type MissingDisk } from './missing.ts';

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
   * - `running-data`: the data that the member runs on.
   * - `stopped-data`: data that no member runs on. It may be older or newer than the disk's.
   */
  contents: 'no-data' | 'data-elsewhere' | 'stopped-data' | 'running-data';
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
    ],
  });
}

const canMountAll = ({ views, points }: Pick<DiskProblem, 'views' | 'points'>): boolean =>
  views.every(({ facts }) => points.every((point) => canMount(facts, point)));

const formatAsRoot = ({ host, facts }: HostView, commands: readonly string[]): string =>
  formatOnHost(host, toRootCommands(facts, commands), facts);

const isAwaiting = (view: HostView, points: readonly string[]): boolean =>
  listAwaitedDisks(view).some((disk) => points.includes(disk));

const listMounts = ({ facts }: HostView, points: readonly string[]): string[] =>
  points.map((point) => formatMount(facts, point));

export const adviseMount = (problem: Pick<DiskProblem, 'views' | 'points'>): string[] => [
  canMountAll(problem)
    ? t`Plug the disk in and mount it:`
    : t`Plug the disk in. If it is a ZFS pool, import it. Otherwise add it to /etc/fstab and mount it:`,
  ...problem.views.map((view) => formatAsRoot(view, listMounts(view, problem.points))),
];

/** For data under a mount point that no member runs on: the disk is mounted only if its own data is newer. */
export function adviseComparison(
  views: HostView[],
  points: string[],
  locate: (view: HostView) => Omit<CoveredData, 'points'>,
): string[] {
  // The kubelet mounts no disk.
  const services = views.filter((view) => !view.runtime.usesKubelet && isAwaiting(view, points));
  const stops = services.map((view) => formatAsRoot(view, view.runtime.listStopCommands(view.layout)));
  return [
    ...(canMountAll({ views, points }) ? [] : [t`Add the disk to /etc/fstab, if you still have it.`]),
    ...(stops.length > 0 ? [t`Stop etcd, whose service would mount the disk:`, ...stops] : []),
    t`Plug the disk in, but do not mount it. Compare this data with the disk’s:`,
    ...views.map((view) => formatAsRoot(view, [formatComparison(view.facts, { ...locate(view), points })])),
    t`Only if the second has a higher revision, or the same and a later time, move this data aside and mount the disk:`,
    ...views.map((view) => formatAsRoot(view, [...listMoveAsideCommands(points), ...listMounts(view, points)])),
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
  // A host that gets new data from this run anyway needs only the same command.
  if (state === 'new' || views.some(({ getsNewData }) => getsNewData)) return [command];
  const total = input.profile.hosts.length;
  if (membersWithoutData === total) return [`etcd-wizard snapshot restore ${profileArg} FILE`];
  if (total - membersWithoutData < getQuorum(total)) return [`etcd-wizard rescue ${profileArg}`];
  return views.map(({ name }) => `etcd-wizard member replace ${profileArg} ${name}`);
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

/** For a member with data below the mount point of a disk that is not mounted. */
export function describeMisplacedData(cluster: ClusterView, problem: DiskProblem): PreflightFinding {
  const { views, points, fields, contents } = problem;
  // An operation that gives these hosts new data can simply be repeated with the new folder. Otherwise `plan` shows how
  // to move the data.
  const getsNewData = views.some((view) => view.getsNewData);
  const newFolder = describeNewFolder(cluster, problem);
  const locate = ({ layout: { dataDir, walDir } }: HostView) => ({
    dataDir: fields.includes('dataDir') ? dataDir : undefined,
    walDir: walDir ?? `${dataDir}/member/wal`,
  });
  const awaitingViews = views.filter((view) => isAwaiting(view, points));
  const text = {
    what: t`The data of ${formatList(views)} is under ${formatList(points)}, whose disk is not mounted.`,
    why: t`Mounting the disk, as a reboot may do, hides this data. etcd would then start with whatever is on the disk.`,
    remedy: [
      ...(contents === 'running-data'
        ? [t`Do not mount it yet. Set ${newFolder}, then follow the plan:`]
        : [
            ...adviseComparison(views, points, locate),
            cluster.command,
            t`Otherwise set ${newFolder}, then follow the plan:`,
          ]),
      `etcd-wizard profile edit ${cluster.profileArg}`,
      getsNewData ? cluster.command : `etcd-wizard plan ${cluster.profileArg}`,
      adviseRetiringDisk(problem, awaitingViews[0]),
    ],
  };
  // A member whose service waits for the disk would not come back from a restart, and a restore writes new data.
  const staysAsItIs = awaitingViews.length === 0 && views.every(({ process }) => process !== undefined);
  return contents === 'running-data' && staysAsItIs
    ? warn('data-under-mount-point', views, { ...text, isLoss: true })
    : stop(DISK_MISSING, views, text);
}

/** @param awaiting a host whose service waits for the disk. A replay writes its deleted unit anew, without that wait. */
function adviseRetiringDisk({ views: [view], points }: DiskProblem, awaiting: HostView | undefined): string {
  const removal = describeDiskRemoval(view?.facts ?? {}, points);
  const unitFile = awaiting?.layout.unitFile;
  return unitFile === undefined
    ? t`If that disk will not be used again, ${removal} instead.`
    : t`If that disk will not be used again, ${removal} instead, delete ${unitFile} and replay.`;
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
    const { hasClusterFiles: belongsToCluster, disks } = view;
    const unawaited = disks.filter(
      (disk) => belongsToCluster && isDataDisk(disk) && !listAwaitedDisks(view).includes(disk),
    );
    const unmounts = unawaited.map((disk) => quoteAll(['umount', disk]));
    return unmounts.length > 0 ? formatAsRoot(view, unmounts) : [];
  });
  if (commands.length === 0) return [];
  return [
    t`A disk was mounted over the data directory, and may hide the data. To check, unmount it:`,
    ...commands,
    `etcd-wizard plan ${profileArg}`,
  ];
}
