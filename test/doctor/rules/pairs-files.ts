/** Rows of pairs.test.ts: certificates and their files. */
import { generateKeyPairSync } from 'node:crypto';
import type { Evidence, FileEvidence, FileRole, MemberEvidence } from '../../../src/doctor/evidence.ts';
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import { writeCrl } from '../../../src/pki/crl-writer.ts';
import { basicConstraints, extendedKeyUsage, keyUsage } from '../../../src/pki/extension-builder.ts';
import { OID } from '../../../src/pki/oids.ts';
import { type CertificateShape, caExtensions, makeCertificate, type TestCertificate } from '../../pki/certificates.ts';
import { type Break, down, put, redial, replaceCertificate, set } from './break.ts';
import { DAY, equip, HOUR, type Issue, NOW, type Shape } from './cluster.ts';
import { SANS } from './faults.ts';

export type Pair = [causes: string, title: string, change: Break, shape?: Omit<Shape, 'name'>];

export const NETWORK = { network: true };

const makeCa = (name: string, more: Partial<CertificateShape> = {}) =>
  makeCertificate({ name, extensions: caExtensions(), ...more });

/** pi2 presents a certificate like this to clients, and these CAs after it. */
const serves =
  (certificate: Issue, ...chain: TestCertificate[]): Break =>
  async ({ evidence, pi2, issue }) => {
    const issued = await issue({ name: 'pi2', ...SANS, ...certificate });
    const chainPem = issued.pem + chain.map(({ pem }) => pem).join('');
    replaceCertificate(evidence, pi2, 'server', { ...issued, chainPem });
  };

/** The same below an intermediate CA like this. */
const servesBelow =
  (ca: Partial<CertificateShape>): Break =>
  async (bench) => {
    const issuer = await makeCa('team ca', { issuer: bench.root, ...ca });
    await serves({ issuer }, issuer)(bench);
  };

/** pi2 is the only member, and no file holds the CA that signed its certificates. */
const signedByLostCa: Break = async ({ evidence, pi2, issue }) => {
  const issued = await issue({ name: 'pi2', ...SANS, issuer: await makeCa('lost ca') });
  evidence.members = [pi2];
  evidence.dials = evidence.dials.filter(({ from, to }) => from === 'controller' && to === 'pi2');
  for (const role of ['server', 'peer'] as const) replaceCertificate(evidence, pi2, role, issued);
  equip(evidence, { leaf: issued });
};

const refuse = (evidence: Evidence, alert: number): void =>
  redial(evidence, { to: 'pi2', certificate: 'client' }, { stage: 'after-handshake', alert, answered: false });

const withGateway =
  (code: number, usages: string[], more?: (member: MemberEvidence) => void): Break =>
  async (bench) => {
    await serves({ usages })(bench);
    redial(bench.evidence, { to: 'pi2', answered: true }, { etcd: { gateway: { status: 503, code } } });
    more?.(bench.pi2);
  };

const changeCaFile = (member: MemberEvidence, modifiedAt: number): void =>
  void Object.assign(member.files['client-ca'] ?? {}, { modifiedAt });

