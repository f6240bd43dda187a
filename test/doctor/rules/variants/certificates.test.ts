/** What members and clients refuse in each other's certificates. */
import { OID } from '../../../../src/pki/oids.ts';
import { caExtensions, makeCertificate } from '../../../pki/certificates.ts';
import { type Break, put, redial, replaceCertificate, set, withFacts } from '../break.ts';
import { DAY, equip, HOUR, type Issue, NOW } from '../cluster.ts';
import { all, assign, itObserves } from './measured.ts';

const nothing: Break = () => {};
const OWN = { name: 'pi3', ips: ['10.0.20.13'] };
const presents =
  (role: 'server' | 'peer', changes: Issue): Break =>
  async ({ evidence, pi3, issue }) =>
    replaceCertificate(evidence, pi3, role, await issue({ name: 'pi3', ...changes }));
const flag =
  (name: string, value: string): Break =>
  ({ pi3 }) =>
    set(pi3, name, value);
const stranger = makeCertificate({ name: 'other-ca', extensions: caExtensions() });
const refusesClient =
  (alert: number): Break =>
  ({ evidence }) =>
    redial(evidence, { to: 'pi3', certificate: 'client' }, { answered: false, stage: 'after-handshake', alert });
const changed =
  (role: 'client-ca' | 'peer-ca'): Break =>
  ({ pi3 }) =>
    assign(pi3.files[role], { modifiedAt: NOW - HOUR });
const accepts =
  (to: string, port: 'client' | 'peer', ...acceptableCas: string[]): Break =>
  ({ evidence }) =>
    redial(evidence, { to, port }, { acceptableCas });
const gatewayFails =
  (to: string): Break =>
  ({ evidence }) =>
    redial(evidence, { to, certificate: 'client' }, { etcd: { gateway: { status: 503, code: 14 } } });
const comesFrom =
  (address: string): Break =>
  ({ pi3 }) =>
    withFacts(pi3, { sources: { '10.0.20.11': address } });

