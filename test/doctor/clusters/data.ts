/** Inspected clusters: data and quorum. */
import { parseLine } from '../../../src/doctor/log/read.ts';
import { type Break, factsOf } from './break.ts';
import {
  all,
  type ClusterCase,
  cannotReadWal,
  crashed,
  crashedAsEtcd,
  crashesWithDataDir,
  directive,
  has,
  hasPart,
  isEmpty,
  stopped,
} from './changes.ts';

const ALIEN = hasPart('dataDir', { alien: { path: '/var/lib/etcd/member/snap/db', owner: 'root' } });
const sharesHost: Break = ({ pi1, pi2 }) => void Object.assign(pi2, { host: pi1.host });
const isUnlisted: Break = ({ evidence }) => {
  for (const member of evidence.members)
    member.memberList = (member.memberList ?? []).filter(({ name }) => name !== 'pi2');
};

export const DATA: ClusterCase[] = [
  [
    'proved voters-differ',
    'a leader with other voters than members',
    hasPart('sample', { healthy: false, hasWrongVoters: true }),
  ],
  [
    'proved writes-ignored',
    'a member that skips new log entries',
    hasPart('sample', { healthy: false, ignoresWrites: true }),
  ],
  [
    'proved data-dir-not-writable',
    'a write test as the service user failed, etcd is stopped',
    crashesWithDataDir({ denied: '/var/lib (mode 0700, root:root)' }),
  ],
  [
    'proved data-dir-not-writable',
    'data that belongs to root',
    ({ pi2 }) => {
      Object.assign(pi2.dataDir ?? {}, { owner: 'root', mode: 0o700 });
    },
  ],
  [
    'proved data-dir-not-writable',
    'a snapshot restored by root',
    all(crashed, ({ evidence, pi2 }) => {
      const path = '/var/lib/etcd/member/snap/db';
      Object.assign(pi2.dataDir ?? {}, { alien: { path, owner: 'root' } });
      Object.assign(pi2.notRunning ?? {}, { user: 'etcd' });
      evidence.lines = [
        parseLine(`panic: open ${path}: permission denied`, { host: 'pi2', program: 'etcd' }) ?? [],
      ].flat();
    }),
  ],
  [
    'proved data-dir-not-writable',
    'a unit without its user',
    all(crashed, ({ evidence, pi2 }) => {
      const path = '/var/lib/etcd';
      pi2.manager = { kind: 'systemd', name: 'etcd' };
      Object.assign(pi2.dataDir ?? {}, { path, owner: 'etcd', mode: 0o700 });
      evidence.lines = [parseLine(`open ${path}: permission denied`, { host: 'pi2', program: 'etcd' }) ?? []].flat();
    }),
  ],
  [
    'proved data-dir-not-writable',
    'a drop-in with another user',
    all(crashed, ({ pi2 }) => {
      pi2.manager = { kind: 'systemd', name: 'etcd' };
      pi2.directives = [directive('User', 'pi')];
      Object.assign(pi2.notRunning ?? {}, { user: 'pi' });
      Object.assign(pi2.dataDir ?? {}, { owner: 'etcd', mode: 0o700, denied: '/var/lib/etcd (mode 0700, etcd:etcd)' });
    }),
  ],
  ['likely data-dir-not-writable', 'a database of root', all(crashedAsEtcd, ALIEN)],
  [
    'proved data-dir-locked',
    'two processes in one directory',
    ({ pi2 }) => {
      const etcd = { user: 'etcd', argv: [], environment: {}, dataDir: '/var/lib/etcd' };
      pi2.facts = factsOf({
        etcdProcesses: [
          { ...etcd, pid: 7, service: 'etcd' },
          { ...etcd, pid: 8 },
        ],
      });
    },
  ],
  ['proved data-dir-locked', 'two members of one host with one data directory', all(crashedAsEtcd, sharesHost)],
  [
    'proved member-down',
    'one path on members whose hosts are unknown',
    all(stopped, ({ pi2, pi3 }) => {
      for (const member of [pi2, pi3]) delete member.host;
    }),
  ],
  [
    'proved data-deleted',
    'the data directory of a running member is missing',
    ({ pi2 }) => void Object.assign(pi2.dataDir ?? {}, { exists: false, hasWal: false }),
  ],
  ['proved data-deleted', 'a running etcd whose log is gone', hasPart('dataDir', { hasWal: false })],
  [
    'no finding',
    'a container whose log is not on the host',
    all(hasPart('dataDir', { hasWal: false }), has({ container: { name: 'etcd' } })),
  ],
  [
    'proved revision-went-back',
    'the cluster serves at a lower revision than this computer has seen',
    ({ evidence }) => {
      evidence.revisionDrop = { from: 4711, to: 1, seenAt: Date.UTC(2026, 5, 15), fellAt: Date.UTC(2026, 5, 16) };
    },
  ],
  ['proved quota-exceeded', 'the alarm NOSPACE', ({ pi2 }) => void pi2.sample?.alarms.push('NOSPACE')],
  [
    'likely member-down, likely service-restarts',
    'a new member of a new cluster that is not listed',
    all(isEmpty, isUnlisted),
  ],
  ['proved data-inconsistent', 'the alarm CORRUPT', ({ pi2 }) => void pi2.sample?.alarms.push('CORRUPT')],
  ['proved database-damaged', 'a log that etcd 3.4.23 cannot read', cannotReadWal('3.4.23')],
];
