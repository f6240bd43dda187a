/**
 * Keeps a member from starting while its separate data disk is not mounted. Such a disk may be mounted late or never (a
 * USB disk, `nofail` in fstab). Its mount point is then an empty folder, in which etcd would begin an empty cluster.
 *
 * systemd's RequiresMountsFor= is not enough: once the mount has failed, the unit stays down. So the unit only wants
 * the mount, and a check before etcd's start fails until the disk is there. The service manager retries as after any
 * failure.
 */

import { uniq } from 'es-toolkit/array/uniq';
import type { HostFacts } from '../base/facts.ts';

/**
 * A marker on the disk, because the kubelet can check for a file but not for a mount. It does not count as etcd data.
 */
const DISK_FILE = '.etcd-wizard.disk';

/** Where a repair without a profile keeps what it replaces. */
export const BACKUP_HOME = '/var/backups';

/** The separate disk on which that folder belongs. */
export interface BackupDisk {
  point: string;
  isMounted: boolean;
}

export const getDiskFile = (disk: string): string => `${disk}/${DISK_FILE}`;

/** Only plain mount points are awaited, because paths from hosts end up in files that root runs. */
export const isPlainPath = (path: string): boolean => /^(\/[\w.@+-]+)+$/.test(path);

/** systemd's name of a mount point, as systemd-escape(1) makes it. */
const getMountUnit = (disk: string): string =>
  `${disk
    .slice(1)
    .replace(/^\.|[^\w./]/g, (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`)
    .replaceAll('/', '-')}.mount`;

/**
 * Renders the lines for a unit's [Unit] and [Service] sections; empty without disks. The check reads the mounts of
 * process 1, because within the unit systemd makes each of ReadWritePaths= a mount point, even for commands with full
 * privileges.
 */
export function renderDiskSettings(disks: readonly string[]): { unit: string; service: string } {
  if (disks.length === 0) return { unit: '', service: '' };
  const mounts = disks.map(getMountUnit).join(' ');
  return {
    unit: `# The data is on a disk of its own, which may be late.\nWants=${mounts}\nAfter=${mounts}\n`,
    service: disks
      .map(
        (disk) =>
          `ExecStartPre=+/bin/sh -c 'grep -qF " ${disk} " /proc/1/mounts || { echo "${disk} is not mounted, and etcd does not start without its data"; exit 1; }'\n`,
      )
      .join(''),
  };
}

/**
 * OpenRC does not retry a failed start, so the script itself waits for the disk. The exit code of `mount` proves
 * nothing: with `nofail` in fstab, it is 0 although the disk is absent.
 */
export const renderDiskWait = (disks: readonly string[]): string =>
  disks
    .map(
      (disk) => `	# The data is on a disk of its own, which may be late.
	tries=0
	until mountpoint -q ${disk} || { mount ${disk} 2>/dev/null; mountpoint -q ${disk}; }; do
		tries=$((tries + 1))
		[ "$tries" -lt 30 ] || { eerror "${disk} is not mounted, and etcd does not start without its data"; return 1; }
		sleep 1
	done
`,
    )
    .join('');

/** Our checks for a disk in a command or script, and the same use of `mountpoint` in one that the user wrote. */
const MOUNT_CHECK = /(?:mountpoint (?:-q |--quiet )?["']?|grep -qF " )((?:\/[\w.@+-]+)+)/g;
const MARKER_VOLUME = /path: (\/\S+)\/\.etcd-wizard\.disk$/gm;

/**
 * Reads the disks that a member waits for from a command of its unit, its service script or its manifest. A user whose
 * disk has failed may comment the wait out, and the member then runs below the mount point. Such a wait does not count.
 */
export function readDisks(text: string): string[] {
  const activeLines = text.replace(/^[ \t]*#.*/gm, '');
  const waits = [...activeLines.matchAll(MOUNT_CHECK), ...activeLines.matchAll(MARKER_VOLUME)];
  return uniq(waits.map(([, disk = '']) => disk));
}

export const isBelow = (path: string, mountPoint: string): boolean =>
  mountPoint === '/' || `${path}/`.startsWith(`${mountPoint}/`);

/**
 * Lists the mount points on which one of the folders belongs, but where nothing is mounted. Plans (plan/disks/) and the
 * doctor (doctor/checks/) use it, so that nothing is written and no member starts below a missing disk.
 * @param folders with their links resolved
 * @param expected mount points that the unit or an earlier run names; those of /etc/fstab and of mount units always count
 */
export function listMissingDisks(
  { mountPoints }: Pick<HostFacts, 'mountPoints'>,
  folders: readonly string[],
  expected: readonly string[],
): string[] {
  if (mountPoints === undefined) return [];
  const { mounted, inFstab, units = {} } = mountPoints;
  // Only the deepest mount point above a folder counts: a cloud image may list an unused /mnt above a mounted /mnt/data.
  const deepestFirst = [...mounted, ...inFstab, ...Object.keys(units), ...expected].sort(
    (one, other) => other.length - one.length,
  );
  const points = folders.flatMap((folder) => deepestFirst.find((mountPoint) => isBelow(folder, mountPoint)) ?? []);
  return uniq(points.filter((mountPoint) => mountPoint !== '/' && !mounted.includes(mountPoint)));
}
