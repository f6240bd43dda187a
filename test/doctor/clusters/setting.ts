/** Inspected clusters: settings. */
import { type Break, down, getSettingValue, put, redial, replaceCertificate, set } from './break.ts';
import { all, type ClusterCase, crashed, crashesWith, fails, PLAIN, REFUSED, TO_PI2 } from './changes.ts';
import { DAY, HOUR, NOW } from './healthy.ts';

/** The file on the host is valid, the certificate that is sent is not. */
const sendsExpired: Break = async ({ evidence, pi2, issue }) => {
  const sans = { name: 'pi2', ips: ['10.0.20.12', '127.0.0.1'] };
  replaceCertificate(evidence, pi2, 'server', await issue({ ...sans, notAfter: NOW - DAY }));
  redial(evidence, TO_PI2, { stage: 'tls', code: 'CERT_HAS_EXPIRED' });
  const renewed = await issue(sans);
  put(pi2, 'server-cert', renewed.chainPem);
  put(pi2, 'server-key', renewed.keyPem);
};
const isChangedOnDisk =
  (flag: string, value: string): Break =>
  ({ pi2 }) =>
    void Object.assign(pi2.settings.find((each) => each.flag === flag) ?? {}, {
      onDisk: { value, from: '/etc/etcd/etcd.conf:7' },
    });
const peersTimeOut = fails({ stage: 'tls', code: 'EPROTO' }, { port: 'peer' });

export const SETTING: ClusterCase[] = [
  [
    'proved unknown-flag',
    'a removed flag',
    all(crashed, ({ pi2 }) => {
      pi2.unknownSettings = [{ name: '--enable-v2', from: 'command line' }];
    }),
  ],
  [
    'proved flag-value',
    '--cipher-suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
    crashesWith({ 'cipher-suites': 'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256' }),
  ],
  ['proved flag-value', 'advertise-client-urls,', crashesWith({ 'advertise-client-urls': '' })],
  ['proved flag-value', 'initial-cluster-state,exist', crashesWith({ 'initial-cluster-state': 'exist' })],
  ['proved flag-value', 'logger,default', crashesWith({ logger: 'default' })],
  ['proved flag-value', '--auto-compaction-mode=hourly', crashesWith({ 'auto-compaction-mode': 'hourly' })],
  [
    'proved flag-value',
    'an unknown logger, and no exit code',
    ({ evidence, pi2 }) => {
      down(evidence, pi2);
      set(pi2, 'logger', 'json');
    },
  ],
  [
    'proved flag-value',
    'shorter than five heartbeats',
    all(crashed, ({ pi2 }) => set(pi2, 'election-timeout', '300', { kind: 'flag' })),
  ],
  [
    'proved flag-value',
    'shorter than the heartbeat interval of the others',
    ({ pi3 }) => {
      set(pi3, 'heartbeat-interval', '10');
      set(pi3, 'election-timeout', '60');
    },
  ],
  ['proved flag-value', 'the version TLS1.1', crashesWith({ 'tls-min-version': 'TLS1.1' })],
  [
    'proved flag-value',
    'an allowed common name and an allowed host',
    crashesWith({ 'peer-cert-allowed-cn': 'pi1,pi3', 'peer-cert-allowed-hostname': 'localhost' }),
  ],
  [
    'proved setting-given-twice',
    'a flag and a variable',
    all(crashed, ({ pi2 }) =>
      set(pi2, 'name', 'pi2', {
        kind: 'flag',
        hidden: [{ value: 'pi2', from: '/etc/default/etcd:1', kind: 'environment' }],
      }),
    ),
  ],
  [
    'proved settings-not-in-force',
    'the CA was replaced, but etcd still uses the old one',
    ({ evidence, pi2 }) => {
      put(pi2, 'client-ca', pi2.files['client-ca']?.text ?? '', { modifiedAt: NOW - HOUR });
      redial(evidence, { to: 'pi2', port: 'client' }, { acceptableCas: ['CN=old-ca'] });
      redial(evidence, { to: 'pi2', certificate: 'client' }, REFUSED);
    },
  ],
  [
    'proved settings-not-in-force',
    'https in the unit, http in the process',
    ({ evidence, pi2 }) => {
      const url = getSettingValue(pi2, 'listen-client-urls');
      set(pi2, 'listen-client-urls', url.replaceAll('https:', 'http:'), {
        onDisk: { value: url, from: '/etc/systemd/system/etcd.service:7' },
      });
      redial(evidence, TO_PI2, PLAIN);
    },
  ],
  [
    'likely settings-not-in-force',
    'a configuration file newer than the process',
    ({ evidence, pi2 }) => {
      pi2.configFile = { path: '/etc/etcd/etcd.yml', from: 'command line', modifiedAt: NOW - DAY };
      redial(evidence, TO_PI2, { stage: 'http', httpStatus: 404, alpn: 'h2' });
    },
  ],
  [
    'proved settings-not-in-force',
    'renewed on the host, but the container has the old file mounted',
    async (bench) => {
      await sendsExpired(bench);
      Object.assign(bench.pi2.files['server-cert'] ?? {}, { inside: { path: '/pki/server.pem', mounted: true } });
    },
  ],
  ['likely settings-not-in-force', 'another certificate than that of the file', sendsExpired],
  [
    'proved settings-not-in-force',
    'a peer setting that changed on disk, and failing peers',
    all(isChangedOnDisk('peer-cert-file', ''), peersTimeOut),
  ],
  [
    'proved unknown-variable',
    'a misspelt variable',
    ({ pi2 }) => {
      pi2.unknownSettings = [{ name: 'ETCD_CLIENT_CERT_AUHT', from: '/etc/etcd/etcd.conf:9' }];
    },
  ],
  [
    'proved config-file-invalid',
    'an unknown YAML key',
    ({ pi2 }) => {
      set(pi2, 'config-file', '/etc/etcd/etcd.yaml');
      pi2.unknownSettings = [{ name: 'client-transport-security.trusted-ca', from: '/etc/etcd/etcd.yaml:12' }];
    },
  ],
  [
    'proved config-file-invalid',
    'a misspelt key leaves a certificate without its key',
    all(crashed, ({ pi2 }) => {
      set(pi2, 'config-file', '/etc/etcd/etcd.yaml');
      set(pi2, 'key-file', '');
      delete pi2.files['server-key'];
      pi2.unknownSettings = [{ name: 'client-transport-security.key_file', from: '/etc/etcd/etcd.yaml:9' }];
    }),
  ],
  [
    'proved config-file-hides-flags',
    'flags beside a configuration file',
    ({ pi2 }) => {
      set(pi2, 'config-file', '/etc/etcd/etcd.yaml');
      pi2.settings.push({
        flag: 'client-crl-file',
        value: '',
        from: 'etcd’s default',
        kind: 'default',
        hidden: [{ value: '/etc/etcd/crl.pem', from: 'command line', kind: 'flag' }],
      });
    },
  ],
  [
    'likely config-file-hides-flags',
    'a flag that differs from the file',
    ({ evidence, pi2 }) => {
      set(pi2, 'config-file', '/etc/etcd/etcd.yml');
      set(pi2, 'listen-client-urls', getSettingValue(pi2, 'listen-client-urls'), {
        kind: 'config-file',
        from: '/etc/etcd/etcd.yml:4',
        hidden: [{ value: 'https://10.0.20.12:12379', from: 'command line', kind: 'flag' }],
      });
      redial(evidence, TO_PI2, { stage: 'http', httpStatus: 500, etcd: {} });
    },
  ],
];
