import type { DialEvidence } from '../../../src/doctor/evidence.ts';
import { down, factsOf, failDials, getSettingValue, redial, relist, set } from './break.ts';
import { MEMBERS } from './cluster.ts';
import { DOWN, fault, settingFault, stops } from './faults.ts';

const CLIENT = { hosts: [''] };
export const PI3 = { hosts: ['pi3'] };
export const ALL = { hosts: [...MEMBERS] };
const NETWORK = { shape: { network: true } };
const NAMES = { shape: { addresses: 'names' as const } };

/** Nothing was sent by the server. */
const NOTHING = { chain: [], chainPem: undefined, answered: false, asksCertificate: undefined, etcd: undefined };
export const PLAIN = { ...NOTHING, stage: 'plain', plain: 'http', code: 'NOT_TLS' };
const TO_PI2: Partial<DialEvidence> = { to: 'pi2', port: 'client' };
const toHttp = (text: string): string => text.replaceAll('https:', 'http:');

// Protocol
stops('key-pair-incomplete', 'https and no certificate', {}, ({ pi2 }) => {
  for (const flag of ['cert-file', 'key-file']) set(pi2, flag, '');
  for (const role of ['server-cert', 'server-key'] as const) delete pi2.files[role];
});
stops('key-pair-incomplete', 'a certificate without its key', { says: /--peer-key-file is not set/ }, ({ pi2 }) => {
  set(pi2, 'peer-key-file', '');
  delete pi2.files['peer-key'];
});
fault(
  'tls-off-despite-files',
  'the listen URL says http',
  { under: ['tls-to-http-port', 'advertised-client-url-wrong'] },
  ({ evidence, pi2 }) => {
    set(pi2, 'listen-client-urls', 'http://10.0.20.12:2379,https://127.0.0.1:2379');
    redial(evidence, TO_PI2, PLAIN);
  },
);
fault('peer-http-https-mix', 'the member list still says http', { says: /the member list has http:/ }, ({ evidence }) =>
  relist(evidence, 'pi2', { peerUrls: ['http://10.0.20.12:2380'] }),
);
fault(
  'peers-without-tls',
  'list and listeners agree on http',
  {
    ...ALL,
    says: /list has http:\/\/10\.0\.20\.12:2380 for pi2, but the profile requires https/,
    under: ['tls-to-http-port', 'tls-off-despite-files'],
  },
  ({ evidence }) => {
    for (const member of evidence.members) {
      set(member, 'listen-peer-urls', toHttp(getSettingValue(member, 'listen-peer-urls')));
      relist(evidence, member.name, { peerUrls: [toHttp(member.peerUrl ?? '')] });
    }
    redial(evidence, { port: 'peer' }, PLAIN);
  },
);
for (const shape of [{}, { network: true }])
  fault('http-to-tls-port', `an endpoint with http ${JSON.stringify(shape)}`, { ...CLIENT, shape }, ({ evidence }) => {
    if (shape.network) evidence.client = { environment: {} };
    evidence.dials = evidence.dials.filter(({ port, certificate }) => port === 'peer' || certificate === 'none');
    for (const member of evidence.members) {
      member.clientUrl = toHttp(member.clientUrl ?? '');
      const more = { ...NOTHING, alert: undefined, url: member.clientUrl, stage: 'plain', plain: 'tls' };
      redial(evidence, { to: member.name, port: 'client' }, more);
    }
  });
