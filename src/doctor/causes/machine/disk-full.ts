import { t } from '../../../base/language.ts';
import { diskHasSpace, etcdIsRunning } from '../../checks/contradictions.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { detectSystemError } from '../file/shared.ts';
import { type Cause, DOWN } from '../types.ts';
import { findMount } from './shared.ts';

/** etcd preallocates log segments of 64 MB (wal.SegmentSizeBytes). */
const SEGMENT_BYTES = 64_000_000;
/** A start alone creates several: .touch, the next log segment, snapshots. */
const FEWEST_FILES = 10;

const detectFullDisk = forEachMember((member) => {
  const { name, dataDir } = member;
  if (dataDir === undefined) return undefined;
  const { path, freeFiles = Number.POSITIVE_INFINITY } = dataDir;
  const free = dataDir.freeBytes ?? findMount(member)?.availableBytes ?? Number.POSITIVE_INFINITY;
  if (free < SEGMENT_BYTES)
    return t`On ${name} ${Math.floor(free / 1e6)} MB are free for ${path}; one segment of etcd’s log needs 64 MB.`;
  return freeFiles < FEWEST_FILES
    ? t`On ${name} the disk of ${path} has free space, but only ${freeFiles} free inodes, so no files can be created.`
    : undefined;
});

export const diskFull: Cause = {
  id: 'disk-full',
  family: 'machine',
  title: t`The disk is full`,
  explanation: t`etcd writes every change to disk before it answers. Without free space it stops, and it does not start again until there is some: one new log file alone needs 64 MB.`,
  patterns: [{ match: /no space left on device|ENOSPC|Disk quota exceeded/i, certainty: 'proved' }],
  checks: [detectFullDisk, detectSystemError(/There is not enough space on the disk|The disk is full/i)],
  ruledOutBy: [diskHasSpace, etcdIsRunning],
  leadsTo: [...DOWN, 'database-damaged', 'snapshot-restore'],
  instructions: t`Free some space on that file system (old logs, images, journals; not etcd’s own files), then start etcd. Inodes can be used up, too.`,
  commands: ['df -h /var/lib/etcd', 'df -i /var/lib/etcd', ({ unit }) => unit && 'sudo journalctl --vacuum-size=200M'],
  remedies: {
    pod: {
      instructions: t`The volume of the pod is full, or the disk of its node. Enlarge its PVC if the storage class allows that; then the pod starts again on the same data.`,
      commands: ['kubectl get pvc', ({ status }) => status],
    },
  },
};
