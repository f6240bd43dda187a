/**
 * Faults for `try --fault` in which a certificate, key or CA file is missing, unreadable or has the wrong content.
 * fault.ts explains the fields.
 */

import { chmod, mkdir, rm } from 'node:fs/promises';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { readUtf8 } from '../../base/regular-file.ts';
import { createCsr } from '../../pki/leaf.ts';
import { encryptKey } from '../../pki/private-key.ts';
import { type FaultTable, refuseRoot } from './fault.ts';
import { replaceFile } from './fault-injector.ts';

const toDer = (pem: string): Buffer => Buffer.from(pem.replace(/-----[^-]+-----/g, ''), 'base64');

export const FILE_FAULTS: FaultTable = {
  'key-mismatch': {
    description: t`m3’s server key belongs to a different certificate.`,
    server: async (cluster) => ({ keyPem: (await cluster.issue('client', {})).keyPem }),
  },
  'key-mismatch:running': {
    description: t`m3’s server certificate was renewed while m3 was running, but its key was not.`,
    inject: async (cluster) =>
      replaceFile(cluster.target.certificates.server.cert, (await cluster.issue('client', {})).pem),
  },
  'certificate-order': {
    description: t`In m3’s server certificate file, the CA comes before the certificate.`,
    server: ({ ca }, { pem }) => ({ pem: `${ca.client.pem}${pem}` }),
  },
  'key-not-parsable': {
    description: t`m3’s server key is encrypted.`,
    server: (_, { keyPem }) => ({ keyPem: encryptKey(keyPem, 'a passphrase that etcd does not know') }),
  },
  'certificate-not-pem': {
    description: t`m3’s server certificate is in binary (DER) format.`,
    server: (_, { pem }) => ({ pem: toDer(pem) }),
  },
  'certificate-not-pem:empty': {
    description: t`m3’s server certificate file is empty.`,
    server: () => ({ pem: '' }),
  },
  'certificate-not-pem:cut-off': {
    description: t`m3’s server certificate file is truncated.`,
    server: (_, { pem }) => ({ pem: pem.slice(0, 300) }),
  },
  'key-not-pem': {
    description: t`m3’s server key is in binary (DER) format.`,
    server: (_, { keyPem }) => ({ keyPem: toDer(keyPem) }),
  },
  'wrong-file-content': {
    description: t`m3’s server certificate file contains the signing request.`,
    server: async () => {
      const names = { commonName: 'm3', dnsNames: ['localhost'], ipAddresses: ['127.0.0.1'] };
      const leaf = { id: 'm3/server', role: 'server', anchor: 'client', validityDays: 30 } as const;
      return { pem: (await createCsr({ ...leaf, ...names, keyAlgorithm: 'ecdsa-p256' })).csrPem };
    },
  },
  'wrong-file-content:swapped': {
    description: t`m3’s server certificate and key are swapped.`,
    server: (_, { pem, keyPem }) => ({ pem: keyPem, keyPem: pem }),
  },
  'certificate-malformed': {
    description: t`m3’s server certificate was encoded twice.`,
    server: (_, { pem }) => ({
      pem: `-----BEGIN CERTIFICATE-----\n${Buffer.from(pem).toString('base64')}\n-----END CERTIFICATE-----\n`,
    }),
  },
  'ca-file-empty': {
    description: t`m3’s CA file is empty.`,
    files: ({ target }) => ({ [target.trust.client]: '' }),
  },
  'ca-file-empty:glued': {
    description: t`In m3’s CA file, two certificates run together on one line.`,
    files: ({ target, ca }) => ({
      [target.trust.client]: ca.client.pem.replace('CERTIFICATE-----\n', 'CERTIFICATE----- '),
    }),
  },
  'ca-file-empty:mark': {
    description: t`m3’s CA file starts with a Windows-style byte order mark.`,
    files: ({ target, ca }) => ({ [target.trust.client]: `\uFEFF${ca.client.pem}` }),
  },
  'file-missing:quotes': {
    description: t`The path to m3’s CA file contains quotation marks.`,
    settings: ({ target }) => ({ 'trusted-ca-file': `"${target.trust.client}"` }),
  },
  'file-missing': {
    description: t`m3’s server certificate is missing.`,
    files: ({ target }) => ({ [target.certificates.server.cert]: undefined }),
  },
  'file-missing:ca': {
    description: t`m3’s CA file is missing.`,
    files: ({ target }) => ({ [target.trust.client]: undefined }),
  },
  'file-unreadable': {
    description: t`No user can read m3’s server key (mode 000).`,
    findObstacle: refuseRoot(t`read any file`),
    change: async ({ target: { certificates } }) => {
      // The link is replaced with a plain copy first, so that chmod affects only this path.
      await replaceFile(certificates.server.key, await readUtf8(certificates.server.key, MAX_BYTES.pem));
      await chmod(certificates.server.key, 0);
    },
  },
  'file-is-directory': {
    description: t`m3’s server certificate was replaced with a directory.`,
    change: async ({ target: { certificates } }) => {
      await rm(certificates.server.cert);
      await mkdir(certificates.server.cert, { mode: 0o700 });
    },
  },
  'key-pair-incomplete': {
    description: t`m3 has no server key configured.`,
    settings: { 'key-file': undefined },
  },
  'key-kind-unsupported': {
    description: t`m3’s server key uses a curve that Go does not support (secp256k1).`,
    server: { curve: 'secp256k1' },
  },
  'crl-not-readable': {
    description: t`m3 is configured with a revocation list that does not exist.`,
    settings: ({ target }) => ({ 'client-crl-file': `${target.folder}/revoked.crl` }),
  },
  'ca-as-certificate': {
    description: t`m3 presents the CA’s own certificate instead of its server certificate.`,
    server: ({ ca }) => ca.client,
  },
};
