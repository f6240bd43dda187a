/** What can be wrong between a client and etcd. Each row is a healthy setup with at most one change. */
import type { CertificateOptions } from './certificates.ts';

export interface Fault {
  id: string;
  /** The id of the right finding. Absent for a healthy control. */
  cause?: string;
  /** The client dials the member's IP address instead of its name. */
  isByAddress?: true;
  server?: CertificateOptions;
  /** The SANs of the server's certificate. Default: both. Without any, the name is its Common Name. */
  sans?: ('name' | 'address')[];
  /** etcd advertises its name as the client URL. Default: what the client dials. */
  advertisesName?: true;
  /** etcd listens on http. */
  isPlain?: true;
  /** etcd's authentication is on, with a user "app". */
  hasAuth?: true;
  ca?: 'other-root' | 'none';
  client?: CertificateOptions | 'none';
  key?: 'other' | 'swapped' | 'encrypted' | 'traditional';
  scheme?: 'http';
  isPeerPort?: true;
}

const EXPIRED: CertificateOptions = { days: [-368, -3] };
const ECDSA: CertificateOptions = { isEcdsa: true };
const CHAINED: CertificateOptions = { issuer: 'intermediate' };

export const FAULTS: Fault[] = [
  { id: 'healthy-name' },
  { id: 'healthy-address', isByAddress: true },
  { id: 'healthy-ecdsa', server: ECDSA, client: ECDSA },
  { id: 'healthy-intermediate', isByAddress: true, server: CHAINED, client: CHAINED },
  { id: 'healthy-plain', isByAddress: true, isPlain: true, scheme: 'http', ca: 'none', client: 'none' },
  { id: 'other-ca', cause: 'wrong-ca', isByAddress: true, ca: 'other-root' },
  { id: 'no-ca', cause: 'client-without-ca', isByAddress: true, ca: 'none' },
  { id: 'name-not-in-san', cause: 'server-san-missing', sans: ['address'] },
  { id: 'address-not-in-san', cause: 'server-san-missing', isByAddress: true, sans: ['name'] },
  { id: 'name-only-as-cn', cause: 'certificate-without-san', sans: [] },
  { id: 'server-expired', cause: 'certificate-expired', isByAddress: true, server: EXPIRED },
  { id: 'server-not-yet-valid', cause: 'certificate-not-yet-valid', server: { days: [2, 367] } },
  {
    id: 'server-no-clientauth',
    cause: 'server-without-client-auth',
    isByAddress: true,
    server: { usages: 'serverAuth' },
  },
  { id: 'no-intermediate', cause: 'intermediate-missing', isByAddress: true, server: { ...CHAINED, isLeafOnly: true } },
  { id: 'no-client-certificate', cause: 'client-without-certificate', isByAddress: true, client: 'none' },
  { id: 'client-other-ca', cause: 'wrong-ca', client: { issuer: 'other-root' } },
  { id: 'client-expired', cause: 'certificate-expired', isByAddress: true, client: EXPIRED },
  { id: 'client-no-clientauth', cause: 'client-without-client-auth', client: { usages: 'serverAuth' } },
  { id: 'key-mismatch', cause: 'key-mismatch', isByAddress: true, key: 'other' },
  { id: 'files-swapped', cause: 'wrong-file-content', isByAddress: true, key: 'swapped' },
  { id: 'key-encrypted', cause: 'key-not-parsable', isByAddress: true, key: 'encrypted' },
  { id: 'key-pkcs1', cause: 'key-not-parsable', key: 'traditional' },
  { id: 'key-sec1', cause: 'key-not-parsable', client: ECDSA, key: 'traditional' },
  { id: 'http-to-tls', cause: 'http-to-tls-port', isByAddress: true, scheme: 'http' },
  { id: 'https-to-plain', cause: 'tls-to-http-port', isPlain: true },
  { id: 'peer-port', cause: 'client-dials-peer-port', isByAddress: true, isPeerPort: true },
  { id: 'gateway-common-name', cause: 'auth-permission-denied', isByAddress: true, hasAuth: true },
  { id: 'healthy-auth', isByAddress: true, hasAuth: true, client: { subject: '/O=Example' } },
  {
    id: 'advertised-not-in-san',
    cause: 'server-san-missing',
    isByAddress: true,
    sans: ['address'],
    advertisesName: true,
  },
];