fault('tls-to-http-port', 'a server without TLS, without SSH', { ...NETWORK, ...ALL }, ({ evidence }) =>
  redial(evidence, { port: 'client' }, PLAIN),
);
fault('client-dials-peer-port', 'the endpoint has the peers’ port', CLIENT, ({ evidence }) =>
  redial(
    evidence,
    { to: 'pi1', port: 'client' },
    { url: 'https://10.0.20.11:2380', stage: 'http', httpStatus: 404, etcd: undefined },
  ),
);
fault(
  'peer-dials-client-port',
  'a peer URL with the clients’ port',
  { under: ['peer-url-not-registered'] },
  ({ evidence }) => relist(evidence, 'pi2', { peerUrls: ['https://10.0.20.12:2379'] }),
);
fault(
  'no-common-version',
  'one member requires 1.3, another supports only 1.2',
  { hosts: ['pi1', 'pi2'] },
  ({ pi1, pi2 }) => {
    set(pi1, 'tls-min-version', 'TLS1.3');
    set(pi2, 'tls-max-version', 'TLS1.2');
  },
);
fault('no-common-version', 'suites for RSA, a key on P-256', {}, ({ pi2 }) => {
  set(pi2, 'cipher-suites', 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256');
  set(pi2, 'tls-max-version', 'TLS1.2');
});

// Settings
settingFault('flag-value', { 'cipher-suites': 'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256' });
settingFault('flag-value', { 'advertise-client-urls': '' });
settingFault('flag-value', { 'initial-cluster-state': 'exist' });
settingFault('flag-value', { logger: 'default' });
settingFault('flag-value', { 'auto-compaction-mode': 'hourly' });
// What a `try` cluster knows of a member that ended.
fault('flag-value', 'an unknown logger, and no exit code', { under: DOWN }, ({ evidence, pi2 }) => {
  down(evidence, pi2);
  set(pi2, 'logger', 'json');
});
settingFault('url-invalid', { 'listen-peer-urls': 'https://pi2.lan:2380' });
settingFault('url-invalid', { 'listen-peer-urls': 'https://fd00:77::2:2380' }, { shape: { addresses: 'ipv6' } });
settingFault('url-invalid', { 'initial-advertise-peer-urls': 'https://10.0.20.12' }, { says: /has no port/ });
settingFault('address-not-local', { 'listen-peer-urls': 'https://10.0.20.77:2380' });
stops('flag-value', 'shorter than five heartbeats', {}, ({ pi2 }) =>
  set(pi2, 'election-timeout', '300', { kind: 'flag' }),
);
fault(
  'flag-value',
  'shorter than the heartbeat interval of the others',
  { ...PI3, says: /pi3 starts an election between two heartbeats/ },
  ({ pi3 }) => {
    set(pi3, 'heartbeat-interval', '10');
    set(pi3, 'election-timeout', '60');
  },
);
stops('setting-given-twice', 'a flag and a variable', { says: /ETCD_NAME=pi2/ }, ({ pi2 }) =>
  set(pi2, 'name', 'pi2', {
    kind: 'flag',
    hidden: [{ value: 'pi2', from: '/etc/default/etcd:1', kind: 'environment' }],
  }),
);
fault('unknown-variable', 'a misspelt variable', {}, ({ pi2 }) => {
  pi2.unknownSettings = [{ name: 'ETCD_CLIENT_CERT_AUHT', from: '/etc/etcd/etcd.conf:9' }];
});
stops('unknown-flag', 'a removed flag', {}, ({ pi2 }) => {
  pi2.unknownSettings = [{ name: '--enable-v2', from: 'command line' }];
});
fault('config-file-invalid', 'an unknown YAML key', {}, ({ pi2 }) => {
  set(pi2, 'config-file', '/etc/etcd/etcd.yaml');
  pi2.unknownSettings = [{ name: 'client-transport-security.trusted-ca', from: '/etc/etcd/etcd.yaml:12' }];
});
stops(
  'config-file-invalid',
  'a misspelt key leaves a certificate without its key',
  { under: [...DOWN, 'key-pair-incomplete', 'key-pair-incomplete'] },
  ({ pi2 }) => {
    set(pi2, 'config-file', '/etc/etcd/etcd.yaml');
    set(pi2, 'key-file', '');
    delete pi2.files['server-key'];
    pi2.unknownSettings = [{ name: 'client-transport-security.key_file', from: '/etc/etcd/etcd.yaml:9' }];
  },
);
fault('config-file-hides-flags', 'flags beside a configuration file', { says: /hides client-crl-file/ }, ({ pi2 }) => {
  set(pi2, 'config-file', '/etc/etcd/etcd.yaml');
  pi2.settings.push({
    flag: 'client-crl-file',
    value: '',
    from: 'etcd’s default',
    kind: 'default',
    hidden: [{ value: '/etc/etcd/crl.pem', from: 'command line', kind: 'flag' }],
  });
});
fault('self-signed-server', 'auto-tls beside a CA file', { under: ['self-signed-server'] }, ({ pi2 }) => {
  set(pi2, 'auto-tls', 'true');
  for (const flag of ['cert-file', 'key-file']) set(pi2, flag, '');
  for (const role of ['server-cert', 'server-key'] as const) delete pi2.files[role];
});
stops(
  'port-in-use',
  'a second etcd uses the port',
  { says: /etcd \(process 77\) listens on 0\.0\.0\.0:2380/ },
  ({ pi2 }) => {
    pi2.facts = factsOf({ listeners: [{ port: 2380, address: '0.0.0.0', process: 'etcd', pid: 77 }] });
  },
);
const SILENT = { ...NOTHING, stage: 'tls', code: 'ETIMEDOUT', plain: 'silent' };
stops(
  'port-in-use',
  'another program answers a dial',
  {
    says: /https:\/\/10\.0\.20\.12:2379 accepts connections although etcd is not running/,
    under: [...DOWN, 'silent-port'],
  },
  ({ evidence }) => redial(evidence, { ...TO_PI2, from: 'controller' }, SILENT),
);

// Network
fault('member-down', 'a member was stopped', {}, ({ evidence, pi2 }) => down(evidence, pi2));
fault('member-down', 'a host was set up anew', { says: /Nothing on pi2 starts etcd/ }, ({ evidence, pi2 }) => {
  down(evidence, pi2);
  Object.assign(pi2, {
    settings: [],
    files: {},
    notRunning: undefined,
    dataDir: undefined,
    facts: { privilege: 'sudo', etcdProcesses: [] },
  });
});
fault('member-down', 'no program listens, without SSH', NETWORK, ({ evidence }) =>
  failDials(evidence, 'pi2', 'ECONNREFUSED'),
);
fault(
  'name-leads-elsewhere',
  'one host resolves a name to another member',
  { ...NAMES, hosts: ['pi1'], says: /pi3\.lan resolves to 10\.0\.20\.12, which is pi2, but pi3 has 10\.0\.20\.13/ },
  ({ evidence }) => {
    for (const lookup of evidence.lookups)
      if (lookup.from === 'pi1' && lookup.name === 'pi3.lan') lookup.addresses = ['10.0.20.12'];
  },
);
fault(
  'name-leads-elsewhere',
  'two endpoints reach one member, without SSH',
  { ...CLIENT, shape: { addresses: 'names', network: true }, under: ['server-san-missing'] },
  ({ evidence }) => {
    const { chain, chainPem } = evidence.dials.find(({ to, port }) => to === 'pi2' && port === 'client') ?? {};
    redial(evidence, { port: 'client' }, { address: '10.0.20.12' });
    redial(evidence, { port: 'client', to: 'pi1' }, { address: '10.0.20.11' });
    redial(evidence, { port: 'client', to: 'pi3' }, { stage: 'tls', chain, chainPem });
  },
);
fault(
  'peer-unreachable',
  'a firewall between two members',
  { says: /pi1 gets no answer .* (?:pi3|this computer).* reaches that port/ },
  ({ evidence }) => redial(evidence, { from: 'pi1', to: 'pi2' }, { ...NOTHING, stage: 'tcp', code: 'ETIMEDOUT' }),
);
fault(
  'name-unknown',
  'one host cannot resolve a name',
  {
    ...NAMES,
    ...PI3,
    says: /On pi3 the name pi2\.lan cannot be resolved: NXDOMAIN; pi[12] resolves it to 10\.0\.20\.12/,
  },
  ({ evidence }) => {
    const lookup = evidence.lookups.find(({ from, name }) => from === 'pi3' && name === 'pi2.lan');
    Object.assign(lookup ?? {}, { addresses: [], failed: 'NXDOMAIN' });
  },
);
fault('name-unknown', 'the DNS server of one host does not answer', { ...NAMES, ...PI3 }, ({ evidence }) => {
  for (const lookup of evidence.lookups)
    if (lookup.from === 'pi3') Object.assign(lookup, { addresses: [], failed: 'no answer' });
});
const CLOSED = { stage: 'tcp', code: 'ECONNREFUSED', chain: [], chainPem: undefined };
fault(
  'listens-elsewhere',
  'an endpoint with another port',
  { ...CLIENT, says: /4001, but etcd listens at/ },
  ({ evidence }) => redial(evidence, TO_PI2, { ...CLOSED, url: 'https://10.0.20.12:4001' }),
);
fault(
  'listens-elsewhere',
  'a member listens on another port than it advertises',
  { says: /10\.0\.20\.12:2379, but etcd listens at https:\/\/10\.0\.20\.12:2479/ },
  ({ evidence, pi2 }) => {
    set(pi2, 'listen-client-urls', 'https://10.0.20.12:2479');
    evidence.door = 'endpoints';
    redial(evidence, TO_PI2, CLOSED);
  },
);
for (const [what, url] of [
  ['port', 'https://10.0.20.12:2479'],
  ['address', 'https://10.0.30.12:2379'],
])
  fault('advertised-client-url-wrong', `a member advertises another ${what} of its host`, {}, ({ evidence, pi2 }) => {
    pi2.addresses.push('10.0.30.12');
    set(pi2, 'advertise-client-urls', url ?? '');
    relist(evidence, 'pi2', { clientUrls: [url] });
  });
fault('listens-elsewhere', 'etcd listens only on loopback', {}, ({ evidence, pi2 }) => {
  set(pi2, 'listen-client-urls', 'https://127.0.0.1:2379');
  redial(evidence, TO_PI2, CLOSED);
});
fault(
  'proxy-in-environment',
  'HTTPS_PROXY without an exception',
  { ...CLIENT, certainty: 'likely' },
  ({ evidence }) => {
    if (evidence.client)
      evidence.client.environment = { HTTPS_PROXY: 'http://proxy.lan:3128', NO_PROXY: 'localhost,10.0.19.0/24' };
  },
);
fault('large-packets-lost', 'short requests are answered, handshakes are not', {}, ({ evidence }) =>
  redial(evidence, { to: 'pi2' }, { ...SILENT, plain: 'tls' }),
);
fault('silent-port', 'a port that never answers', { certainty: 'likely', ...NETWORK }, ({ evidence }) =>
  redial(evidence, TO_PI2, SILENT),
);
