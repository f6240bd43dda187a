/**
 * Writes PKCS#12 (RFC 7292) as `openssl pkcs12 -export` of version 3 does: PBES2 with AES-256-CBC, the whole under an HMAC-SHA256.
 * node-forge's own writer takes RSA keys only.
 */

import { createHmac, hash, randomBytes } from 'node:crypto';
import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import {
  type Asn1,
  bmpString,
  integer,
  nullValue,
  objectId,
  octetString,
  rawSequence,
  sequence,
  setOf,
  tagged,
  taggedBytes,
  toDer,
} from './der-writer.ts';
import { OID } from './oids.ts';
import { encryptPbes2, encryptPkcs8 } from './pbes2.ts';
import { readPemCertificates } from './pem.ts';
import { deriveKey, encodePassword } from './pkcs12-kdf.ts';
import { hasMatchingKey, readPrivateKey } from './private-key.ts';

/**
 * The same for encryption and MAC, since an attacker targets the weaker one. Node has no fast implementation of the
 * MAC's derivation.
 */
const ITERATIONS = 100_000;

export interface Pkcs12Options {
  /** The leaf; intermediates may follow. */
  certificatePem: string;
  /** Unencrypted. A secret. */
  keyPem: string;
  caPem: string;
  /** Friendly name, which programs show after the import. */
  name: string;
  passphrase: string;
}

/** @throws WizardError `bad-input` when a file cannot be read or the passphrase is empty, `pki` when key and certificate do not match */
export function writePkcs12({ certificatePem, keyPem, caPem, name, passphrase }: Pkcs12Options): Buffer {
  if (passphrase === '')
    throw new WizardError('bad-input', t`A PKCS#12 file needs a passphrase.`, {
      why: t`Many applications will not import the file without one.`,
    });
  if (!hasMatchingKey(certificatePem, keyPem)) throw new WizardError('pki', t`The key does not match the certificate.`);
  const [leaf = Buffer.alloc(0), ...chain] = [...readPemCertificates(certificatePem), ...readPemCertificates(caPem)];
  // Programs match a key and its certificate by localKeyId.
  const localKeyId = hash('sha256', leaf, 'buffer').subarray(0, 20);
  const attributes = setOf(
    sequence(objectId(OID.friendlyName), setOf(bmpString(name))),
    sequence(objectId(OID.localKeyId), setOf(octetString(localKeyId))),
  );
  const certificates = sequence(certificateBag(leaf, attributes), ...chain.map((der) => certificateBag(der)));
  const { algorithm, encrypted } = encryptPbes2(toDer(certificates), passphrase, ITERATIONS);
  const key = rawSequence(encryptPkcs8(readPrivateKey(keyPem), passphrase, ITERATIONS));
  const encryptedData = sequence(integer(0), sequence(objectId(OID.data), algorithm, taggedBytes(0, encrypted)));
  // The content that the MAC covers: the encrypted certificates, then the "shrouded" (encrypted) key.
  const authenticatedSafe = toDer(
    sequence(
      sequence(objectId(OID.encryptedData), tagged(0, encryptedData)),
      dataContent(toDer(sequence(sequence(objectId(OID.shroudedKeyBag), tagged(0, key), attributes)))),
    ),
  );

  const salt = randomBytes(16);
  const password = encodePassword(passphrase);
  const options = { algorithm: 'sha256', password, salt, iterations: ITERATIONS, length: 32 };
  const mac = createHmac('sha256', deriveKey({ ...options, use: 'mac' }))
    .update(authenticatedSafe)
    .digest();
  const digest = sequence(sequence(objectId(OID.sha256), nullValue()), octetString(mac));
  const macData = sequence(digest, octetString(salt), integer(ITERATIONS));
  // 3 is the version of the format.
  return toDer(sequence(integer(3), dataContent(authenticatedSafe), macData));
}

const dataContent = (bytes: Buffer): Asn1 => sequence(objectId(OID.data), tagged(0, octetString(bytes)));
const certificateBag = (der: Buffer, ...attributes: Asn1[]): Asn1 => {
  const certificate = sequence(objectId(OID.x509Certificate), tagged(0, octetString(der)));
  return sequence(objectId(OID.certBag), tagged(0, certificate), ...attributes);
};
