/** Healthy clusters that resemble faulty ones: a limit that is just met, an exception, a file with additional content. */
import type { FileEvidence } from '../../../src/doctor/evidence.ts';
import { OID } from '../../../src/pki/oids.ts';
import {
  type Break,
  damagePublicHalf,
  getSettingValue,
  put,
  relist,
  replaceCertificate,
  set,
  withFacts,
} from './break.ts';
import { type ClusterCase, NAMES, onSsd, SANS } from './changes.ts';
import { DAY, equip, HOUR, NOW } from './healthy.ts';

const proxied =
  (NO_PROXY: string, proxy: Record<string, string> = { HTTPS_PROXY: 'http://proxy.lan:3128' }): Break =>
  ({ evidence }) =>
    void Object.assign(evidence.client ?? {}, { environment: { ...proxy, NO_PROXY } });
const textOf = (file: FileEvidence | undefined): string => file?.text ?? '';
const crl = (more: object) => ({
  path: '/etc/etcd/crl.pem',
  exists: true,
  form: 'pem' as const,
  certificates: [],
  crl: { version: 2, issuer: 'CN=etcd-ca', thisUpdate: NOW - DAY, nextUpdate: NOW + DAY, serials: ['ff'], ...more },
});

export const NO_FINDING: ClusterCase[] = [
  ['no finding', 'the data disk is mounted', onSsd({ mounted: ['/', '/mnt/ssd'], inFstab: ['/mnt/ssd'] })],
  [
    'no finding',
    'a member runs with its data under an unused mount point',
    onSsd({ mounted: ['/'], inFstab: ['/mnt/ssd'] }),
  ],
  ['no finding', 'a proxy, but not for the members’ network', proxied('localhost, 10.0.20.0/24')],
  ['no finding', 'a proxy, but not for the members’ IPv6 network', proxied('FD00:77::/64'), { addresses: 'ipv6' }],
  ['no finding', 'a proxy, but not for each address', proxied('10.0.20.11,10.0.20.12:2379,10.0.20.13')],
  ['no finding', 'a proxy, but not for the members’ domain', proxied('.lan'), NAMES],
  ['no finding', 'a proxy, but not for a domain without its dot', proxied('LAN'), NAMES],
  ['no finding', 'a proxy, but not for the members’ names', proxied('pi1.lan,pi2.lan:2379,pi3.lan'), NAMES],
  ['no finding', 'a proxy for no host', proxied('*')],
  ['no finding', 'an empty variable for a proxy', proxied('', { https_proxy: '' })],
  ['no finding', 'a proxy for http only', proxied('', { http_proxy: 'http://proxy.lan:3128' })],
  [
    'no finding',
    'a client certificate in its last minute',
    async ({ evidence, issue }) =>
      equip(evidence, { leaf: await issue({ name: 'root', usages: [OID.clientAuth], notAfter: NOW + 60_000 }) }),
  ],
  [
    'no finding',
    'a certificate with its text above it',
    ({ pi2 }) => put(pi2, 'server-cert', `Certificate:\n    Data:\n${textOf(pi2.files['server-cert'])}`),
  ],
  [
    'no finding',
    'a certificate and its key in one file',
    async ({ evidence, pi2, issue }) => {
      const issued = await issue({ name: 'pi2', ...SANS });
      const both = issued.chainPem + issued.keyPem;
      replaceCertificate(evidence, pi2, 'server', { ...issued, chainPem: both, keyPem: both });
    },
  ],
  [
    'no finding',
    'a key that OpenSSL refuses and Go reads, as its port shows',
    async ({ evidence, pi2, issue }) => {
      const issued = await issue({ name: 'pi2', ...SANS });
      replaceCertificate(evidence, pi2, 'peer', { ...issued, keyPem: damagePublicHalf(issued.keyPem) });
    },
  ],
  [
    'no finding',
    'a second CA in the CA file',
    ({ pi2, peerSigner }) => {
      put(pi2, 'client-ca', textOf(pi2.files['client-ca']) + peerSigner.pem);
    },
    { separateCas: true },
  ],
  [
    'no finding',
    'a revocation list without the client',
    ({ pi2 }) => void Object.assign(pi2.files, { 'client-crl': crl({}) }),
  ],
  [
    'no finding',
    'a revocation list in the form that etcd 3.6 reads',
    ({ evidence, pi2 }) => {
      for (const { process, sample } of evidence.members) {
        Object.assign(process ?? {}, { version: '3.6.5' });
        Object.assign(sample ?? {}, { version: '3.6.5' });
      }
      pi2.files['client-crl'] = { ...crl({}), form: 'der' };
    },
  ],
  [
    'no finding',
    'a certificate that was renewed while etcd runs',
    async ({ evidence, pi2, issue }) => {
      replaceCertificate(evidence, pi2, 'server', await issue({ name: 'pi2', ...SANS }));
      for (const role of ['server-cert', 'server-key'] as const)
        Object.assign(pi2.files[role] ?? {}, { modifiedAt: NOW - HOUR });
    },
  ],
  [
    'no finding',
    'a CA file that was written again with the same CA',
    ({ pi2 }) => void Object.assign(pi2.files['client-ca'] ?? {}, { modifiedAt: NOW - HOUR }),
  ],
  [
    'no finding',
    'a key that only our SSH user cannot read',
    ({ pi2 }) => {
      pi2.files['server-key'] = {
        path: '/etc/etcd/tls/server-key.pem',
        exists: true,
        certificates: [],
        unreadable: 'permission denied',
      };
    },
  ],
  ['no finding', 'an election timeout of exactly five heartbeats', ({ pi2 }) => set(pi2, 'election-timeout', '500')],
  [
    'no finding',
    'the longest election timeout',
    ({ evidence }) => {
      for (const member of evidence.members) set(member, 'election-timeout', '50000');
    },
  ],
  [
    'no finding',
    'an election timeout just above the others’ heartbeat',
    ({ pi2 }) => {
      set(pi2, 'heartbeat-interval', '20');
      set(pi2, 'election-timeout', '101');
    },
  ],
  [
    'no finding',
    'values that Go reads, too',
    ({ pi2 }) => {
      set(pi2, 'client-cert-auth', 'T');
      set(pi2, 'log-level', 'WARN');
      set(pi2, 'quota-backend-bytes', '8589934592');
      set(pi2, 'auto-compaction-mode', 'revision');
      set(pi2, 'logger', 'zap');
    },
  ],
  ['no finding', 'an allowed name that the client has', ({ pi2 }) => set(pi2, 'client-cert-allowed-cn', 'root')],
  [
    'no finding',
    'an allowed name beside an empty one',
    ({ pi2 }) => {
      set(pi2, 'client-cert-allowed-cn', 'root');
      pi2.settings.push({ flag: 'client-cert-allowed-hostname', value: '', from: 'etcd’s default', kind: 'default' });
    },
  ],
  [
    'no finding',
    'a configuration file that repeats a flag',
    ({ pi2 }) => {
      set(pi2, 'config-file', '/etc/etcd/etcd.yml');
      const value = getSettingValue(pi2, 'listen-client-urls');
      const hidden = [{ value, from: 'command line', kind: 'flag' as const }];
      set(pi2, 'listen-client-urls', value, { kind: 'config-file', from: '/etc/etcd/etcd.yml:4', hidden });
    },
  ],
  [
    'no finding',
    'a configuration file that hides a flag without weight',
    ({ pi2 }) => {
      set(pi2, 'config-file', '/etc/etcd/etcd.yml');
      const hidden = [{ value: 'debug', from: 'command line', kind: 'flag' as const }];
      pi2.settings.push({ flag: 'log-level', value: 'info', from: 'etcd’s default', kind: 'default', hidden });
    },
  ],
  [
    'no finding',
    'a changed file of a member that works',
    ({ pi2 }) => {
      pi2.configFile = { path: '/etc/etcd/etcd.yml', from: 'command line', modifiedAt: NOW - HOUR };
      pi2.needsReload = true;
    },
  ],
  [
    'no finding',
    'a flag that a running etcd cannot have',
    ({ pi2 }) => {
      pi2.unknownSettings = [{ name: '--enable-v2', from: 'command line' }];
    },
  ],
  [
    'no finding',
    'a port without TLS on the loopback address',
    ({ pi2 }) => set(pi2, 'listen-client-urls', 'https://10.0.20.12:2379,http://127.0.0.1:2379'),
  ],
  ['no finding', 'metrics without TLS', ({ pi2 }) => set(pi2, 'listen-metrics-urls', 'http://10.0.20.12:2381')],
  [
    'no finding',
    'a clock that is off by half a second',
    ({ pi2 }) => {
      pi2.clock = { skewMs: 500, errorMs: 30, synchronised: false };
    },
  ],
  [
    'no finding',
    'members one minor version apart',
    ({ pi3 }) => {
      if (pi3.process) pi3.process.version = '3.4.37';
      if (pi3.sample) pi3.sample.version = '3.4.37';
    },
  ],
  [
    'no finding',
    'a learner beside voting members',
    ({ evidence, pi3 }) => {
      if (pi3.sample) pi3.sample.isLearner = true;
      relist(evidence, 'pi3', { isLearner: true });
    },
  ],
  [
    'no finding',
    'a name that its own host resolves to a loopback address',
    ({ evidence }) => {
      for (const lookup of evidence.lookups) if (lookup.name === `${lookup.from}.lan`) lookup.addresses = ['127.0.1.1'];
    },
    NAMES,
  ],
  [
    'no finding',
    'a name that is unknown, and that no member dials',
    ({ evidence }) => {
      for (const lookup of evidence.lookups) Object.assign(lookup, { addresses: [], failed: 'NXDOMAIN' });
    },
  ],
  [
    'no finding',
    'an etcd of another cluster on another port',
    ({ pi2 }) => {
      const other = { clientUrls: 'http://127.0.0.1:12379', peerUrls: 'http://127.0.0.1:12380' };
      pi2.others = [
        { manager: 'systemd: etcd-other.service', pid: 411, name: 'other', dataDir: '/srv/etcd', ...other },
      ];
      const process = { user: 'etcd', argv: [], environment: {} };
      withFacts(pi2, {
        etcdProcesses: [
          { ...process, pid: 7, dataDir: '/var/lib/etcd' },
          { ...process, pid: 411, dataDir: '/srv/etcd' },
        ],
      });
    },
  ],
  [
    'no finding',
    'just enough space for a segment, and ten files',
    ({ pi2 }) => void Object.assign(pi2.dataDir ?? {}, { freeBytes: 64_000_000, freeFiles: 10 }),
  ],
  [
    'no finding',
    'another file system that is read-only',
    ({ pi2 }) => {
      const disk = { fsType: 'ext4', sizeBytes: 9e10, source: '/dev/sda1' };
      withFacts(pi2, {
        mounts: [
          { ...disk, path: '/', availableBytes: 9e9, readOnly: false },
          { ...disk, path: '/var/lib/etc', availableBytes: 0, readOnly: true },
        ],
      });
    },
  ],
  [
    'no finding',
    'fewer open files than etcd warns about',
    ({ pi2 }) => void Object.assign(pi2.process ?? {}, { openFiles: { used: 819, limit: 1024 } }),
  ],
  [
    'no finding',
    'data that the service user’s group may write',
    ({ pi2 }) => void Object.assign(pi2.dataDir ?? {}, { owner: 'root', mode: 0o770 }),
  ],
];
