/** The unit, the start, the data directory and the disk of one host. */
import { type Break, down, set, withFacts } from '../break.ts';
import { all, assign, itObserves, log } from './measured.ts';

const stopped: Break = ({ evidence, pi3 }) => down(evidence, pi3);
const unit =
  (...lines: string[]): Break =>
  ({ pi3 }) => {
    pi3.directives = lines.map((line, index) => {
      const [key = '', value = ''] = line.split('=');
      return { key, value, from: `10.conf:${index + 1}` };
    });
  };
const ended =
  (more: object): Break =>
  ({ pi3 }) =>
    assign(pi3.notRunning, more);
const data =
  (more: object): Break =>
  ({ pi3 }) =>
    assign(pi3.dataDir, more);
const facts =
  (more: object): Break =>
  ({ pi3 }) =>
    withFacts(pi3, more);
const listens =
  (url: string): Break =>
  ({ pi3 }) =>
    set(pi3, 'listen-metrics-urls', url);
const logs =
  (host: string, raw: string): Break =>
  ({ evidence }) =>
    log(evidence, host, raw);
const defaults: Break = ({ pi3 }) => {
  for (const each of pi3.settings) if (each.flag.endsWith('-urls')) each.kind = 'default';
};
const mount = (path: string, more: object = {}) => ({ path, source: `disk${path}`, availableBytes: 20e9, ...more });
const etcdAt = (pid: number, dataDir = '/var/lib/etcd', user = 'etcd') => ({ pid, dataDir, user });
const DENIED = 'open /var/lib/etcd/member: permission denied';

