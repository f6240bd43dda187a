/** Inspected clusters: users and roles. */
import { type Break, set } from './break.ts';
import {
  all,
  type ClusterCase,
  CRL_FILE,
  crashed,
  crashedAsEtcd,
  hasPart,
  hasUnit,
  logs,
  OLD_CRL,
  stopped,
} from './changes.ts';

const isRestricted = (line: string, logged: string): Break =>
  all(crashed, hasUnit('User=etcd', 'SystemCallFilter=@system-service', line), logs(logged));
const AT_HOME = hasPart('dataDir', { path: '/home/pi/etcd' });
/** The unit has these lines, too. */
const inUnit =
  (...lines: string[]): Break =>
  ({ pi2 }) => {
    const added = lines.map((line, index) => {
      const [key = '', value = ''] = line.split('=');
      return { key, value, from: `override.conf:${index + 2}` };
    });
    pi2.directives = [...(pi2.directives ?? []), ...added];
  };
const stopsBy = (...lines: string[]): Break => all(crashedAsEtcd, inUnit(...lines));

export const ACCESS: ClusterCase[] = [
  [
    'proved client-name-not-allowed',
    'a host name that the client does not have',
    ({ pi2 }) => set(pi2, 'client-cert-allowed-hostname', 'app.lan'),
  ],
  [
    'proved client-name-not-allowed',
    'a common name that peers do not have',
    ({ pi1 }) => set(pi1, 'peer-cert-allowed-cn', 'etcd-peer'),
  ],
  [
    'proved client-name-not-allowed',
    'no host where one is required',
    ({ pi2 }) => set(pi2, 'client-cert-allowed-hostname', 'app.lan'),
  ],
  [
    'proved certificate-revoked',
    'the client’s serial is on the list',
    ({ evidence, pi2 }) => {
      const serial = evidence.client?.certificate?.certificates[0]?.serial ?? '';
      pi2.files['client-crl'] = { ...CRL_FILE, certificates: [], crl: { ...OLD_CRL, serials: [serial] } };
    },
  ],
  [
    'proved apparmor-denied',
    'LimitFSIZE=1000 in a drop-in',
    isRestricted('LimitFSIZE=1000', 'failed to commit tx: write /var/lib/etcd/member/snap/db: file too large'),
  ],
  [
    'proved apparmor-denied',
    'SystemCallFilter=~bind in a drop-in',
    isRestricted(
      'SystemCallFilter=~bind',
      'discovery failed: listen tcp 10.0.20.12:2380: bind: operation not permitted',
    ),
  ],
  [
    'proved apparmor-denied',
    'SystemCallFilter=~listen in a drop-in',
    isRestricted('SystemCallFilter=~listen', 'etcd.service: Main process exited, code=dumped, status=31/SYS'),
  ],
  [
    'proved apparmor-denied',
    'LimitAS=50M in a drop-in',
    isRestricted('LimitAS=50M', 'fatal error: failed to reserve page summary memory'),
  ],
  [
    'proved apparmor-denied',
    'TasksMax=2 in a drop-in',
    isRestricted('TasksMax=2', 'runtime/cgo: pthread_create failed: Resource temporarily unavailable'),
  ],
  [
    'proved apparmor-denied',
    'Group=nogroup in a drop-in',
    isRestricted('Group=nogroup', 'discovery failed: open /etc/etcd/tls/current/peer.pem: permission denied'),
  ],
  ['proved apparmor-denied', 'data that may only be read', all(crashed, hasUnit('ReadOnlyPaths=/var/lib'))],
  [
    'proved apparmor-denied',
    'data outside of what a strict unit lets write',
    all(crashed, hasUnit('ProtectSystem=strict', 'ReadWritePaths=/srv')),
  ],
  [
    'proved apparmor-denied',
    'certificates that it may not see',
    all(crashed, hasUnit('InaccessiblePaths=-/etc/etcd /x')),
  ],
  ['proved apparmor-denied', 'a network of its own', all(crashed, hasUnit('PrivateNetwork=yes'))],
  ['proved apparmor-denied', 'no family of addresses', all(crashed, hasUnit('RestrictAddressFamilies=AF_UNIX'))],
  ['proved apparmor-denied', 'data in a home folder with ProtectHome=yes', all(AT_HOME, stopsBy('ProtectHome=yes'))],
  ['proved apparmor-denied', 'the same with read-only', all(AT_HOME, stopsBy('ProtectHome=read-only'))],
  [
    'likely member-down, likely service-restarts',
    'the same with ProtectHome=no',
    all(AT_HOME, stopsBy('ProtectHome=no')),
  ],
  [
    'proved apparmor-denied',
    'one path that is both writable and read-only',
    stopsBy('ReadWritePaths=/var/lib/etcd', 'ReadOnlyPaths=/var/lib/etcd/'),
  ],
  ['likely member-down, likely service-restarts', 'one network denied', stopsBy('IPAddressDeny=10.0.99.0/24')],
  [
    'likely apparmor-denied',
    'two limits of memory',
    all(stopsBy('LimitAS=64M', 'LimitDATA=32M', 'LimitSTACK=infinity'), logs('fatal error: runtime: out of memory')),
  ],
  ['proved member-down', 'is not explained by ProtectSystem=no', all(stopped, hasUnit('ProtectSystem=no'))],
];
