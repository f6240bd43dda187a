/** Replies that a test can give the fake Vault in place of its stored state. */
import { buildCertificate } from '../../src/pki/certificate-builder.ts';
import { readSequence } from '../../src/pki/der-reader.ts';
import { basicConstraints, extendedKeyUsage, keyUsage, subjectAltName } from '../../src/pki/extension-builder.ts';
import { OID } from '../../src/pki/oids.ts';
import { readPem, toPem } from '../../src/pki/pem.ts';
import { caExtensions, DAY, makeCertificate, NOW, type TestCertificate } from '../pki/certificates.ts';

export interface Reply {
  /** Default: 200, or 400 with errors. */
  status?: number;
  data?: object;
  errors?: string[];
  /** Fields beside `data`; a string is the whole answer. */
  more?: object | string;
  headers?: Record<string, string>;
}
export type Fields = Readonly<Record<string, unknown>>;
type Answer = Reply | ((body: Fields, path: string) => Reply | Promise<Reply>);
/** By path without `/v1/`, or `*` for any other. A list is used in order, and its last reply repeats. */
export type Replies = Readonly<Record<string, Answer | Answer[]>>;

export const CA: TestCertificate = await makeCertificate({
  name: 'Home CA',
  extensions: caExtensions(0),
  notAfter: NOW + 3650 * DAY,
});
export const HEALTH = { initialized: true, sealed: false, standby: false, version: '1.20.0' };
export const ROLE = {
  allowed_domains: ['home'],
  allow_subdomains: true,
  allow_bare_domains: true,
  key_type: 'ec',
  key_bits: 256,
  max_ttl: 90 * 86_400,
  key_usage: ['DigitalSignature'],
  allow_any_name: true,
};

interface Signing {
  ca?: TestCertificate;
  /** Milliseconds. */
  aheadMs?: number;
  names?: string[];
  publicKey?: Buffer;
  usages?: string[];
}

/** Signs a request as it asks, but for these changes. */
export const signBy =
  ({ ca = CA, aheadMs = 0, names, publicKey, usages = [OID.serverAuth, OID.clientAuth] }: Signing = {}) =>
  async ({ csr, alt_names, ip_sans, ttl = 90 * 86_400 }: Fields): Promise<Reply> => {
    const list = (value: unknown) => String(value).split(',').filter(Boolean);
    const [info] = readSequence(readPem(String(csr))[0]?.der);
    const [, subject, key] = readSequence(info).map(({ raw }) => raw);
    const der = await buildCertificate(
      {
        issuer: ca.name,
        subject: subject ?? Buffer.alloc(0),
        notBefore: NOW - 30_000 + aheadMs,
        notAfter: NOW + Number.parseInt(String(ttl), 10) * 1000,
        publicKey: publicKey ?? key ?? Buffer.alloc(0),
        extensions: [
          ...[basicConstraints(false), keyUsage('digitalSignature'), extendedKeyUsage(...usages)],
          subjectAltName(names ?? list(alt_names), list(ip_sans)),
        ],
      },
      ca.key,
    );
    return { data: { certificate: toPem('CERTIFICATE', der), issuing_ca: ca.pem, ca_chain: [ca.pem] } };
  };

/** A Vault that is set up for pi1 and knows no other path. */
export const PREPARED: Replies = {
  'sys/health': { more: HEALTH },
  'auth/userpass/login/etcd-pi1': { more: { auth: { client_token: 's.of-pi1' } } },
  'auth/approle/login': { more: { auth: { client_token: 's.of-pi1' } } },
  'auth/token/lookup-self': { data: { policies: ['default', 'pi1'], display_name: 'userpass-etcd-pi1', ttl: 3600 } },
  'auth/token/revoke-self': { status: 204 },
  'sys/capabilities-self': ({ paths }) => ({
    data: Object.fromEntries((paths as string[]).map((path) => [path, [path.includes('/sign/') ? 'update' : 'read']])),
  }),
  'sys/internal/ui/mounts/pki': { data: { config: { max_lease_ttl: 3650 * 86_400 } } },
  'pki/roles/pi1': { data: ROLE },
  'pki/issuer/default/json': { data: { certificate: CA.pem, ca_chain: [CA.pem] } },
  'pki/sign/pi1': signBy(),
  '*': (_, path) => ({ status: 404, errors: [`no handler for route "${path}"`] }),
};
