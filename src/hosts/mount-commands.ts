/** The commands that mount a missing disk, or compare its data with the data under its mount point. For root. Pure. */

import { posix } from 'node:path';
import type { HostFacts } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { quote, quoteAll } from '../base/quote.ts';

type Facts = Pick<HostFacts, 'mountPoints' | 'etcd' | 'etcdutl'>;

/** Whether the host knows which device belongs at this mount point. */
export const canMount = ({ mountPoints }: Facts, point: string): boolean =>
  mountPoints?.units?.[point] !== undefined || mountPoints?.inFstab.includes(point) === true;

export function formatMount({ mountPoints }: Facts, point: string): string {
  // At an automount point, mount triggers systemd's mount and then fails. systemctl takes the path for its unit.
  const unit = mountPoints?.units?.[point] ?? (mountPoints?.idle?.includes(point) ? point : undefined);
  return quoteAll(unit === undefined ? ['mount', point] : ['systemctl', 'start', unit]);
}

/** "remove it from /etc/fstab": how the user tells a host not to expect these disks. */
export function describeDiskRemoval({ mountPoints }: Facts, points: readonly string[]): string {
  const units = points.flatMap((point) => mountPoints?.units?.[point] ?? []);
  return units.length === 0
    ? t`remove it from /etc/fstab`
    : t`delete ${units.map((unit) => `/etc/systemd/system/${unit}`).join(', ')}`;
}

/** A stopped member's folders, of which at least one has files under the mount point of a missing disk. */
export interface CoveredData {
  points: readonly string[];
  /** Absent if only the separate WAL folder is under a mount point. */
  dataDir?: string | undefined;
  walDir: string;
}

/**
 * Prints the revision of the data under the mount point and when its log was last written, then the same for the disk.
 * The time decides between equal revisions, because after a power cut the database lacks the log's last writes. It is
 * all there is without etcd's tools, as beside a static pod. The disk is mounted only in a private namespace, so a
 * service that waits for it does not start.
 */
export function formatComparison(facts: Facts, { points, dataDir, walDir }: CoveredData): string {
  const tool = facts.etcd && posix.join(posix.dirname(facts.etcd.path), facts.etcdutl ? 'etcdutl' : 'etcdctl');
  const show = [
    ...(tool && dataDir ? [quoteAll([tool, 'snapshot', 'status', '-w', 'table', `${dataDir}/member/snap/db`])] : []),
    `stat -c %y ${quote(walDir)}/*.wal`,
  ].join(' && ');
  const mounts = points.map((point) => {
    const unit = facts.mountPoints?.units?.[point];
    if (unit === undefined) return quoteAll(['mount', point]);
    const read = (property: string) => `"$(systemctl show --value -p ${property} ${quote(unit)})"`;
    return `mount -o ${read('Options')} ${read('What')} ${quote(point)}`;
  });
  // With `nofail`, mount succeeds although the disk is absent.
  const checks = points.map((point) => quoteAll(['mountpoint', point]));
  return `unshare -m sh -c ${quoteScript(`show() { ${show}; }; ${['show', ...mounts, ...checks, 'show'].join(' && ')}`)}`;
}

/** Double quotes stay readable within the single quotes of an ssh command. */
const quoteScript = (script: string): string => (/["$`\\!]/.test(script) ? quote(script) : `"${script}"`);

/** Data is never hidden or deleted, so the older copy moves out of the mount point first. */
export const listMoveAsideCommands = (points: readonly string[]): string[] =>
  points.flatMap((point) => [`mv ${quote(point)} ${quote(point)}.old-$(date +%s)`, quoteAll(['mkdir', point])]);
