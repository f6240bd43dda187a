/** Faults of the host under a member, and what is on it but not in force: further rows of the same table. */

import type { HostFacts } from '../../../src/base/facts.ts';
import { parseLine } from '../../../src/doctor/log/read.ts';
import type { Directive } from '../../../src/hosts/discovery/types.ts';
import { type Break, getSettingValue, put, redial, replaceCertificate, set } from './break.ts';
import { DAY, NOW } from './cluster.ts';
import { DOWN, fault, stops } from './faults.ts';
import { PLAIN } from './faults-cluster.ts';

const DROP_IN = '/etc/systemd/system/etcd.service.d/10.conf:2';
const said = (key: string, value: string): Directive => ({ key, value, from: DROP_IN });
const NETWORK = { shape: { network: true } };
const TO_PI2 = { to: 'pi2', port: 'client' } as const;

for (const [id, title, dataDir, says] of [
  ['disk-full', 'free space but no inodes', { freeBytes: 5e9, freeFiles: 0 }, /only 0 free inodes/],
  ['disk-full', 'only three megabytes are free', { freeBytes: 3e6 }, /3 MB are free/],
  ['disk-error', 'a read-only mount of the data directory', { readOnly: true }, /is read-only/],
  [
    'data-dir-not-writable',
    'a write test as the service user failed, etcd is stopped',
    { denied: '/var/lib (mode 0700, root:root)' },
    /etcd cannot write to \/var\/lib\/etcd\S* on pi2: \/var\/lib \(mode 0700/,
  ],
] as const)
  stops(id, title, { says }, ({ pi2 }) => {
    Object.assign(pi2.dataDir ?? {}, dataDir);
    Object.assign(pi2.notRunning ?? {}, { user: 'etcd' });
  });
fault(
  'route-blocks',
  'a route drops the packets to a member',
  {
    says: /pi2 has the route "blackhole 10\.0\.20\.11", so it cannot reach 10\.0\.20\.11/,
    under: ['peer-unreachable'],
  },
  ({ evidence, pi2 }) => {
    pi2.facts = { ...pi2.facts, blockedRoutes: { '10.0.20.11': 'blackhole 10.0.20.11 metric 5' } } as HostFacts;
    redial(evidence, { from: 'pi2', to: 'pi1' }, { stage: 'tcp', code: 'ETIMEDOUT' });
  },
);
fault('data-dir-not-writable', 'data that belongs to root', {}, ({ pi2 }) => {
  Object.assign(pi2.dataDir ?? {}, { owner: 'root', mode: 0o700 });
});
stops(
  'data-dir-not-writable',
  'a snapshot restored by root',
  { says: /member\/snap\/db on pi2 belongs to root/ },
  ({ evidence, pi2 }) => {
    const path = '/var/lib/etcd/member/snap/db';
    Object.assign(pi2.dataDir ?? {}, { alien: { path, owner: 'root' } });
    Object.assign(pi2.notRunning ?? {}, { user: 'etcd' });
    evidence.lines = [
      parseLine(`panic: open ${path}: permission denied`, { host: 'pi2', program: 'etcd' }) ?? [],
    ].flat();
  },
);
stops(
  'data-dir-not-writable',
  'a unit without its user',
  { says: /unit etcd on pi2 has no User=.*belongs to etcd/ },
  ({ evidence, pi2 }) => {
    const path = '/var/lib/etcd';
    pi2.manager = { kind: 'systemd', name: 'etcd' };
    Object.assign(pi2.dataDir ?? {}, { path, owner: 'etcd', mode: 0o700 });
    evidence.lines = [parseLine(`open ${path}: permission denied`, { host: 'pi2', program: 'etcd' }) ?? []].flat();
  },
);
stops(
  'data-dir-not-writable',
  'a drop-in with another user',
  { says: /User=pi \(\S+10\.conf:2\) on pi2 has another user than the data/ },
  ({ pi2 }) => {
    pi2.manager = { kind: 'systemd', name: 'etcd' };
    pi2.directives = [said('User', 'pi')];
    Object.assign(pi2.notRunning ?? {}, { user: 'pi' });
    Object.assign(pi2.dataDir ?? {}, { owner: 'etcd', mode: 0o700, denied: '/var/lib/etcd (mode 0700, etcd:etcd)' });
  },
);
for (const [key, value, stopped] of [
  ['WorkingDirectory', '/srv/etcd', { exitCode: 200 }],
  ['RootDirectory', '/srv', { exitCode: 203 }],
  ['EnvironmentFile', '/etc/default/local', { exitCode: undefined, said: 'failed (failed, resources)' }],
  ['ExecStartPre', '/usr/local/bin/wait', { exitCode: undefined, said: 'activating (auto-restart, exit-code)' }],
] as const)
  stops(
    'service-environment',
    `a drop-in with a wrong ${key}`,
    { says: new RegExp(`because of ${key}=${value} \\(`) },
    ({ pi2 }) => {
      pi2.directives = [said('ExecStart', '/usr/bin/etcd'), said(key, value)];
      Object.assign(pi2.notRunning ?? {}, stopped);
    },
  );
stops(
  'service-environment',
  'a missing EnvironmentFile beside one that exists',
  { says: /because of EnvironmentFile=\/etc\/default\/local \(/ },
  ({ pi2 }) => {
    pi2.directives = [said('EnvironmentFile', '/etc/etcd/etcd.conf'), said('EnvironmentFile', '/etc/default/local')];
    pi2.facts = {
      listeners: [],
      etcdProcesses: [],
      etcd: { path: '/usr/bin/etcd', version: '3.5.16' },
      files: { '/etc/etcd/etcd.conf': { path: '/etc/etcd/etcd.conf' } },
    } as unknown as HostFacts;
    Object.assign(pi2.notRunning ?? {}, { exitCode: undefined, said: 'failed (failed, resources)' });
  },
);
for (const [key, value, line] of [
  ['LimitFSIZE', '1000', 'failed to commit tx: write /var/lib/etcd/member/snap/db: file too large'],
  ['SystemCallFilter', '~bind', 'discovery failed: listen tcp 10.0.20.12:2380: bind: operation not permitted'],
  ['SystemCallFilter', '~listen', 'etcd.service: Main process exited, code=dumped, status=31/SYS'],
  ['LimitAS', '50M', 'fatal error: failed to reserve page summary memory'],
  ['TasksMax', '2', 'runtime/cgo: pthread_create failed: Resource temporarily unavailable'],
  ['Group', 'nogroup', 'discovery failed: open /etc/etcd/tls/current/peer.pem: permission denied'],
] as const)
  stops(
    'apparmor-denied',
    `${key}=${value} in a drop-in`,
    {
      says: new RegExp(`^${key}=${value} \\(`),
      under: [...DOWN, 'disk-error', 'file-unreadable', 'address-not-local'],
    },
    ({ evidence, pi2 }) => {
      pi2.directives = [said('User', 'etcd'), said('SystemCallFilter', '@system-service'), said(key, value)];
      evidence.lines = [parseLine(line, { host: 'pi2', program: 'etcd' }) ?? []].flat();
    },
  );
for (const [title, directives] of [
  ['a unit without its EnvironmentFile', [said('ExecStart', '/usr/bin/etcd')]],
  ['an empty EnvironmentFile', [said('ExecStart', '/usr/bin/etcd'), said('EnvironmentFile', '/etc/etcd/etcd.conf')]],
] as const)
  stops(
    'service-environment',
    title,
    {
      says: /^ExecStart=\/usr\/bin\/etcd .*\n\/etc\/systemd\/system\/etcd.service was changed$/,
      under: [...DOWN, 'peer-http-https-mix', 'peer-url-not-registered', 'listens-elsewhere'],
    },
    ({ evidence, pi2 }) => {
      pi2.directives = [said('ProtectSystem', 'strict'), ...directives];
      pi2.settings = [
        ['listen-client-urls', 'http://localhost:2379'],
        ['listen-peer-urls', 'http://localhost:2380'],
        ['data-dir', 'default.etcd'],
      ].map(([flag = '', value = '']) => ({ flag, value, from: 'etcd’s default', kind: 'default' }));
      pi2.files = {};
      pi2.dataDir = { path: '/default.etcd', exists: false, hasWal: false };
      const path = '/etc/systemd/system/etcd.service';
      evidence.sinceHealthy = {
        at: NOW - DAY,
        changes: [
          { host: 'pi2', what: `${path} was changed`, path },
          { host: 'pi1', what: 'x' },
        ],
      };
    },
  );
for (const [id, version] of [
  ['faulty-release', '3.4.8'],
  ['database-damaged', '3.4.23'],
] as const)
  stops(id, `a log that etcd ${version} cannot read`, {}, ({ evidence, pi2 }) => {
    delete pi2.sample;
    pi2.facts = {
      etcdProcesses: [],
      listeners: [],
      ...pi2.facts,
      etcd: { path: '/usr/bin/etcd', version },
    } as HostFacts;
    const text = '{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}';
    evidence.lines = [parseLine(text, { host: 'pi2', program: 'etcd' }) ?? []].flat();
  });
stops('address-not-local', 'a privileged port and a unit with a user', {}, ({ pi2 }) => {
  Object.assign(pi2.notRunning ?? {}, { user: 'etcd' });
  set(pi2, 'listen-client-urls', 'https://10.0.20.12:379');
});
stops('service-environment', 'a masked unit', {}, ({ pi2 }) => {
  pi2.notRunning = { manager: 'systemd: etcd.service', said: 'masked' };
});
stops(
  'service-environment',
  'a corrected unit that was not reloaded',
  { says: /changed but not reloaded/ },
  ({ pi2 }) => {
    pi2.needsReload = true;
  },
);
for (const [id, title, directives, says] of [
  [
    'fd-limit',
    'a limit too low to start',
    [said('LimitNOFILE', '100:200')],
    /has a limit of 100 open files \(LimitNOFILE=100:200, \/etc\/systemd\S+10\.conf:2\)/,
  ],
  [
    'apparmor-denied',
    'data that may only be read',
    [said('ReadOnlyPaths', '/var/lib')],
    /only read access to \/var\/lib\/etcd/,
  ],
  [
    'apparmor-denied',
    'data outside of what a strict unit lets write',
    [said('ProtectSystem', 'strict'), said('ReadWritePaths', '/srv')],
    /only read/,
  ],
  [
    'apparmor-denied',
    'certificates that it may not see',
    [said('InaccessiblePaths', '-/etc/etcd /x')],
    /hides \/etc\/etcd/,
  ],
  [
    'apparmor-denied',
    'a network of its own',
    [said('PrivateNetwork', 'yes')],
    /blocks the network of etcd on pi2: PrivateNetwork=yes/,
  ],
  ['apparmor-denied', 'no family of addresses', [said('RestrictAddressFamilies', 'AF_UNIX')], /blocks the network/],
] as const)
  stops(id, title, { says }, ({ pi2 }) => {
    pi2.directives = [...directives];
  });
for (const [used, limit] of [
  [900, 1024],
  // Only the files that etcd reserves for itself are left.
  [60, 200],
] as const)
  fault(
    'fd-limit',
    `${used} of ${limit} files are open`,
    { says: RegExp(`${used} files and connections open; the limit is ${limit}`) },
    ({ pi2 }) => void Object.assign(pi2.process ?? {}, { openFiles: { used, limit } }),
  );

// What does not count yet, or not for this member
fault(
  'settings-not-in-force',
  'https in the unit, http in the process',
  {
    says: /runs with listen-client-urls=http:.*etcd\.service:7 has https:/,
    under: ['tls-to-http-port', 'tls-off-despite-files'],
  },
  ({ evidence, pi2 }) => {
    const url = getSettingValue(pi2, 'listen-client-urls');
    set(pi2, 'listen-client-urls', url.replaceAll('https:', 'http:'), {
      onDisk: { value: url, from: '/etc/systemd/system/etcd.service:7' },
    });
    redial(evidence, TO_PI2, PLAIN);
  },
);
fault(
  'settings-not-in-force',
  'a configuration file newer than the process',
  { certainty: 'likely', says: /etcd\.yml on pi2 was changed at/, under: ['client-dials-peer-port'] },
  ({ evidence, pi2 }) => {
    pi2.configFile = { path: '/etc/etcd/etcd.yml', from: 'command line', modifiedAt: NOW - DAY };
    redial(evidence, TO_PI2, { stage: 'http', httpStatus: 404, alpn: 'h2' });
  },
);
fault(
  'config-file-hides-flags',
  'a flag that differs from the file',
  { certainty: 'likely', says: /12379 \(command line\) has no effect/ },
  ({ evidence, pi2 }) => {
    set(pi2, 'config-file', '/etc/etcd/etcd.yml');
    set(pi2, 'listen-client-urls', getSettingValue(pi2, 'listen-client-urls'), {
      kind: 'config-file',
      from: '/etc/etcd/etcd.yml:4',
      hidden: [{ value: 'https://10.0.20.12:12379', from: 'command line', kind: 'flag' }],
    });
    redial(evidence, TO_PI2, { stage: 'http', httpStatus: 500, etcd: {} });
  },
);
stops(
  'port-in-use',
  'the distribution’s own etcd uses the port',
  {
    says: /another etcd on the same host, "default", answers/,
    under: [...DOWN, 'tls-to-http-port', 'port-in-use'],
  },
  ({ evidence, pi2 }) => {
    pi2.others = [
      {
        manager: 'systemd: etcd.service',
        pid: 411,
        name: 'default',
        dataDir: '/var/lib/etcd/default',
        clientUrls: 'http://0.0.0.0:2379',
        peerUrls: 'http://localhost:2380',
      },
    ];
    redial(evidence, TO_PI2, PLAIN);
  },
);
/** The file on the host is valid, the certificate that is sent is not. */
const sendsExpired: Break = async ({ evidence, pi2, issue }) => {
  const sans = { name: 'pi2', ips: ['10.0.20.12', '127.0.0.1'] };
  replaceCertificate(evidence, pi2, 'server', await issue({ ...sans, notAfter: NOW - DAY }));
  redial(evidence, TO_PI2, { stage: 'tls', code: 'CERT_HAS_EXPIRED' });
  const renewed = await issue(sans);
  put(pi2, 'server-cert', renewed.chainPem);
  put(pi2, 'server-key', renewed.keyPem);
};
fault(
  'settings-not-in-force',
  'renewed on the host, but the container has the old file mounted',
  { says: /server\.pem in its container\) holds/, under: ['certificate-expired'] },
  async (bench) => {
    await sendsExpired(bench);
    Object.assign(bench.pi2.files['server-cert'] ?? {}, { inside: { path: '/pki/server.pem', mounted: true } });
  },
);
// etcd reads the file at every handshake, so another server may answer there.
fault(
  'settings-not-in-force',
  'another certificate than that of the file',
  { certainty: 'likely', says: /server\.pem on pi2 holds/, under: ['certificate-expired'] },
  sendsExpired,
);

// What stands before etcd
fault(
  'learner',
  'a learner is the only endpoint',
  { ...NETWORK, says: /No other member is an endpoint/ },
  ({ evidence, pi2 }) => {
    evidence.members = [pi2];
    evidence.dials = evidence.dials.filter(({ to }) => to === 'pi2');
    Object.assign(pi2.sample ?? {}, { isLearner: true });
  },
);
for (const [certainty, dial, says] of [
  ['proved', { stage: 'ok', alpn: 'http/1.1' }, /selected http\/1\.1, but etcd itself selects HTTP\/2/],
  ['likely', { stage: 'http', httpStatus: 502, alpn: '', etcd: {} }, /selected neither/],
] as const)
  fault('proxy-without-http2', dial.stage, { ...NETWORK, hosts: [], certainty, says }, ({ evidence }) =>
    redial(evidence, TO_PI2, dial),
  );
fault(
  'listens-elsewhere',
  'the endpoint is the port of the metrics',
  { hosts: [''], says: /has a port of --listen-metrics-urls of pi2.*https:\/\/10\.0\.20\.12:2379 serves gRPC/ },
  ({ evidence, pi2 }) => {
    const url = 'https://10.0.20.12:2381';
    set(pi2, 'listen-metrics-urls', url);
    pi2.clientUrl = url;
    const etcd = { health: { status: 200, healthy: true }, gateway: { status: 404 } };
    redial(evidence, TO_PI2, { stage: 'http', url, httpStatus: 404, alpn: 'h2', etcd });
  },
);
