/** The etcd flag that names each of a member's TLS files, and whether the file is a private key. */

import type { FileRole } from './types.ts';

export const FILE_FLAGS: readonly [role: FileRole, flag: string, secret?: true][] = [
  ['server-cert', 'cert-file'],
  ['server-key', 'key-file', true],
  ['client-ca', 'trusted-ca-file'],
  ['peer-cert', 'peer-cert-file'],
  ['peer-key', 'peer-key-file', true],
  ['peer-ca', 'peer-trusted-ca-file'],
  ['client-crl', 'client-crl-file'],
  ['peer-crl', 'peer-crl-file'],
  ['client-cert-of-server', 'client-cert-file'],
];
