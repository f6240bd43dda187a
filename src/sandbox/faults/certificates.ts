/** Issues faulty certificates that src/pki refuses to create. */
import { createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { type CaMaterials, openCa } from '../../pki/ca.ts';
import { buildCertificate, buildName } from '../../pki/certificate-builder.ts';
import {
  bigInteger,
  bitString,
  integer,
  objectId,
  rawSequence,
  sequence,
  tagged,
  taggedBytes,
  time,
  toDer,
} from '../../pki/der-writer.ts';
import {
  authorityKeyId,
  basicConstraints,
  type Extension,
  extendedKeyUsage,
  keyUsage,
  subjectAltName,
  subjectKeyId,
} from '../../pki/extension-builder.ts';
import { computeKeyIdentifier, exportPrivateKey, exportPublicKey } from '../../pki/keys.ts';
import { OID } from '../../pki/oids.ts';
import { toPem } from '../../pki/pem.ts';

const DAY_MS = 86_400_000;

/** A certificate and key that are used to sign other certificates, even if the certificate is not a CA. */
export interface Signer {
  pem: string;
  key: KeyObject;
  /** DER of its name. */
  subject: Buffer;
}

/** The properties of a certificate to issue. */
export interface CertificateShape {
  commonName?: string;
  /** DER of a name, to copy another one byte for byte. */
  subject?: Buffer;
  dns?: readonly string[];
  ips?: readonly string[];
  /** By default both, as peers need them. Empty: no extension, which allows all usages. */
  usages?: readonly ('serverAuth' | 'clientAuth')[];
  /** Days from now; by default from yesterday to next year. */
  from?: number;
  until?: number;
  /** By default self-signed. */
  issuer?: Signer;
  /** Makes it a CA certificate, which ignores `dns`, `ips` and `usages`. */
  ca?: boolean;
  /** Signs with SHA-1, which needs an issuer with an RSA key. */
  sha1?: boolean;
  /** Generates an RSA key instead of an EC key on `curve`. */
  rsa?: boolean;
  curve?: string;
  extensions?: readonly Extension[];
  serial?: Uint8Array;
  /** An existing key, so that certificates which it signed before stay valid. */
  key?: KeyObject;
}

export type IssuedCertificate = Signer & { keyPem: string };

export function openSigner(materials: CaMaterials): IssuedCertificate {
  const { certificate, key } = openCa(materials);
  return { pem: materials.certificatePem, key, keyPem: materials.keyPem, subject: certificate.rawSubject };
}

/** Issues a certificate with exactly this shape; by default a valid one for loopback. */
export async function issueCertificate(shape: CertificateShape = {}): Promise<IssuedCertificate> {
  const { dns = ['localhost'], ips = ['127.0.0.1'], usages = ['serverAuth', 'clientAuth'], issuer, ca = false } = shape;
  const key = shape.key ?? generateKey(shape);
  const publicKey = exportPublicKey(createPublicKey(key));
  const subject = shape.subject ?? buildName({ commonName: shape.commonName ?? 'm3' });
  const now = Date.now();
  const der = await buildCertificate(
    {
      issuer: issuer?.subject ?? subject,
      subject,
      notBefore: now + (shape.from ?? -1) * DAY_MS,
      notAfter: now + (shape.until ?? 365) * DAY_MS,
      publicKey,
      extensions: [
        basicConstraints(ca),
        ...(ca
          ? [keyUsage('keyCertSign', 'cRLSign')]
          : [
              keyUsage('digitalSignature'),
              ...(usages.length === 0 ? [] : [extendedKeyUsage(...usages.map((usage) => OID[usage]))]),
              ...(dns.length + ips.length === 0 ? [] : [subjectAltName(dns, ips)]),
            ]),
        ...(shape.extensions ?? []),
        subjectKeyId(computeKeyIdentifier(publicKey)),
        authorityKeyId(computeKeyIdentifier(issuer ? exportPublicKey(createPublicKey(issuer.key)) : publicKey)),
      ],
      serial: shape.serial,
    },
    issuer?.key ?? key,
    shape.sha1 ? 'sha1' : undefined,
  );
  return { pem: toPem('CERTIFICATE', der), key, keyPem: exportPrivateKey(key), subject };
}

const generateKey = ({ rsa, curve = 'prime256v1' }: CertificateShape): KeyObject =>
  rsa
    ? generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey
    : generateKeyPairSync('ec', { namedCurve: curve }).privateKey;

/** A revocation list (RFC 5280, 5.1) in DER, as etcd requires it. The issuer needs a P-256 key, as the embedded CA has. */
export function issueCrl(issuer: Signer, serials: readonly Uint8Array[]): Buffer {
  const now = Date.now();
  const algorithm = () => sequence(objectId(OID.ecdsaWithSha256));
  const list = sequence(
    integer(1), // version 2
    algorithm(),
    rawSequence(issuer.subject),
    time(now - DAY_MS), // thisUpdate
    time(now + DAY_MS), // nextUpdate
    sequence(...serials.map((serial) => sequence(bigInteger(serial), time(now - DAY_MS)))),
  );
  return toDer(sequence(list, algorithm(), bitString(sign('sha256', toDer(list), issuer.key))));
}

/** RFC 5280, 4.2.1.10: allows only DNS names below this one. */
export const buildNameConstraint = (domain: string): Extension => ({
  id: OID.nameConstraints,
  critical: true,
  // Tag 0 is permittedSubtrees, and tag 2 is dNSName.
  value: toDer(sequence(tagged(0, sequence(taggedBytes(2, Buffer.from(domain, 'latin1')))))),
});

export const issueCa = (shape: CertificateShape & { commonName: string }): Promise<IssuedCertificate> =>
  issueCertificate({ ca: true, ...shape });
