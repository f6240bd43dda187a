/**
 * Creates signing requests, signs them and renews CAs in Node. A run uses this where the printed steps use openssl on
 * this computer.
 */

import { createPublicKey, type KeyObject } from 'node:crypto';
import { DAY_MS } from '../../../base/time.ts';
import { signCertificate } from '../../../pki/ca.ts';
import { buildCertificate, buildName, buildRequest } from '../../../pki/certificate-builder.ts';
import { expectTag, readOctets, readOid, readSequence, TAG } from '../../../pki/der-reader.ts';
import { sequence, taggedBytes, toDer } from '../../../pki/der-writer.ts';
import { basicConstraints, type Extension, extendedKeyUsage, keyUsage } from '../../../pki/extension-builder.ts';
import { parseIp } from '../../../pki/ip.ts';
import { exportPublicKey } from '../../../pki/keys.ts';
import { OID } from '../../../pki/oids.ts';
import { readPem, toPem } from '../../../pki/pem.ts';
import type { StoredCertificate } from '../plan/certificates.ts';
import type { Issuance } from '../plan/change.ts';
import { CA_DAYS } from '../plan/identity.ts';

/** The ASN.1 tags of GeneralName (RFC 5280, 4.2.1.6), by openssl's prefixes. */
const NAME_TAGS: Readonly<Record<string, number>> = { email: 1, dns: 2, uri: 6, ip: 7 };
const DNS_TAG = 2;

/** The request has the previous certificate's subject. Without one, `subject` is "/CN=name" or "/O=name". */
export async function createRequest({ previous, subject }: Issuance, key: KeyObject): Promise<string> {
  const commonName = subject.slice(subject.indexOf('=') + 1);
  // With `anonymous`, the name is written as the organization, and there is no common name.
  const rawSubject = previous?.rawSubject ?? buildName({ commonName, anonymous: subject.startsWith('/O=') });
  const publicKey = exportPublicKey(createPublicKey(key));
  const parts = { subject: rawSubject, publicKey, extensions: [keyUsage('digitalSignature')] };
  return toPem('CERTIFICATE REQUEST', await buildRequest(parts, key));
}

/** Only the subject and the public key come from the request. */
export function signRequest(request: string, issuance: Issuance, key: KeyObject, now: number): Promise<string> {
  const { signer, names, usages, keyUsages, days } = issuance;
  const [content] = readSequence(readPem(request, 'CSR')[0]?.der);
  // CertificationRequestInfo: version, subject, public key.
  const [, subject, keyInfo] = readSequence(content);
  const publicKey = createPublicKey({ key: expectTag(keyInfo, TAG.sequence).raw, format: 'der', type: 'spki' });
  const extensions = [
    basicConstraints(false),
    keyUsage(...keyUsages),
    extendedKeyUsage(...usages.map((usage) => (usage === 'serverAuth' ? OID.serverAuth : OID.clientAuth))),
    ...(names.length > 0 ? [encodeNames(names)] : []),
  ];
  // `signCertificate` lets no certificate outlive its issuer. An expired CA is renewed by the same repair, so its new
  // end of validity counts.
  const notAfter = signer.info.notAfter > now ? signer.info.notAfter : now + CA_DAYS * DAY_MS;
  const certificate = { ...signer, info: { ...signer.info, notAfter } };
  return signCertificate(
    { certificate, key, chain: [] },
    { subject: expectTag(subject, TAG.sequence).raw, publicKey, validityDays: days, now, extensions },
  );
}

/** @param names in openssl's form: "DNS:pi1", "IP:10.0.11.1" */
function encodeNames(names: readonly string[]): Extension {
  const encoded = names.map((name) => {
    const kind = name.slice(0, name.indexOf(':')).toLowerCase();
    const value = name.slice(kind.length + 1);
    const generalNameTag = NAME_TAGS[kind] ?? DNS_TAG;
    return taggedBytes(generalNameTag, (kind === 'ip' ? parseIp(value) : undefined) ?? Buffer.from(value));
  });
  return { id: OID.subjectAltName, critical: false, value: toDer(sequence(...encoded)) };
}

/** Renews a self-signed CA with its own key. It keeps the serial number and the extensions, to which issued certificates may refer. */
export async function renewCa(ca: StoredCertificate, key: KeyObject, now: number): Promise<string> {
  const fields = readSequence(readSequence(ca.x509.raw)[0]);
  // The tag [3] marks the list of extensions in a TBSCertificate.
  const list = fields.find(({ tag }) => tag === 0xa3);
  const extensions = (list ? readSequence(list.content) : []).map((extension) => {
    // Extension: ID, an optional "critical" flag, value.
    const [id, ...rest] = readSequence(extension);
    return { id: readOid(id), critical: rest.length > 1, value: readOctets(rest.at(-1)) };
  });
  const der = await buildCertificate(
    {
      serial: fields.find(({ tag }) => tag === TAG.integer)?.content,
      issuer: ca.rawSubject,
      subject: ca.rawSubject,
      notBefore: now - DAY_MS,
      notAfter: now + CA_DAYS * DAY_MS,
      publicKey: exportPublicKey(ca.publicKey),
      // A version 1 CA has no extensions, and as version 3 it has to say that it is a CA.
      extensions: ca.version < 3 ? [basicConstraints(true)] : extensions,
    },
    key,
  );
  return toPem('CERTIFICATE', der);
}
