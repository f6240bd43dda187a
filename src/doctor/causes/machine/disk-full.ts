/** Cause: the data directory's disk has no free space or no free inodes. */

import { t } from '../../../base/language.ts';
import { MIN_FREE_INODES, SEGMENT_BYTES } from '../../../etcd/disk-needs.ts';
import { diskHasSpace, etcdIsRunning } from '../../checks/contradictions.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { detectSystemError } from '../file/shared.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';
import { findMount } from './shared.ts';

const detectFullDisk = forEachMember((member) => {
  const { name, dataDir } = member;
  if (dataDir === undefined) return undefined;
  const { path, freeFiles = Number.POSITIVE_INFINITY } = dataDir;
  const free = dataDir.freeBytes ?? findMount(member)?.availableBytes ?? Number.POSITIVE_INFINITY;
  if (free < SEGMENT_BYTES)
    return t`${name} has ${Math.floor(free / 1e6)} MB free for ${path}; one etcd log segment needs 64 MB.`;
  return freeFiles < MIN_FREE_INODES
    ? t`On ${name}, the disk for ${path} has free space but only ${freeFiles} free inodes, so no files can be created.`
    : undefined;
});

export const diskFull: Cause = {
  id: 'disk-full',
  family: 'machine',
  title: t`The disk is full`,
  explanation: t`etcd writes every change to disk before it responds. When the disk is full, it stops and cannot start until space is freed: a new log file alone needs 64 MB.`,
  patterns: [{ match: /no space left on device|ENOSPC|Disk quota exceeded/i, certainty: 'proved' }],
  checks: [detectFullDisk, detectSystemError(/There is not enough space on the disk|The disk is full/i)],
  ruledOutByLaterOutput: [diskHasSpace, etcdIsRunning],
  leadsTo: [...DOWNTIME_EFFECTS, 'database-damaged', 'snapshot-restore'],
  instructions: t`Free up space on that file system (old logs, images, journals, older backups in /var/backups/etcd-snapshots; not etcd’s own files), then start etcd. Inodes can run out too.`,
  commands: ['df -h /var/lib/etcd', 'df -i /var/lib/etcd', ({ unit }) => unit && 'sudo journalctl --vacuum-size=200M'],
  remedies: {
    pod: {
      instructions: t`The pod’s volume or its node’s disk is full. Expand the PVC if the storage class allows it; the pod then restarts with the same data.`,
      commands: ['kubectl get pvc', ({ status }) => status],
    },
  },
};
