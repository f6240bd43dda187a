/** Inspected clusters: PEM files, keys and modes. */
import { generateKeyPairSync } from 'node:crypto';
import type { FileEvidence, FileRole } from '../../../src/doctor/evidence.ts';
import { type Break, damagePublicHalf, down, put, replaceCertificate, set } from './break.ts';
import { all, type ClusterCase, CRL_FILE, crashed, OLD_CRL, SANS } from './changes.ts';
import { HOUR, NOW } from './healthy.ts';

const rewrites =
  (
    role: FileRole,
    make: (before: string, bench: Parameters<Break>[0]) => string | Buffer | Promise<string | Buffer>,
  ): Break =>
  async (bench) =>
    put(bench.pi2, role, await make(bench.pi2.files[role]?.text ?? '', bench));
const GONE = { exists: false, form: undefined, key: undefined };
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
const DENIED = { denied: '/etc/etcd (mode 0700, owner root)' };
const keyOf = (namedCurve: string, encoding: object = {}): string =>
  generateKeyPairSync('ec', { namedCurve })
    .privateKey.export({ type: 'pkcs8', format: 'pem', ...encoding })
    .toString();
const encryption = { type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'x' } as const;
const PAGE = Buffer.from('<html>502</html>').toString('base64');

export const FILE: ClusterCase[] = [
  [
    'proved ca-file-empty',
    'two blocks glued together',
    rewrites('peer-ca', (_, { root }) => `${root.pem.trimEnd()}${root.pem}`),
  ],
  [
    'proved file-missing',
    'a broken link',
    ({ pi2 }) => void Object.assign(pi2.files['peer-key'] ?? {}, { ...GONE, target: '../old/peer-key.pem' }),
  ],
  [
    'proved file-missing',
    'a path that is misspelt',
    ({ pi2 }) => void Object.assign(pi2.files['peer-key'] ?? {}, { ...GONE, path: '/etc/etcd/peer.key' }),
  ],
  [
    'proved file-missing',
    'a path in quotation marks',
    ({ pi2 }) => void Object.assign(pi2.files['peer-key'] ?? {}, { ...GONE, path: '"/etc/etcd/peer-key.pem"' }),
  ],
  ['proved file-missing', 'a folder as key', stopsWith('peer-key', '', { damage: 'it is a directory' })],
  [
    'proved file-unreadable',
    'a key that belongs to root',
    ({ pi2 }) => void Object.assign(pi2.files['server-key'] ?? {}, { denied: '/etc/etcd/tls is root:root 0700' }),
  ],
  [
    'proved key-pair-incomplete',
    'https and no certificate',
    all(crashed, ({ pi2 }) => {
      for (const flag of ['cert-file', 'key-file']) set(pi2, flag, '');
      for (const role of ['server-cert', 'server-key'] as const) delete pi2.files[role];
    }),
  ],
  [
    'proved key-pair-incomplete',
    'a certificate without its key',
    all(crashed, ({ pi2 }) => {
      set(pi2, 'peer-key-file', '');
      delete pi2.files['peer-key'];
    }),
  ],
  [
    'proved key-pair-incomplete, proved client-without-certificate',
    'a client’s key without its certificate',
    ({ evidence }) => void delete evidence.client?.certificate,
  ],
  [
    'proved crl-not-readable',
    'a missing revocation list',
    ({ pi2 }) => {
      pi2.files['client-crl'] = { path: CRL_FILE.path, exists: false, certificates: [] };
    },
  ],
  [
    'proved crl-not-readable',
    'a PEM CRL_FILE, which etcd 3.6 does not read',
    ({ pi2 }) => {
      if (pi2.process) pi2.process.version = '3.6.1';
      pi2.files['client-crl'] = { ...CRL_FILE, certificates: [], crl: { ...OLD_CRL, serials: [] } };
    },
  ],
  [
    'proved crl-not-readable',
    'a DER list of version 1, which etcd 3.6 does not read',
    ({ pi2 }) => {
      if (pi2.process) pi2.process.version = '3.6.0';
      const { version: _none, ...first } = { ...OLD_CRL, serials: [] };
      pi2.files['client-crl'] = { ...CRL_FILE, form: 'der', certificates: [], crl: first };
    },
  ],
  ['proved crl-not-readable', 'a revocation list that etcd may not read', hasCrl('', DENIED)],
  ['proved crl-not-readable', 'a folder as revocation list', hasCrl('', { damage: 'it is a directory' })],
  ['proved crl-not-readable', 'a web page as revocation list', hasCrl('<html>')],
  ['proved crl-not-readable', 'a damaged revocation list in DER', hasCrl('', { form: 'der' })],
  [
    'proved key-mismatch',
    'only the certificate was renewed',
    async ({ pi2, issue }) =>
      put(pi2, 'server-cert', (await issue({ name: 'pi2', ...SANS })).pem, { modifiedAt: NOW - HOUR }),
  ],
  [
    'proved key-mismatch',
    'the CA comes before the leaf',
    async ({ pi2, issue, root }) => {
      const leaf = await issue({ name: 'pi2', ...SANS });
      put(pi2, 'peer-cert', root.pem + leaf.pem);
      put(pi2, 'peer-key', leaf.keyPem);
    },
  ],
  ['proved key-mismatch', 'another key on the curve P-384', stopsWith('peer-key', keyOf('secp384r1'))],
  [
    'proved key-not-parsable',
    'an encrypted key',
    rewrites('server-key', async (_, { issue }) => (await issue({ name: 'x' })).key.export(encryption)),
  ],
  [
    'proved key-not-parsable',
    'a damaged key that no port uses',
    all(crashed, ({ pi2, issue }) =>
      issue({ name: 'pi2' }).then(({ keyPem }) => put(pi2, 'peer-key', damagePublicHalf(keyPem))),
    ),
  ],
  ['proved key-not-parsable', 'a key on the curve secp256k1', stopsWith('peer-key', keyOf('secp256k1'))],
  [
    'proved certificate-not-pem',
    'DER',
    rewrites('server-cert', (pem) => Buffer.from(pem.replace(/-----[^-]+-----/g, ''), 'base64')),
  ],
  ['proved certificate-not-pem', 'empty', rewrites('peer-cert', () => '')],
  ['proved certificate-not-pem', 'an empty key file', rewrites('peer-key', () => '')],
  [
    'proved certificate-not-pem',
    'with the label of openssl x509 -trustout',
    rewrites('server-cert', (pem) => pem.replaceAll(' CERTIFICATE-', ' TRUSTED CERTIFICATE-')),
  ],
  [
    'proved certificate-not-pem',
    'an error page inside a PEM block',
    rewrites('server-cert', () => `-----BEGIN CERTIFICATE-----\n${PAGE}\n-----END CERTIFICATE-----\n`),
  ],
  ['proved certificate-not-pem', 'binary content', stopsWith('peer-cert', '\x00\x01\x02')],
  ['proved certificate-not-pem', 'a file above 1 MB', stopsWith('peer-cert', Buffer.alloc(1024 * 1024 + 1, ' '))],
  [
    'proved certificate-not-pem',
    'a key as DER',
    (bench) => stopsWith('peer-key', bench.root.key.export({ type: 'pkcs8', format: 'der' }))(bench),
  ],
  [
    'proved wrong-file-content',
    'key and certificate swapped',
    rewrites('server-key', (_, { pi2 }) => String(pi2.files['server-cert']?.text)),
  ],
  [
    'proved wrong-file-content',
    'the CA as the member’s certificate',
    ({ evidence, pi2, root }) => {
      const keyPem = root.key.export({ type: 'pkcs8', format: 'pem' }).toString();
      replaceCertificate(evidence, pi2, 'server', { ...root, keyPem, chainPem: root.pem });
    },
  ],
  ['proved wrong-file-content', 'a key as CA file', stopsWith('peer-ca', keyOf('prime256v1'))],
];
