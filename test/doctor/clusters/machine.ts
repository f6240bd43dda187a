/** Inspected clusters: the host. */
import { factsOf } from './break.ts';
import { all, type ClusterCase, crashed, crashesWithDataDir, hasPart, hasUnit } from './changes.ts';

export const MACHINE: ClusterCase[] = [
  ['proved disk-full', 'free space but no inodes', crashesWithDataDir({ freeBytes: 5e9, freeFiles: 0 })],
  ['proved disk-full', 'only three megabytes are free', crashesWithDataDir({ freeBytes: 3e6 })],
  [
    'proved disk-error',
    'a read-only file system',
    all(crashed, ({ pi2 }) => {
      const card = { fsType: 'ext4', availableBytes: 9e9, sizeBytes: 9e10, source: '/dev/mmcblk0p2' };
      pi2.facts = factsOf({ mounts: [{ path: '/var/lib/etcd', ...card, readOnly: true }] });
    }),
  ],
  ['proved disk-error', 'a read-only mount of the data directory', crashesWithDataDir({ readOnly: true })],
  ['proved fd-limit', 'a limit too low to start', all(crashed, hasUnit('LimitNOFILE=100:200'))],
  ['proved fd-limit', '900 of 1024 files are open', hasPart('process', { openFiles: { used: 900, limit: 1024 } })],
  ['proved fd-limit', '60 of 200 files are open', hasPart('process', { openFiles: { used: 60, limit: 200 } })],
];