export const CERTIFICATES: Pair[] = [
  ['wrong-ca', 'an issuer that no file holds', async (bench) => serves({ issuer: await makeCa('lost ca') })(bench)],
  ['intermediate-missing', 'an issuer that no file holds, and a root of all hosts that signed nothing', signedByLostCa],
  ['intermediate-missing', 'the same root in the names that servers accept', signedByLostCa, NETWORK],
  [
    'wrong-ca',
    'the same root in the client’s file alone',
    async (bench) => {
      await signedByLostCa(bench);
      redial(bench.evidence, {}, { acceptableCas: [] });
    },
    NETWORK,
  ],
  [
    'wrong-ca',
    'servers that accept that issuer',
    async (bench) => {
      await signedByLostCa(bench);
      redial(bench.evidence, {}, { acceptableCas: ['CN=etcd-ca', 'CN=lost ca'] });
    },
    NETWORK,
  ],
  [
    'intermediate-missing',
    'another intermediate CA than the one that signed',
    async (bench) =>
      serves({ issuer: await makeCa('lost ca') }, await makeCa('team ca', { issuer: bench.root }))(bench),
  ],
  [
    'wrong-ca',
    'a CA of another root behind the certificate',
    async (bench) =>
      serves({ issuer: await makeCa('lost ca') }, await makeCa('team ca', { issuer: await makeCa('far ca') }))(bench),
  ],
  [
    'wrong-ca',
    'a whole chain up to another root',
    async (bench) => {
      const root = await makeCa('far ca');
      const issuer = await makeCa('team ca', { issuer: root });
      await serves({ issuer }, issuer, root)(bench);
    },
  ],
  [
    'wrong-ca',
    'two CAs that name each other as issuer',
    async (bench) => {
      const one = await makeCa('one');
      const other = await makeCa('other', { issuer: one });
      await serves({ issuer: other }, other, await makeCa('one', { issuer: other, sameKeyAs: one }))(bench);
    },
  ],
  [
    'wrong-ca',
    'a self-signed client certificate',
    async ({ evidence, issue }) => equip(evidence, { leaf: await issue({ name: 'root', issuer: undefined }) }),
  ],
  ['-', 'an intermediate CA that is sent along', servesBelow({})],
  [
    'ca-usage-limited',
    'an intermediate CA for clients only',
    servesBelow({ extensions: [...caExtensions(), extendedKeyUsage(OID.clientAuth)] }),
  ],
  [
    '-',
    'an intermediate CA for servers only',
    servesBelow({ extensions: [...caExtensions(), extendedKeyUsage(OID.serverAuth)] }),
  ],
  [
    'ca-usage-limited',
    'a root for clients only in the client’s CA file',
    async ({ evidence, root }) => {
      const extensions = [...caExtensions(), extendedKeyUsage(OID.clientAuth)];
      equip(evidence, { ca: await makeCa('etcd-ca', { sameKeyAs: root, extensions }) });
    },
  ],
  ['ca-expired', 'an expired intermediate CA', servesBelow({ notAfter: NOW - HOUR })],
  ['certificate-not-yet-valid', 'an intermediate CA of the next hour', servesBelow({ notBefore: NOW + HOUR })],
  [
    'ca-not-a-ca',
    'an issuer that may not sign certificates',
    servesBelow({ extensions: [basicConstraints(true), keyUsage('digitalSignature')] }),
  ],
  [
    'ca-same-name-other-key',
    'CAs of one name without key ids',
    async (bench) => serves({ issuer: await makeCa('etcd-ca'), keyIds: false })(bench),
  ],
  [
    'server-san-missing',
    'a name with scheme and port',
    serves({ dns: ['https://pi2.lan:2379'], ips: [] }),
    { addresses: 'names' },
  ],
  ['server-without-client-auth', 'a gateway that its own port refuses', withGateway(14, [OID.serverAuth])],
  ['-', 'a gateway with another error', withGateway(13, [OID.serverAuth])],
  ['-', 'an unavailable gateway with both usages', withGateway(14, [OID.serverAuth, OID.clientAuth])],
  [
    '-',
    'an unavailable gateway with a certificate of its own',
    withGateway(14, [OID.serverAuth], (pi2) => {
      set(pi2, 'client-cert-file', '/etc/etcd/client.pem');
      set(pi2, 'client-key-file', '/etc/etcd/client-key.pem');
    }),
  ],
  ['clock-wrong', 'a valid certificate that is refused by its dates', ({ evidence }) => refuse(evidence, 45), NETWORK],
  ['-', 'the same by a host whose clock is right', ({ evidence }) => refuse(evidence, 45)],
  [
    'settings-not-in-force',
    'a refusal by a member whose CA file has the same names, and is newer than its start',
    ({ evidence, pi2 }) => {
      changeCaFile(pi2, NOW - DAY);
      refuse(evidence, 48);
    },
  ],
  ['-', 'a newer CA file without a refusal', ({ pi2 }) => changeCaFile(pi2, NOW - DAY)],
  [
    'client-without-client-auth',
    'a newer CA file, and a refusal that the client’s certificate explains',
    async ({ evidence, pi2, issue }) => {
      changeCaFile(pi2, NOW - DAY);
      equip(evidence, { leaf: await issue({ name: 'root', usages: [OID.serverAuth] }) });
      refuse(evidence, 42);
    },
  ],
  [
    'self-signed-server',
    '--auto-tls alone',
    async ({ evidence, pi2, issue }) => {
      for (const flag of ['cert-file', 'key-file', 'trusted-ca-file', 'client-cert-auth']) set(pi2, flag, '');
      set(pi2, 'auto-tls', 'true');
      const { pem } = await issue({ name: 'etcd', issuer: undefined });
      redial(evidence, { to: 'pi2', port: 'client' }, { chain: inspectCertificates(pem), chainPem: pem });
      for (const role of ['server-cert', 'server-key', 'client-ca'] as const) delete pi2.files[role];
    },
  ],
  [
    'client-name-not-allowed',
    'another common name than the allowed one',
    ({ pi2 }) => set(pi2, 'client-cert-allowed-cn', 'admin'),
  ],
  ['-', 'one of the allowed common names', ({ pi2 }) => set(pi2, 'client-cert-allowed-cn', 'admin,root')],
  [
    'client-name-not-allowed',
    'no host where one is required',
    ({ pi2 }) => set(pi2, 'client-cert-allowed-hostname', 'app.lan'),
  ],
];