itObserves('host', [
  [
    'apparmor-denied',
    stopped,
    [
      ['reports a read-only system, in any case of letters', unit('ProtectSystem=Strict')],
      ['ignores it for data below /dev', all(unit('ProtectSystem=strict'), data({ path: '/dev/shm/etcd' }))],
      ['ignores it if the data may be written', unit('ProtectSystem=strict', 'ReadWritePaths=-/var/lib/etcd/')],
      [
        'reports it if only a similar folder may be written',
        unit('ProtectSystem=strict', 'ReadWritePaths=/var/lib/et'),
      ],
      ['reports data below /usr', all(unit('ProtectSystem=true'), data({ path: '/usr/etcd' }))],
      ['ignores a protection that is off', unit('ProtectSystem=no')],
      ['reports the strictest rule for one path', unit('ReadWritePaths=/var/lib', 'ReadOnlyPaths=/var/lib')],
      ['ignores a path that is not absolute', unit('ReadOnlyPaths=')],
      [
        'reports a hidden folder above one that may be written',
        unit('InaccessiblePaths=/var', 'ReadWritePaths=/var/lib/etcd'),
      ],
      [
        'ignores a hidden home above one that may be written',
        all(unit('ProtectHome=yes', 'ReadWritePaths=/home/etcd'), data({ path: '/home/etcd' })),
      ],
      ['reports a hidden file', unit('InaccessiblePaths=/etc/etcd/tls/current/peer.pem')],
      [
        'ignores a hidden file that does not exist',
        all(unit('InaccessiblePaths=/etc/etcd/tls/current/peer.pem'), ({ pi3 }) =>
          assign(pi3.files['peer-cert'], { exists: false }),
        ),
      ],
      ['reports denied addresses', unit('IPAddressDeny=any')],
      ['ignores them beside allowed ones', unit('IPAddressDeny=any', 'IPAddressAllow=10.0.0.0/8')],
      ['reports address families without IP', unit('RestrictAddressFamilies=AF_UNIX')],
      ['ignores families with IP', unit('RestrictAddressFamilies=AF_UNIX AF_INET')],
      ['ignores forbidden families', unit('RestrictAddressFamilies=~AF_PACKET')],
    ],
  ],
  ['apparmor-denied', unit('ProtectSystem=strict'), [['ignores the unit of a member that runs']]],
  [
    'apparmor-denied',
    all(stopped, logs('pi3', 'open /a.pem: permission denied'), unit('User=store', 'Group=staff')),
    [
      ['reports a group that no file has'],
      ['ignores the group of the files', unit('User=store', 'Group=etcd')],
      ['ignores the group of the user', unit('User=staff', 'Group=staff')],
      ['ignores it if a file is denied by itself', ({ pi3 }) => assign(pi3.files['peer-key'], { denied: '/etc' })],
    ],
  ],
  [
    'service-environment',
    stopped,
    [
      [
        'reports a missing file of variables',
        all(unit('EnvironmentFile=/a', 'Group=b'), ended({ said: 'failed (Result: resources)', exitCode: 216 })),
      ],
      ['reports the line of an exit code', all(unit('EnvironmentFile=/a', 'Group=b'), ended({ exitCode: 216 }))],
      ['reports a unit without settings', all(unit('ExecStart=/usr/bin/etcd', 'Nice=1'), defaults)],
      [
        'reports it in a cluster of two',
        all(unit('ExecStart=/usr/bin/etcd'), defaults, ({ evidence }) => void evidence.members.shift()),
      ],
      [
        'ignores it for a single member',
        all(unit('ExecStart=/usr/bin/etcd'), defaults, ({ evidence }) => void evidence.members.splice(0, 2)),
      ],
      ['ignores it if the unit is not known', defaults],
      [
        'ignores it if the settings are not known',
        all(unit('ExecStart=/usr/bin/etcd'), ({ pi3 }) => assign(pi3, { settings: [] })),
      ],
    ],
  ],
  [
    'data-dir-not-writable',
    all(stopped, logs('pi3', DENIED)),
    [
      ['reports a unit without a user'],
      ['reports the usual name of a unit', ({ pi3 }) => assign(pi3, { manager: { kind: 'systemd' } })],
      ['ignores another service manager', ({ pi3 }) => assign(pi3, { manager: { kind: 'openrc' } })],
      ['ignores data of root', data({ owner: 'root' })],
    ],
  ],
  [
    'data-dir-not-writable',
    all(stopped, ended({ user: 'etcd' }), data({ alien: { path: '/var/lib/etcd/member', owner: 'root' } })),
    [
      ['reports a file of root as proved by the log', logs('pi3', DENIED)],
      ['reports it as likely beside the log of another host', logs('pi1', DENIED)],
      ['reports it as likely beside another error', logs('pi3', 'open /var/lib/etcd/member: no such file')],
    ],
  ],
  [
    'data-dir-not-writable',
    data({ owner: 'root' }),
    [
      ['reports a folder of another user'],
      ['ignores it for root', all(data({ owner: 'pi' }), ({ pi3 }) => assign(pi3.process, { user: 'root' }))],
      [
        'reports the user of the process with that folder',
        all(stopped, facts({ etcdProcesses: [etcdAt(1, '/other', 'root'), etcdAt(2)] })),
      ],
      ['reports a denial for an unknown user', all(stopped, data({ denied: '/var/lib has mode 0700' }))],
    ],
  ],
  [
    'data-dir-locked',
    facts({ etcdProcesses: [etcdAt(1), etcdAt(2, '/other'), etcdAt(3)] }),
    [
      ['reports two processes with one folder'],
      ['ignores them beside a container', ({ pi3 }) => assign(pi3, { container: { name: 'etcd' } })],
    ],
  ],
  [
    'data-dir-locked',
    stopped,
    [
      ['reports two members on one host', ({ pi2, pi3 }) => assign(pi3, { host: pi2.host })],
      [
        'ignores members whose hosts are not known',
        ({ pi2, pi3 }) => {
          for (const member of [pi2, pi3]) delete member.host;
        },
      ],
    ],
  ],
  [
    'data-deleted',
    data({ hasWal: false }),
    [
      ['reports a member that serves without its log'],
      ['ignores one in a container', ({ pi3 }) => assign(pi3, { container: { name: 'etcd' } })],
    ],
  ],
  [
    'disk-full',
    data({ freeBytes: undefined }),
    [
      [
        'reports the nearest mount',
        facts({ mounts: [mount('/'), mount('/var', { availableBytes: 5e6 }), mount('/var/lib/et')] }),
      ],
      ['ignores a full mount above it', facts({ mounts: [mount('/', { availableBytes: 5e6 }), mount('/var')] })],
    ],
  ],
  [
    'disk-error',
    facts({ mounts: [mount('/')] }),
    [
      ['reports a read-only folder', data({ readOnly: true })],
      ['reports a read-only mount', facts({ mounts: [mount('/', { readOnly: true })] })],
    ],
  ],
  [
    'fd-limit',
    unit('LimitNOFILE=150:4096'),
    [
      ['ignores the limit in the unit of a member that runs'],
      ['reports it for a stopped one', stopped],
      ['ignores one file more', all(stopped, unit('LimitNOFILE=151'))],
    ],
  ],
  [
    'url-invalid',
    stopped,
    [
      ['ignores the highest port', listens('http://127.0.0.1:65535')],
      ['reports a higher one', listens('http://127.0.0.1:65536')],
    ],
  ],
  [
    'port-in-use',
    all(
      facts({ listeners: [{ address: '0.0.0.0', port: 9000, pid: 5, process: 'nginx' }] }),
      listens('http://127.0.0.1:9000'),
    ),
    [
      ['ignores a member that runs'],
      ['reports the program at the port of a stopped one', stopped],
      [
        'reports the published port of a container',
        all(stopped, ({ pi3 }) =>
          assign(pi3, {
            container: { name: 'etcd', network: { addresses: [], ports: [{ inside: 2380, outside: 9000 }] } },
          }),
        ),
      ],
    ],
  ],
]);
