/** Rows of pairs.test.ts: settings, ports, names, hosts and the member list. */
import type { DialEvidence, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { parseLine } from '../../../src/doctor/log/read.ts';
import { type Break, down, failDials, redial, relist, replaceCertificate, set, withFacts } from './break.ts';
import { NETWORK, type Pair } from './pairs-files.ts';

const all =
  (...changes: Break[]): Break =>
  async (bench) => {
    for (const change of changes) await change(bench);
  };

// Each of these changes pi2.
const stopped: Break = ({ evidence, pi2 }) => {
  down(evidence, pi2, 1);
  pi2.directives = [{ key: 'User', value: 'etcd', from: '/etc/systemd/system/etcd.service:9' }];
};
const sets =
  (settings: Record<string, string>): Break =>
  ({ pi2 }) => {
    for (const [flag, value] of Object.entries(settings)) set(pi2, flag, value);
  };
const has =
  (more: Partial<MemberEvidence>): Break =>
  ({ pi2 }) =>
    void Object.assign(pi2, structuredClone(more));
const hasPart =
  (part: 'dataDir' | 'sample' | 'notRunning', more: object): Break =>
  ({ pi2 }) =>
    void Object.assign(pi2[part] ?? {}, more);
const hasFacts =
  (facts: object): Break =>
  ({ pi2 }) =>
    withFacts(pi2, facts);
const logs =
  (text: string): Break =>
  ({ evidence }) =>
    void evidence.lines.push(...[parseLine(text, { host: 'pi2', program: 'etcd' }) ?? []].flat());
const answers =
  (more: Partial<DialEvidence>, having: Partial<DialEvidence> = { port: 'client' }): Break =>
  ({ evidence }) =>
    redial(evidence, { to: 'pi2', ...having }, more);
const fails = (more: Partial<DialEvidence>, having?: Partial<DialEvidence>): Break =>
  answers({ chain: [], answered: false, etcd: {}, alert: undefined as never, ...more }, having);
const refused: Break = ({ evidence }) => failDials(evidence, 'pi2', 'ECONNREFUSED');
const isListedWith =
  (more: object): Break =>
  ({ evidence }) =>
    relist(evidence, 'pi2', more);
const isUnlisted: Break = ({ evidence }) => {
  for (const member of evidence.members)
    member.memberList = (member.memberList ?? []).filter(({ name }) => name !== 'pi2');
};
const isAlone: Break = ({ evidence, pi2 }) => {
  evidence.members = [pi2];
  evidence.dials = evidence.dials.filter(({ from, to }) => from === 'controller' && to === 'pi2');
  pi2.memberList = (pi2.memberList ?? []).filter(({ name }) => name === 'pi2');
  Object.assign(pi2.sample ?? {}, { leaderId: '2a' });
  set(pi2, 'initial-cluster', 'pi2=https://10.0.20.12:2380');
};

/** No rule knows why it has stopped. */
export const ONLY_DOWN = 'member-down, service-restarts';

const stopsWith = (settings: Record<string, string>): Break => all(stopped, sets(settings));
const advertises = (url: string): Break => stopsWith({ 'advertise-client-urls': url });
const RSA_SUITE = 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256';
const AUTO_TLS = { 'peer-auto-tls': 'true', 'peer-cert-file': '', 'peer-key-file': '' };
const changedOnDisk =
  (flag: string, value: string): Break =>
  ({ pi2 }) =>
    void Object.assign(pi2.settings.find((each) => each.flag === flag) ?? {}, {
      onDisk: { value, from: '/etc/etcd/etcd.conf:7' },
    });
const peersTimeOut = fails({ stage: 'tls', code: 'EPROTO' }, { port: 'peer' });

export const SETTINGS: Pair[] = [
  ['url-invalid', 'a URL with the scheme tcp', advertises('tcp://10.0.20.12:2379')],
  ['url-invalid', 'a URL with the port 65536', advertises('https://10.0.20.12:65536')],
  [ONLY_DOWN, 'a URL with the port 65535', advertises('https://10.0.20.12:65535')],
  ['url-invalid', 'a URL with a path', advertises('https://10.0.20.12:2379/v3')],
  ['flag-value', 'suites with TLS 1.3 only', stopsWith({ 'cipher-suites': RSA_SUITE, 'tls-min-version': 'TLS1.3' })],
  [
    'flag-value',
    'a lowest version above the highest',
    stopsWith({ 'tls-min-version': 'TLS1.3', 'tls-max-version': 'TLS1.2' }),
  ],
  ['flag-value', 'the version TLS1.1', stopsWith({ 'tls-min-version': 'TLS1.1' })],
  [
    'no-common-version',
    'suites for RSA and a refused handshake',
    all(sets({ 'cipher-suites': RSA_SUITE }), fails({ stage: 'tls', alert: 40 })),
  ],
  ['-', 'suites for RSA while TLS 1.3 works', sets({ 'cipher-suites': RSA_SUITE })],
  ['no-common-version', 'a port that refuses both versions', fails({ stage: 'tls', alert: 70 })],
  [
    'self-signed-server',
    '--peer-auto-tls beside a CA file alone',
    sets({ ...AUTO_TLS, 'peer-client-cert-auth': 'false' }),
  ],
  [
    '-',
    '--peer-auto-tls with nothing to disable',
    sets({ ...AUTO_TLS, 'peer-client-cert-auth': '', 'peer-trusted-ca-file': '' }),
  ],
  [
    'flag-value',
    'an allowed common name and an allowed host',
    stopsWith({ 'peer-cert-allowed-cn': 'pi1,pi3', 'peer-cert-allowed-hostname': 'localhost' }),
  ],
  [
    'settings-not-in-force',
    'a peer setting that changed on disk, and failing peers',
    all(changedOnDisk('peer-cert-file', ''), peersTimeOut),
  ],
  ['-', 'a client setting that changed on disk, and failing peers', all(changedOnDisk('cert-file', ''), peersTimeOut)],
  ['-', 'a setting of no port that changed on disk', all(changedOnDisk('data-dir', '/srv/etcd'), peersTimeOut)],
  [
    'service-environment',
    'a unit that was not reloaded, and a member that does not start',
    all(stopped, has({ needsReload: true })),
  ],
  [
    'service-environment',
    'a unit that was not reloaded, and failing peers',
    all(peersTimeOut, has({ needsReload: true })),
  ],
];

const CLOSED = { stage: 'tls', plain: 'closed', code: 'ECONNRESET' } as const;
const SILENT = { stage: 'tls', plain: 'silent', code: 'ETIMEDOUT' } as const;
const CUT_OFF = { stage: 'tls', plain: 'tls', code: 'ETIMEDOUT' } as const;
const CLIENT_REFUSED = fails({ stage: 'tcp', code: 'ECONNREFUSED' });
const inContainer = (...ports: number[]): Break =>
  has({
    container: {
      name: 'kv',
      network: { addresses: ['172.18.0.2'], ports: ports.map((inside) => ({ inside, outside: inside })) },
    },
  });
const advertisesListed = (url: string): Break =>
  all(sets({ 'advertise-client-urls': url }), isListedWith({ clientUrls: [url] }));

export const ANSWERS: Pair[] = [
  ['silent-port', 'a port that closes at once, without SSH', fails(CLOSED), NETWORK],
  [
    `silent-port, ${ONLY_DOWN}`,
    'a port that closes at once while etcd is stopped',
    all(stopped, hasFacts({}), fails(CLOSED)),
  ],
  ['-', 'a port of a running etcd that closes at once', fails(CLOSED)],
  ['large-packets-lost', 'one handshake that times out', fails(CUT_OFF, { certificate: 'client' })],
  ['large-packets-lost', 'two handshakes that time out', fails(CUT_OFF)],
  ['silent-port', 'a silent client port of the only member', all(isAlone, fails(SILENT))],
  ['-', 'a silent client port of one of three members', fails(SILENT)],
  [
    '-',
    'a silent client port of a member whose peers are not inspected',
    all(isAlone, sets({ 'initial-cluster': 'pi1=https://10.0.20.11:2380,pi2=https://10.0.20.12:2380' }), fails(SILENT)),
  ],
  ['client-dials-peer-port', 'an endpoint without /health', answers({ etcd: { health: { status: 404 } } }), NETWORK],
  [
    'client-dials-peer-port',
    'an endpoint that lists members as a peer port does',
    answers({ etcd: { members: [] } }),
    NETWORK,
  ],
  ['-', 'HTTP at the client port of another address', sets({ 'listen-client-http-urls': 'https://127.0.0.2:2379' })],
  ['-', 'a connection that this computer may not open', fails({ stage: 'tcp', code: 'EACCES' })],
  ['request-wrong', 'no endpoint', ({ evidence }) => void Object.assign(evidence, { members: [], dials: [] }), NETWORK],
  ['request-wrong', 'the endpoint 0.0.0.0', answers({ url: 'https://0.0.0.0:2379' }), NETWORK],
  ['server-san-missing', '0.0.0.0 in a profile', answers({ url: 'https://0.0.0.0:2379' })],
  [
    'member-down',
    'a closed client port without SSH, and no dial of the peer port',
    all(({ evidence }) => {
      evidence.dials = evidence.dials.filter(({ port }) => port === 'client');
    }, refused),
    NETWORK,
  ],
  ['-', 'closed ports of a host whose processes are not known', all(refused, ({ pi2 }) => void delete pi2.process)],
  ['port-not-published', 'a container that publishes its peer port alone', all(inContainer(2380), CLIENT_REFUSED)],
  ['-', 'a refusal at a published port', all(inContainer(2379, 2380), CLIENT_REFUSED)],
  [
    '-',
    'the only member without a published peer port',
    all(isAlone, inContainer(2379), fails({ stage: 'tcp', code: 'ECONNREFUSED' }, { port: 'peer' })),
  ],
  [
    'advertised-client-url-wrong',
    'a container that advertises loopback to other hosts',
    all(inContainer(2379, 2380), sets({ 'initial-advertise-peer-urls': 'https://127.0.0.1:2380' })),
  ],
  [
    '-',
    'the only member in a container that advertises loopback',
    all(isAlone, inContainer(2379), sets({ 'initial-advertise-peer-urls': 'https://127.0.0.1:2380' })),
  ],
  [
    'advertised-client-url-wrong',
    'an advertised name with a port on which nothing listens',
    advertisesListed('https://pi2.lan:12379'),
  ],
  [
    '-',
    'an advertised name with the port of a proxy',
    all(advertisesListed('https://pi2.lan:12379'), hasFacts({ listeners: [{ address: '0.0.0.0', port: 12379 }] })),
  ],
];

const BY_NAMES = { addresses: 'names' } as const;
const resolves =
  (from: string, name: string, addresses: string[]): Break =>
  ({ evidence }) =>
    void Object.assign(evidence.lookups.find((each) => each.from === from && each.name === name) ?? {}, { addresses });
/** pi2 connects to pi1 from this address, with a certificate for these names. */
const connectsFrom =
  (address: string, dns: string[], ips: string[] = []): Break =>
  async ({ evidence, pi2, issue }) => {
    withFacts(pi2, { sources: { '10.0.20.11': address } });
    replaceCertificate(evidence, pi2, 'peer', await issue({ name: 'pi2', dns, ips }));
  };
const reverses =
  (names: string[]): Break =>
  ({ pi1 }) =>
    withFacts(pi1, { reverse: { '10.0.99.2': names }, resolves: { 'vpn.pi2.lan': ['10.0.99.2'] } });
const WILDCARD = connectsFrom('10.0.99.2', ['*.pi2.lan'], ['10.0.20.12']);

export const NAMES: Pair[] = [
  [
    'name-leads-elsewhere',
    'a name of an unused address, and no answer',
    all(resolves('pi1', 'pi2.lan', ['10.0.20.99']), fails({ stage: 'tcp', code: 'ETIMEDOUT' }, { from: 'pi1' })),
    BY_NAMES,
  ],
  ['-', 'a name of a router that forwards', resolves('pi1', 'pi2.lan', ['10.0.20.99']), BY_NAMES],
  ['name-unknown', 'a peer’s name without an address', resolves('pi1', 'pi2.lan', []), BY_NAMES],
  ['-', 'a name without an address that no member dials', resolves('pi1', 'pi2.lan', [])],
  [
    'peer-source-not-in-san',
    'another source than the only address of the certificate',
    connectsFrom('10.0.99.2', [], ['10.0.20.12']),
  ],
  [
    'peer-source-not-in-san',
    'another source than the names of the certificate resolve to',
    connectsFrom('10.0.99.2', ['pi2.lan', 'localhost']),
    BY_NAMES,
  ],
  ['-', 'the source that a name of the certificate resolves to', connectsFrom('10.0.20.12', ['pi2.lan']), BY_NAMES],
  ['-', 'another source, and a name that was not looked up', connectsFrom('10.0.99.2', ['vpn.lan'], ['10.0.20.12'])],
  ['peer-source-not-in-san', 'a wildcard, and a source without a name', all(WILDCARD, reverses([]))],
  ['-', 'a wildcard that covers the name of the source', all(WILDCARD, reverses(['vpn.pi2.lan']))],
  ['-', 'a wildcard, and a source that was not looked up', WILDCARD],
];

const mount = (path: string, readOnly: boolean) => ({
  path,
  source: `/dev/${path.length}`,
  readOnly,
  availableBytes: 1e10,
});
const noEtcd = hasFacts({ etcd: undefined });
const IN_USE = logs('listen tcp 10.0.20.12:2380: bind: address already in use');
const sharesHost: Break = ({ pi1, pi2 }) => void Object.assign(pi2, { host: pi1.host });
const ALIEN = hasPart('dataDir', { alien: { path: '/var/lib/etcd/member/snap/db', owner: 'root' } });
const OTHER = { manager: 'by hand', pid: 9, name: 'test', dataDir: '', peerUrls: '' };
const otherEtcdAt = (clientUrls: string): Break =>
  all(has({ others: [{ ...OTHER, clientUrls }] }), ({ pi2 }) => void delete pi2.process);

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
const stopsBy = (...lines: string[]): Break => all(stopped, inUnit(...lines));
const AT_HOME = hasPart('dataDir', { path: '/home/pi/etcd' });

export const UNITS: Pair[] = [
  ['apparmor-denied', 'data in a home folder with ProtectHome=yes', all(AT_HOME, stopsBy('ProtectHome=yes'))],
  [
    'service-environment, apparmor-denied',
    'the same with tmpfs, in a unit that was not reloaded',
    all(AT_HOME, stopsBy('ProtectHome=tmpfs'), has({ needsReload: true })),
  ],
  ['apparmor-denied', 'the same with read-only', all(AT_HOME, stopsBy('ProtectHome=read-only'))],
  [ONLY_DOWN, 'the same with ProtectHome=no', all(AT_HOME, stopsBy('ProtectHome=no'))],
  [ONLY_DOWN, 'data elsewhere with ProtectHome=yes', stopsBy('ProtectHome=yes')],
  [
    'apparmor-denied',
    'data below /usr with ProtectSystem=true',
    all(hasPart('dataDir', { path: '/usr/etcd' }), stopsBy('ProtectSystem=true')),
  ],
  [
    ONLY_DOWN,
    'data below /usr with ProtectSystem=no',
    all(hasPart('dataDir', { path: '/usr/etcd' }), stopsBy('ProtectSystem=no')),
  ],
  [
    ONLY_DOWN,
    'data below /dev with ProtectSystem=strict',
    all(hasPart('dataDir', { path: '/dev/shm/etcd' }), stopsBy('ProtectSystem=strict')),
  ],
  [
    'apparmor-denied',
    'one path that is both writable and read-only',
    stopsBy('ReadWritePaths=/var/lib/etcd', 'ReadOnlyPaths=/var/lib/etcd/'),
  ],
  ['apparmor-denied', 'all addresses denied', stopsBy('IPAddressDeny=any')],
  [
    ONLY_DOWN,
    'all addresses denied but those of the cluster',
    stopsBy('IPAddressDeny=any', 'IPAddressAllow=10.0.20.0/24'),
  ],
  [ONLY_DOWN, 'one network denied', stopsBy('IPAddressDeny=10.0.99.0/24')],
  [
    'apparmor-denied',
    'two limits of memory',
    all(stopsBy('LimitAS=64M', 'LimitDATA=32M', 'LimitSTACK=infinity'), logs('fatal error: runtime: out of memory')),
  ],
  [
    'member-down, service-environment',
    'two commands before etcd, of which one has failed',
    all(
      stopsBy('ExecStartPre=/bin/a', 'ExecStartPre=-/bin/b', 'ExecStartPre=/bin/c'),
      hasPart('notRunning', { exitCode: undefined }),
    ),
  ],
];

export const HOSTS: Pair[] = [
  [
    'wrong-binary',
    'status 203 without an etcd on the host',
    all(stopped, noEtcd, hasPart('notRunning', { exitCode: 203 })),
  ],
  [ONLY_DOWN, 'another status without an etcd on the host', all(stopped, noEtcd)],
  [
    'port-in-use',
    'a port that is still in use, by an unknown program',
    all(stopped, IN_USE, hasFacts({ listeners: [{ address: '0.0.0.0', port: 2380 }] })),
  ],
  [
    ONLY_DOWN,
    'a port that was in use, and is now only at another address',
    all(
      stopped,
      IN_USE,
      hasFacts({
        listeners: [
          { address: '10.0.99.2', port: 2380 },
          { address: '0.0.0.0', port: 22 },
        ],
      }),
    ),
  ],
  [
    'disk-error',
    'a read-only mount below a writable one',
    hasFacts({ mounts: [mount('/', false), mount('/var/lib', true), mount('/var', false)] }),
  ],
  [
    '-',
    'a writable mount below a read-only one',
    hasFacts({ mounts: [mount('/', true), mount('/var/lib/etcd', false), mount('/var/lib/etcd2', true)] }),
  ],
  [
    'data-dir-not-writable',
    'a closed data directory of an unknown user',
    all(stopped, hasPart('dataDir', { denied: '/var/lib (mode 0700, owner root)' })),
  ],
  ['data-dir-not-writable', 'a database of root', all(stopped, ALIEN)],
  [
    'data-dir-not-writable',
    'a database of root that etcd fails to open',
    all(stopped, ALIEN, logs('open /var/lib/etcd/member/snap/db: permission denied')),
  ],
  ['-', 'a database of root under a running etcd', ALIEN],
  ['data-dir-locked', 'two members of one host with one data directory', all(stopped, sharesHost)],
  [
    ONLY_DOWN,
    'two members of one host with their own data directories',
    all(stopped, sharesHost, hasPart('dataDir', { path: '/var/lib/etcd2' })),
  ],
  ['data-deleted', 'a running etcd whose log is gone', hasPart('dataDir', { hasWal: false })],
  ['port-in-use', 'another etcd on loopback behind the client port', otherEtcdAt('https://127.0.0.1:2379')],
  ['-', 'another etcd at another address', otherEtcdAt('https://10.0.99.2:2379')],
  [
    'quota-exceeded',
    'an alarm that all report and one has raised',
    all(
      ({ evidence }) => {
        for (const { sample } of evidence.members) sample?.alarms.push('NOSPACE');
      },
      has({ raised: ['NOSPACE'] }),
      sets({ 'quota-backend-bytes': '16384' }),
    ),
  ],
];

const isEmpty = all(stopped, hasPart('dataDir', { hasWal: false }));
const forgetsOthers: Break = ({ pi2 }) => {
  pi2.memberList = (pi2.memberList ?? []).filter(({ name }) => name === 'pi2');
};

export const MEMBERSHIP: Pair[] = [
  [ONLY_DOWN, 'a new member that is listed and has never started', all(isEmpty, isListedWith({ clientUrls: [] }))],
  [ONLY_DOWN, 'a new member of a new cluster that is not listed', all(isEmpty, isUnlisted)],
  [
    'member-down, no-existing-cluster',
    'a member that joins while the others are stopped',
    all(isEmpty, sets({ 'initial-cluster-state': 'existing' }), ({ evidence, pi1, pi3 }) => {
      for (const member of [pi1, pi3]) down(evidence, member);
    }),
  ],
  ['cluster-split', 'a healthy member that lists only itself', forgetsOthers],
  [
    'cluster-id-mismatch',
    'the same with another cluster ID',
    all(forgetsOthers, hasPart('sample', { clusterId: '48879' })),
  ],
  ['learner', 'a learner as the only endpoint', all(isAlone, hasPart('sample', { isLearner: true })), NETWORK],
  ['learner', 'a learner that refuses requests', hasPart('sample', { isLearner: true, healthy: false }), NETWORK],
];