/** pi2 does not start, and has this file. */
const stopsWith =
  (role: FileRole, content: string | Buffer, more: Partial<FileEvidence> = {}): Break =>
  ({ evidence, pi2 }) => {
    down(evidence, pi2, 1);
    put(pi2, role, content);
    Object.assign(pi2.files[role] ?? {}, more);
  };
const hasCrl =
  (content: string | Buffer, more: Partial<FileEvidence> = {}): Break =>
  ({ pi2 }) => {
    put(pi2, 'client-crl', content);
    Object.assign(pi2.files['client-crl'] ?? {}, more);
  };
const keyOf = (namedCurve: string, encoding: object = {}): string =>
  generateKeyPairSync('ec', { namedCurve })
    .privateKey.export({ type: 'pkcs8', format: 'pem', ...encoding })
    .toString();
const DENIED = { denied: '/etc/etcd (mode 0700, owner root)' };
const UNREADABLE = { unreadable: 'Permission denied.' };

export const FILES: Pair[] = [
  ['file-missing', 'a path in quotation marks', stopsWith('peer-cert', '', { path: '"/etc/peer.pem"', exists: false })],
  ['file-missing', 'a path with a comment', stopsWith('peer-cert', '', { path: '/etc/peer.pem # new', exists: false })],
  ['file-missing', 'a folder as key', stopsWith('peer-key', '', { damage: 'it is a folder' })],
  ['key-not-parsable', 'a key on the curve secp256k1', stopsWith('peer-key', keyOf('secp256k1'))],
  ['key-mismatch', 'another key on the curve P-384', stopsWith('peer-key', keyOf('secp384r1'))],
  [
    'key-mismatch',
    'another key that was written a minute later',
    stopsWith('peer-key', keyOf('prime256v1'), { modifiedAt: NOW - 10 * DAY + 60_000 }),
  ],
  [
    'key-not-parsable',
    'a key with a passphrase',
    stopsWith('peer-key', keyOf('prime256v1', { cipher: 'aes-128-cbc', passphrase: 'test' })),
  ],
  [
    'key-not-parsable',
    'a key with a passphrase in the old form',
    stopsWith('peer-key', keyOf('prime256v1', { type: 'sec1', cipher: 'aes-128-cbc', passphrase: 'test' })),
  ],
  ['wrong-file-content', 'a key as CA file', stopsWith('peer-ca', keyOf('prime256v1'))],
  ['certificate-not-pem', 'UTF-16', stopsWith('peer-cert', Buffer.from('-----BEGIN CERTIFICATE-----', 'utf16le'))],
  ['certificate-not-pem', 'binary content', stopsWith('peer-cert', '\x00\x01\x02')],
  ['certificate-not-pem', 'a file above 1 MB', stopsWith('peer-cert', Buffer.alloc(1024 * 1024 + 1, ' '))],
  ['certificate-not-pem', 'blanks of exactly 1 MB', stopsWith('peer-cert', Buffer.alloc(1024 * 1024, ' '))],
  [
    'certificate-not-pem',
    'a key as DER',
    (bench) => stopsWith('peer-key', bench.root.key.export({ type: 'pkcs8', format: 'der' }))(bench),
  ],
  [
    'file-unreadable',
    'a key that the client cannot read',
    ({ evidence }) => void Object.assign(evidence.client?.key ?? {}, UNREADABLE),
  ],
  [
    '-',
    'a key that only the SSH user cannot read',
    ({ pi2 }) => void Object.assign(pi2.files['peer-key'] ?? {}, UNREADABLE),
  ],
  [
    'key-pair-incomplete, client-without-certificate',
    'a client’s key without its certificate',
    ({ evidence }) => void delete evidence.client?.certificate,
  ],
  ['crl-not-readable', 'a revocation list that etcd may not read', hasCrl('', DENIED)],
  ['crl-not-readable', 'a folder as revocation list', hasCrl('', { damage: 'it is a folder' })],
  ['crl-not-readable', 'a web page as revocation list', hasCrl('<html>')],
  ['crl-not-readable', 'a damaged revocation list in DER', hasCrl('', { form: 'der' })],
  ['-', 'a revocation list above the size that is inspected', hasCrl(Buffer.alloc(1_100_000, 0x30))],
  ['-', 'a revocation list as DER', hasCrl(writeCrl('etcd-ca', [{ serial: 'ff', at: NOW }]))],
];
