/**
 * Members whose data is on a disk of its own. It may come after the rest of the host, or not at all (a USB disk, `nofail` in fstab), and its
 * mount point is then an empty folder: a member that starts in it would begin an empty cluster.
 *
 * systemd's RequiresMountsFor= is not enough: once the mount has failed, the unit stays down. So the unit wants the mount, and a check before
 * etcd's start fails until the disk is there; the service manager tries again as after any other failure.
 */

import type { HostFacts } from '../base/facts.ts';
import { unique } from '../base/unique.ts';

/** A marker on the disk, because the kubelet can check for a file but not for a mount. Facts do not count it as data. */
const DISK_FILE = '.etcd-wizard.disk';

export const getDiskFile = (disk: string): string => `${disk}/${DISK_FILE}`;

/** Only plain mount points are guarded, because paths from hosts end up in files that root runs. */
export const isPlainPath = (path: string): boolean => /^(\/[\w.@+-]+)+$/.test(path);

/** systemd's name of a mount point, as systemd-escape(1) makes it. */
const getMountUnit = (disk: string): string =>
  `${disk
    .slice(1)
    .replace(/^\.|[^\w./]/g, (character) => `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`)
    .replaceAll('/', '-')}.mount`;

/**
 * For the sections Unit and Service; empty without such a disk. Only the first process sees what is mounted on the host: for the unit's
 * own processes systemd makes each of ReadWritePaths= a mount point, even for those with full privileges.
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

/** OpenRC does not retry a failed start, so the script itself waits for the disk. */
export const renderDiskWait = (disks: readonly string[]): string =>
  disks
    .map(
      (disk) => `	# The data is on a disk of its own, which may be late.
	tries=0
	until mountpoint -q ${disk} || mount ${disk} 2>/dev/null; do
		tries=$((tries + 1))
		[ "$tries" -lt 30 ] || { eerror "${disk} is not mounted, and etcd does not start without its data"; return 1; }
		sleep 1
	done
`,
    )
    .join('');

/** The unit without its settings for disks, which matter at a start only. */
export const withoutDiskSettings = (unit: string): string =>
  unit.replace(
    /^(# The data is on a disk .*|(Wants|After)=.*\.mount|ExecStartPre=\+\/bin\/sh -c 'grep -qF .* \/proc\/1\/mounts .*)\n/gm,
    '',
  );

/** Reads the disks that a member waits for from its unit, service script or manifest. */
export const readDisks = (text: string): string[] => [
  ...new Set(
    [...text.matchAll(/(?:mountpoint -q |grep -qF " )(\/\S+)|path: (\/\S+)\/\.etcd-wizard\.disk$/gm)].map(
      ([, mounted, marked]) => mounted ?? marked ?? '',
    ),
  ),
];

export const isBelow = (path: string, point: string): boolean => point === '/' || `${path}/`.startsWith(`${point}/`);

/**
 * The one definition of a missing disk, for plans and for the doctor: a folder belongs on it, and nothing is mounted there.
 * @param folders with their links resolved
 * @param expected mount points that the unit or a record names; those of /etc/fstab always count
 */
export function listMissingDisks(
  { mountPoints }: Pick<HostFacts, 'mountPoints'>,
  folders: readonly string[],
  expected: readonly string[],
): string[] {
  if (mountPoints === undefined) return [];
  const { mounted, inFstab } = mountPoints;
  // Only the deepest mount point above a folder counts: a cloud image may list an unused /mnt above a mounted /mnt/data.
  const deepestFirst = [...mounted, ...inFstab, ...expected].sort((one, other) => other.length - one.length);
  const points = folders.flatMap((folder) => deepestFirst.find((point) => isBelow(folder, point)) ?? []);
  return unique(points.filter((point) => point !== '/' && !mounted.includes(point)));
}