itObserves('certificates', [
  [
    'server-san-missing',
    nothing,
    [
      ['reports the certificate of another member', presents('server', { ips: ['10.0.20.12'] })],
      ['reports no owner of one for several members', presents('server', { ips: ['10.0.20.11', '10.0.20.12'] })],
      ['reports an address that is written as a DNS name', presents('server', { dns: ['10.0.20.13'] })],
      ['reports a name with a port', presents('server', { dns: ['10.0.20.13:2379'] })],
    ],
  ],
  [
    'certificate-without-san',
    nothing,
    [
      ['reports a common name alone', presents('server', { name: 'pi3.lan' })],
      ['reports a dot at the end of the name', presents('server', { dns: ['pi3.lan.'] })],
    ],
    { name: 'names', addresses: 'names' },
  ],
  [
    'ca-not-a-ca',
    async ({ evidence, issue }) => equip(evidence, { ca: await issue({ name: 'no-ca' }) }),
    [['reports a leaf in the CA file of the client']],
  ],
  [
    'ca-expired',
    async ({ evidence, pi3, issue, root }) => {
      const issuer = await makeCertificate({
        name: 'old-ca',
        issuer: root,
        extensions: caExtensions(0),
        notBefore: NOW - 20 * DAY,
        notAfter: NOW - DAY,
      });
      const leaf = await issue({ ...OWN, issuer });
      replaceCertificate(evidence, pi3, 'server', { ...leaf, chainPem: leaf.pem + issuer.pem });
    },
    [['reports the file of a member that has the expired CA behind its leaf']],
  ],
  [
    'clock-wrong',
    ({ pi3 }) => assign(pi3.clock, { skewMs: -20 * DAY }),
    [
      ['reports a clock that is behind the certificates'],
      ['reports one that is ahead', ({ pi3 }) => assign(pi3.clock, { skewMs: 400 * DAY })],
    ],
  ],
  [
    'wrong-ca',
    accepts('pi3', 'client', 'CN=other-ca'),
    [
      ['reports the alert of newer releases', refusesClient(48)],
      ['reports the alert of older releases', refusesClient(42)],
      ['ignores another alert', refusesClient(43)],
    ],
  ],
  [
    'wrong-ca',
    flag('peer-trusted-ca-file', ''),
    [
      ['reports a peer port without a CA'],
      ['ignores one that verifies no peers', flag('peer-client-cert-auth', 'false')],
    ],
  ],
  [
    'settings-not-in-force',
    changed('peer-ca'),
    [
      ['ignores a file with the CA that is in use'],
      ['reports a file that lacks a CA in use', accepts('pi3', 'peer', 'CN=etcd-ca', 'CN=other-ca')],
      [
        'reports a file with a further CA',
        all(async ({ pi3, root }) => put(pi3, 'peer-ca', root.pem + (await stranger).pem)),
      ],
      ['ignores the CA of another member', accepts('pi1', 'peer', 'CN=other-ca')],
      ['ignores the CA of the other port', accepts('pi3', 'client', 'CN=other-ca')],
      ['ignores a refusal at the other port', refusesClient(48)],
      ['reports a refusal by a CA of the same name', all(changed('client-ca'), refusesClient(48))],
    ],
  ],
  [
    'client-without-ca',
    ({ evidence }) => void delete evidence.client?.ca,
    [
      ['reports the first client port'],
      [
        'reports the first one that presents a certificate',
        ({ evidence }) => redial(evidence, { to: 'pi1', port: 'client' }, { chain: [] }),
      ],
      ['ignores plain URLs', ({ evidence }) => redial(evidence, { port: 'client' }, { url: 'http://10.0.20.11:2379' })],
    ],
  ],
  [
    'self-signed-server',
    all(presents('server', { ...OWN, issuer: undefined }), flag('cert-file', ''), flag('key-file', '')),
    [['reports --auto-tls', flag('auto-tls', 'true')]],
  ],
  [
    'proxy-without-http2',
    async ({ evidence, pi3, issue }) => {
      const files = { ...pi3.files };
      replaceCertificate(evidence, pi3, 'peer', await issue({ name: 'firewall', issuer: await stranger }));
      pi3.files = files;
    },
    [
      ['reports a certificate at the peer port that is in no file'],
      [
        'ignores one that etcd makes itself',
        all(flag('peer-auto-tls', 'true'), flag('peer-cert-file', ''), flag('peer-key-file', '')),
      ],
      ['ignores a member whose file is not known', ({ pi3 }) => void delete pi3.files['peer-cert']],
    ],
  ],
  [
    'server-without-client-auth',
    presents('server', { ...OWN, usages: [OID.serverAuth] }),
    [
      ['ignores a gateway that works'],
      ['reports one that fails', gatewayFails('pi3')],
      ['ignores that of another member', gatewayFails('pi1')],
      ['ignores one with a certificate of its own', all(gatewayFails('pi3'), flag('client-cert-file', '/c.pem'))],
    ],
  ],
  [
    'peer-source-not-in-san',
    comesFrom('10.0.30.3'),
    [
      ['reports a source address that the certificate lacks'],
      ['ignores a member that skips the check', ({ pi1 }) => set(pi1, 'peer-skip-client-san-verification', 'true')],
      ['ignores the address in the certificate', comesFrom('10.0.20.13')],
      ['ignores a name that was not looked up', presents('peer', { ...OWN, dns: ['other.lan'] })],
      ['ignores a wildcard without a reverse lookup', presents('peer', { ...OWN, dns: ['*.lan'] })],
      [
        'reports a wildcard that the reverse lookup does not match',
        all(presents('peer', { ...OWN, dns: ['*.lan'] }), ({ pi1 }) =>
          withFacts(pi1, { reverse: { '10.0.30.3': [] } }),
        ),
      ],
    ],
  ],
  [
    'client-name-not-allowed',
    nothing,
    [
      ['reports the common name of a peer', flag('peer-cert-allowed-cn', 'pi1')],
      ['reports a client without names', flag('client-cert-allowed-hostname', 'app.lan')],
    ],
  ],
]);
