/** Builds certificates (RFC 5280) and signing requests (RFC 2986). node:crypto signs them, since node-forge signs with RSA keys only. */

import { sign as cryptoSign, type KeyObject, randomBytes } from 'node:crypto';
import { promisify } from 'node:util';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import {
  type Asn1,
  bigInteger,
  bitString,
  boolean,
  integer,
  nullValue,
  objectId,
  octetString,
  rawSequence,
  sequence,
  setOf,
  tagged,
  time,
  toDer,
  utf8String,
} from './der-writer.ts';
import type { Extension } from './extension-builder.ts';
import { OID } from './oids.ts';
import type { LeafSpec } from './types.ts';

const sign = promisify(cryptoSign);

/**
 * Builds a DER Name: organization before common name, as openssl and Go order them, both as UTF8String (RFC 5280,
 * 4.1.2.4). An `anonymous` name has no common name: that text is written as the organization instead.
 */
export function buildName({
  commonName,
  organization,
  anonymous,
}: Pick<LeafSpec, 'commonName' | 'organization' | 'anonymous'>): Buffer {
  const attribute = (id: string, text: string) => setOf(sequence(objectId(id), utf8String(text)));
  if (anonymous) return toDer(sequence(attribute(OID.organization, commonName)));
  return toDer(
    sequence(
      ...(organization ? [attribute(OID.organization, organization)] : []),
      attribute(OID.commonName, commonName),
    ),
  );
}

export interface CertificateParts {
  /** DER Names. The issuer's is the CA's subject byte for byte, since Go compares the bytes. */
  issuer: Buffer;
  subject: Buffer;
  /** Epoch milliseconds. */
  notBefore: number;
  notAfter: number;
  /** DER SubjectPublicKeyInfo. */
  publicKey: Buffer;
  extensions: readonly Extension[];
  serial?: Uint8Array;
}

/**
 * Builds a version 3 certificate as DER, signed with the CA's key off the main thread.
 * @param weakHash a signature that Go refuses since 1.18, for practice clusters and tests; the signer needs an RSA key
 */
export function buildCertificate(parts: CertificateParts, signer: KeyObject, weakHash?: 'sha1'): Promise<Buffer> {
  return signDer(signer, weakHash, (algorithm) =>
    sequence(
      // Version 3 is encoded as 2.
      tagged(0, integer(2)),
      bigInteger(parts.serial ?? createSerial()),
      algorithm,
      rawSequence(parts.issuer),
      sequence(time(parts.notBefore), time(parts.notAfter)),
      rawSequence(parts.subject),
      rawSequence(parts.publicKey),
      tagged(3, extensionList(parts.extensions)),
    ),
  );
}

/** Builds a PKCS#10 request as DER, signed with the key that it is for. */
export function buildRequest(
  parts: Pick<CertificateParts, 'subject' | 'publicKey' | 'extensions'>,
  key: KeyObject,
): Promise<Buffer> {
  const attributes = tagged(0, sequence(objectId(OID.extensionRequest), setOf(extensionList(parts.extensions))));
  return signDer(key, undefined, () =>
    sequence(integer(0), rawSequence(parts.subject), rawSequence(parts.publicKey), attributes),
  );
}

/**
 * 16 bytes, positive, with 126 random bits, so that serials never collide, even between CAs or after records were lost.
 * RFC 5280, 4.1.2.2 allows 20 bytes; the CA/Browser Forum requires 64 random bits.
 */
function createSerial(): Buffer {
  const serial = randomBytes(16);
  // The top bit is cleared, which makes it positive. The next is set, which fixes its length.
  serial[0] = ((serial[0] ?? 0) & 0x3f) | 0x40;
  return serial;
}

/** Signs the body that `build` returns, and wraps it with the algorithm and the signature. */
async function signDer(
  key: KeyObject,
  weakHash: 'sha1' | undefined,
  build: (algorithm: Asn1) => Asn1,
): Promise<Buffer> {
  const { id, hash } = weakHash === 'sha1' ? { id: OID.sha1WithRsa, hash: 'sha1' } : getSignatureAlgorithm(key);
  // RSA needs NULL parameters, ECDSA and Ed25519 none (RFC 4055, 5758, 8410); Go refuses anything else.
  const algorithm = sequence(objectId(id), ...(key.asymmetricKeyType === 'rsa' ? [nullValue()] : []));
  const body = build(algorithm);
  const signature = await sign(hash, toDer(body), key);
  return toDer(sequence(body, algorithm, bitString(signature)));
}

/** The hash matches the curve's strength. @throws WizardError `pki` */
export function getSignatureAlgorithm(key: KeyObject): { id: string; hash: string | null } {
  const { namedCurve } = key.asymmetricKeyDetails ?? {};
  if (key.asymmetricKeyType === 'rsa') return { id: OID.sha256WithRsa, hash: 'sha256' };
  if (key.asymmetricKeyType === 'ed25519') return { id: OID.ed25519, hash: null };
  if (namedCurve === 'prime256v1') return { id: OID.ecdsaWithSha256, hash: 'sha256' };
  if (namedCurve === 'secp384r1') return { id: OID.ecdsaWithSha384, hash: 'sha384' };
  if (namedCurve === 'secp521r1') return { id: OID.ecdsaWithSha512, hash: 'sha512' };
  throw new WizardError(
    'pki',
    t`The CA key is of a type that Go’s TLS library does not support: ${namedCurve ?? key.asymmetricKeyType ?? t`unknown`}.`,
    { next: [t`Use an RSA key, or a P-256, P-384 or P-521 EC key.`] },
  );
}

const extensionList = (extensions: readonly Extension[]): Asn1 =>
  sequence(
    ...extensions.map(({ id, critical, value }) =>
      sequence(objectId(id), ...(critical ? [boolean(true)] : []), octetString(value)),
    ),
  );
