/** What resembles a fault and is none: a limit that is just kept, an exception, a file with a second kind of content. */
import { describe, expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import type { Evidence, FileEvidence } from '../../../src/doctor/evidence.ts';
import { OID } from '../../../src/pki/oids.ts';
import {
  type Break,
  broken,
  damagePublicHalf,
  getSettingValue,
  put,
  redial,
  relist,
  replaceCertificate,
  set,
  withFacts,
} from './break.ts';
import { DAY, equip, HOUR, NOW, type Shape } from './cluster.ts';

type Row = [title: string, change: Break, shape?: Omit<Shape, 'name'>];

const findingsOf = (evidence: Evidence): string[][] =>
  diagnose(evidence, CATALOGUE).findings.map(({ id, evidence: why }) => [id, ...why]);

const proxied =
  (NO_PROXY: string, proxy: Record<string, string> = { HTTPS_PROXY: 'http://proxy.lan:3128' }): Break =>
  ({ evidence }) =>
    void Object.assign(evidence.client ?? {}, { environment: { ...proxy, NO_PROXY } });
const NAMES = { addresses: 'names' } as const;

const textOf = (file: FileEvidence | undefined): string => file?.text ?? '';
const SANS = { name: 'pi2', dns: ['pi2.lan', 'localhost'], ips: ['10.0.20.12', '127.0.0.1'] };
const crl = (more: object) => ({
  path: '/etc/etcd/crl.pem',
  exists: true,
  form: 'pem' as const,
  certificates: [],
  crl: { version: 2, issuer: 'CN=etcd-ca', thisUpdate: NOW - DAY, nextUpdate: NOW + DAY, serials: ['ff'], ...more },
});

const CLIENT: Row[] = [
  ['a proxy, but not for the members’ network', proxied('localhost, 10.0.20.0/24')],
  ['a proxy, but not for the members’ IPv6 network', proxied('FD00:77::/64'), { addresses: 'ipv6' }],
  ['a proxy, but not for each address', proxied('10.0.20.11,10.0.20.12:2379,10.0.20.13')],
  ['a proxy, but not for the members’ domain', proxied('.lan'), NAMES],
  ['a proxy, but not for a domain without its dot', proxied('LAN'), NAMES],
  ['a proxy, but not for the members’ names', proxied('pi1.lan,pi2.lan:2379,pi3.lan'), NAMES],
  ['a proxy for no host', proxied('*')],
  ['an empty variable for a proxy', proxied('', { https_proxy: '' })],
  ['a proxy for http only', proxied('', { http_proxy: 'http://proxy.lan:3128' })],
  [
    'a client certificate in its last minute',
    async ({ evidence, issue }) =>
      equip(evidence, { leaf: await issue({ name: 'root', usages: [OID.clientAuth], notAfter: NOW + 60_000 }) }),
  ],
];

const FILES: Row[] = [
  [
    'a certificate with its text above it',
    ({ pi2 }) => put(pi2, 'server-cert', `Certificate:\n    Data:\n${textOf(pi2.files['server-cert'])}`),
  ],
  [
    'a certificate and its key in one file',
    async ({ evidence, pi2, issue }) => {
      const issued = await issue(SANS);
      const both = issued.chainPem + issued.keyPem;
      replaceCertificate(evidence, pi2, 'server', { ...issued, chainPem: both, keyPem: both });
    },
  ],
  [
    'a key that OpenSSL refuses and Go reads, as its port shows',
    async ({ evidence, pi2, issue }) => {
      const issued = await issue(SANS);
      replaceCertificate(evidence, pi2, 'peer', { ...issued, keyPem: damagePublicHalf(issued.keyPem) });
    },
  ],
  [
    'a second CA in the CA file',
    ({ pi2, peerSigner }) => {
      put(pi2, 'client-ca', textOf(pi2.files['client-ca']) + peerSigner.pem);
    },
    { separateCas: true },
  ],
  ['a revocation list without the client', ({ pi2 }) => void Object.assign(pi2.files, { 'client-crl': crl({}) })],
  [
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
    'a certificate that was renewed while etcd runs',
    async ({ evidence, pi2, issue }) => {
      replaceCertificate(evidence, pi2, 'server', await issue(SANS));
      for (const role of ['server-cert', 'server-key'] as const)
        Object.assign(pi2.files[role] ?? {}, { modifiedAt: NOW - HOUR });
    },
  ],
  [
    'a CA file that was written again with the same CA',
    ({ pi2 }) => void Object.assign(pi2.files['client-ca'] ?? {}, { modifiedAt: NOW - HOUR }),
  ],
  [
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
];

const SETTINGS: Row[] = [
  ['an election timeout of exactly five heartbeats', ({ pi2 }) => set(pi2, 'election-timeout', '500')],
  [
    'the longest election timeout',
    ({ evidence }) => {
      for (const member of evidence.members) set(member, 'election-timeout', '50000');
    },
  ],
  [
    'an election timeout just above the others’ heartbeat',
    ({ pi2 }) => {
      set(pi2, 'heartbeat-interval', '20');
      set(pi2, 'election-timeout', '101');
    },
  ],
  [
    'values that Go reads, too',
    ({ pi2 }) => {
      set(pi2, 'client-cert-auth', 'T');
      set(pi2, 'log-level', 'WARN');
      set(pi2, 'quota-backend-bytes', '8589934592');
      set(pi2, 'auto-compaction-mode', 'revision');
      set(pi2, 'logger', 'zap');
    },
  ],
  ['an allowed name that the client has', ({ pi2 }) => set(pi2, 'client-cert-allowed-cn', 'root')],
  [
    'an allowed name beside an empty one',
    ({ pi2 }) => {
      set(pi2, 'client-cert-allowed-cn', 'root');
      pi2.settings.push({ flag: 'client-cert-allowed-hostname', value: '', from: 'etcd’s default', kind: 'default' });
    },
  ],
  [
    'a configuration file that repeats a flag',
    ({ pi2 }) => {
      set(pi2, 'config-file', '/etc/etcd/etcd.yml');
      const value = getSettingValue(pi2, 'listen-client-urls');
      const hidden = [{ value, from: 'command line', kind: 'flag' as const }];
      set(pi2, 'listen-client-urls', value, { kind: 'config-file', from: '/etc/etcd/etcd.yml:4', hidden });
    },
  ],
  [
    'a configuration file that hides a flag without weight',
    ({ pi2 }) => {
      set(pi2, 'config-file', '/etc/etcd/etcd.yml');
      const hidden = [{ value: 'debug', from: 'command line', kind: 'flag' as const }];
      pi2.settings.push({ flag: 'log-level', value: 'info', from: 'etcd’s default', kind: 'default', hidden });
    },
  ],
  [
    'a changed file of a member that works',
    ({ pi2 }) => {
      pi2.configFile = { path: '/etc/etcd/etcd.yml', from: 'command line', modifiedAt: NOW - HOUR };
      pi2.needsReload = true;
    },
  ],
  [
    'a flag that a running etcd cannot have',
    ({ pi2 }) => {
      pi2.unknownSettings = [{ name: '--enable-v2', from: 'command line' }];
    },
  ],
  [
    'a port without TLS on the loopback address',
    ({ pi2 }) => set(pi2, 'listen-client-urls', 'https://10.0.20.12:2379,http://127.0.0.1:2379'),
  ],
  ['metrics without TLS', ({ pi2 }) => set(pi2, 'listen-metrics-urls', 'http://10.0.20.12:2381')],
];

const CLUSTER: Row[] = [
  [
    'a clock that is off by half a second',
    ({ pi2 }) => {
      pi2.clock = { skewMs: 500, errorMs: 30, synchronised: false };
    },
  ],
  [
    'members one minor version apart',
    ({ pi3 }) => {
      if (pi3.process) pi3.process.version = '3.4.37';
      if (pi3.sample) pi3.sample.version = '3.4.37';
    },
  ],
  [
    'a learner beside voting members',
    ({ evidence, pi3 }) => {
      if (pi3.sample) pi3.sample.isLearner = true;
      relist(evidence, 'pi3', { isLearner: true });
    },
  ],
  [
    'a name that its own host resolves to a loopback address',
    ({ evidence }) => {
      for (const lookup of evidence.lookups) if (lookup.name === `${lookup.from}.lan`) lookup.addresses = ['127.0.1.1'];
    },
    NAMES,
  ],
  [
    'a name that is unknown, and that no member dials',
    ({ evidence }) => {
      for (const lookup of evidence.lookups) Object.assign(lookup, { addresses: [], failed: 'NXDOMAIN' });
    },
  ],
  [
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
    'just enough space for a segment, and ten files',
    ({ pi2 }) => void Object.assign(pi2.dataDir ?? {}, { freeBytes: 64_000_000, freeFiles: 10 }),
  ],
  [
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
    'fewer open files than etcd warns about',
    ({ pi2 }) => void Object.assign(pi2.process ?? {}, { openFiles: { used: 819, limit: 1024 } }),
  ],
  [
    'data that the service user’s group may write',
    ({ pi2 }) => void Object.assign(pi2.dataDir ?? {}, { owner: 'root', mode: 0o770 }),
  ],
];

describe('the doctor says nothing about', () => {
  it.each([...CLIENT, ...FILES, ...SETTINGS, ...CLUSTER])('%s', async (_title, change, shape) => {
    expect(findingsOf(await broken(change, { name: 'self-made', ...shape }))).toEqual([]);
  });
});

it('a refused client is explained although the CA file also holds a revocation list', async () => {
  const evidence = await broken(async ({ evidence: all, pi2, issue }) => {
    const list = '-----BEGIN X509 CRL-----\nMAA=\n-----END X509 CRL-----\n';
    put(pi2, 'client-ca', list + textOf(pi2.files['client-ca']));
    equip(all, { leaf: await issue({ name: 'root', usages: [OID.serverAuth] }) });
    redial(all, { certificate: 'client' }, { stage: 'after-handshake', alert: 42, answered: false });
  });
  const { findings } = diagnose(evidence, CATALOGUE);
  expect(findings.find(({ id }) => id === 'client-without-client-auth')?.evidence.join('\n')).toMatch(/on pi2|of pi2/);
});

it('a refused port is not said to be elsewhere if etcd listens at one of the name’s addresses', async () => {
  const evidence = await broken(
    ({ evidence: all }) => {
      for (const lookup of all.lookups) if (lookup.name === 'pi2.lan') lookup.addresses.push('10.0.99.12');
      redial(all, { from: 'pi1', to: 'pi2' }, { stage: 'tcp', code: 'ECONNREFUSED', chain: [], chainPem: undefined });
    },
    { name: 'names', addresses: 'names' },
  );
  expect(findingsOf(evidence).flat().join('\n')).not.toContain('listens only at');
});

it('members that list each other are not called clusters of their own, whatever their IDs', async () => {
  const evidence = await broken(({ pi3 }) => void Object.assign(pi3.sample ?? {}, { clusterId: '48879' }));
  const [[id, ...why] = []] = findingsOf(evidence);
  expect(id).toBe('cluster-id-mismatch');
  expect(why.join('\n')).not.toContain('healthy by itself');
});
