/** Inspected clusters: the host. */
import { renderDiskSettings } from '../../../src/etcd/data-disk.ts';
import { down, factsOf, failDials } from './break.ts';
import {
  all,
  type ClusterCase,
  crashed,
  crashesWithDataDir,
  has,
  hasPart,
  hasUnit,
  logs,
  onSsd,
  WITHOUT_SSH,
} from './changes.ts';

const COULD_NOT_WRITE = logs(
  'discovery failed: cannot access data directory: open /var/lib/etcd/.touch: read-only file system',
);

const SSD_MISSING = onSsd({ mounted: ['/'], inFstab: ['/mnt/ssd'] });
const UNIT = '/etc/systemd/system/etcd.service';
const WAIT = renderDiskSettings(['/mnt/ssd']).service.trim();
const WAITING_UNIT = { [UNIT]: { path: UNIT, content: WAIT } };
const WITHOUT_DATA = crashesWithDataDir({ exists: false, hasWal: false });

export const MACHINE: ClusterCase[] = [
  ['proved disk-missing', 'the disk in /etc/fstab is not mounted', all(WITHOUT_DATA, SSD_MISSING)],
  [
    'proved disk-missing',
    'the unit waits for a disk, and a log that may be newer lies in its place',
    all(crashed, onSsd({ mounted: ['/'], inFstab: [] }, WAITING_UNIT), hasUnit(WAIT)),
  ],
  [
    'proved disk-missing',
    'a drop-in has switched that wait off, so the data in its place is current',
    all(
      crashed,
      onSsd({ mounted: ['/'], inFstab: ['/mnt/ssd'] }, WAITING_UNIT),
      hasUnit(WAIT, 'ExecStartPre=', 'ExecStartPre=/bin/true'),
    ),
  ],
  [
    'proved disk-missing',
    'the disk has a mount unit',
    all(WITHOUT_DATA, onSsd({ mounted: ['/'], inFstab: [], units: { '/mnt/ssd': 'mnt-ssd.mount' } }), hasUnit(WAIT)),
  ],
  [
    'proved disk-missing',
    'only the log is there, on another disk',
    all(SSD_MISSING, crashesWithDataDir({ exists: false, realPaths: ['/mnt/ssd/etcd', '/srv/wal'] })),
  ],
  ['proved disk-missing', 'a stopped member has its data under the mount point', all(crashed, SSD_MISSING)],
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
  [
    'proved disk-error',
    'a read-only mount that fails the write test',
    crashesWithDataDir({ readOnly: true, denied: '/var/lib/etcd (mode 0700, etcd:etcd)' }),
  ],
  [
    'proved disk-error',
    'etcd logged that it is read-only',
    all(crashesWithDataDir({ readOnly: true }), COULD_NOT_WRITE),
  ],
  ['likely disk-error', 'the same line, but the disk is writable', all(crashed, COULD_NOT_WRITE)],
  [
    'proved disk-error',
    'the same line, and a disk that is writable again after errors',
    all(
      crashed,
      COULD_NOT_WRITE,
      logs('EXT4-fs error (device mmcblk0p2): ext4_journal_check_start: Detected aborted journal'),
    ),
  ],
  [
    'proved disk-error, proved already-bootstrapped',
    'the same line, and no data directory to check',
    all(crashesWithDataDir({ exists: false }), COULD_NOT_WRITE),
  ],
  [
    'proved disk-error',
    'the same line from a member that still runs',
    all(hasPart('sample', { healthy: false }), COULD_NOT_WRITE),
  ],
  ['proved fd-limit', 'a limit too low to start', all(crashed, hasUnit('LimitNOFILE=100:200'))],
  ['proved fd-limit', '900 of 1024 files are open', hasPart('process', { openFiles: { used: 900, limit: 1024 } })],
  ['proved fd-limit', '60 of 200 files are open', hasPart('process', { openFiles: { used: 60, limit: 200 } })],
  [
    'proved host-reinstalled',
    'a host of a saved cluster has nothing of its member',
    all(
      ({ evidence, pi2 }) => down(evidence, pi2),
      has({ isReinstalled: true, settings: [], files: {}, notRunning: undefined, dataDir: undefined }),
    ),
  ],
  [
    'likely host-reinstalled',
    'closed ports behind a host key that is not confirmed',
    all(
      ({ evidence }) => failDials(evidence, 'pi2', 'ECONNREFUSED'),
      has({ sshError: 'host-key-changed', hasNewHostKey: true, sample: undefined }),
    ),
    WITHOUT_SSH,
  ],
  [
    'likely member-down',
    'closed ports on a host where the login failed',
    all(({ evidence }) => failDials(evidence, 'pi2', 'ECONNREFUSED'), has({ sshError: 'authentication' })),
    WITHOUT_SSH,
  ],
];
