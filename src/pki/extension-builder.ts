/** Builds the extensions of certificates and requests (RFC 5280, 4.2). */

import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { bitString, boolean, integer, objectId, octetString, sequence, taggedBytes, toDer } from './der-writer.ts';
import { parseIp } from './ip.ts';
import { KEY_USAGES, type KeyUsageName, OID } from './oids.ts';

export interface Extension {
  id: string;
  critical: boolean;
  /** DER of the extension's own structure. */
  value: Buffer;
}

/** @param pathLength how many CAs may be between this one and a leaf; undefined for no limit */
export function basicConstraints(ca: boolean, pathLength?: number): Extension {
  const value = ca ? sequence(boolean(true), ...(pathLength === undefined ? [] : [integer(pathLength)])) : sequence();
  return { id: OID.basicConstraints, critical: true, value: toDer(value) };
}

export function keyUsage(...names: KeyUsageName[]): Extension {
  const positions = names.map((name) => KEY_USAGES.indexOf(name));
  const last = Math.max(...positions);
  // Each usage is one bit, counted from the highest bit of the first byte.
  const bytes = new Uint8Array((last >> 3) + 1);
  for (const bit of positions) bytes[bit >> 3] = (bytes[bit >> 3] ?? 0) | (0x80 >> (bit & 7));
  // DER ends a named bit list with its last set bit.
  return { id: OID.keyUsage, critical: true, value: toDer(bitString(bytes, 7 - (last & 7))) };
}

export const extendedKeyUsage = (...ids: string[]): Extension => ({
  id: OID.extendedKeyUsage,
  critical: false,
  value: toDer(sequence(...ids.map(objectId))),
});
export const subjectKeyId = (identifier: Buffer): Extension => ({
  id: OID.subjectKeyIdentifier,
  critical: false,
  value: toDer(octetString(identifier)),
});
export const authorityKeyId = (identifier: Buffer): Extension => ({
  id: OID.authorityKeyIdentifier,
  critical: false,
  value: toDer(sequence(taggedBytes(0, identifier))),
});

/** @throws WizardError `pki` for a name or address that no certificate can carry */
export function subjectAltName(dnsNames: readonly string[], ipAddresses: readonly string[]): Extension {
  const dns = dnsNames.map((name) => {
    if (!/^[\x21-\x7e]+$/.test(name))
      throw new WizardError('pki', t`A certificate cannot include the DNS name ${JSON.stringify(name)}.`, {
        why: t`DNS names in certificates must be ASCII. Use the "xn--" form for internationalized names.`,
      });
    // In a GeneralName, `[2]` is a DNS name and `[7]` an IP address.
    return taggedBytes(2, Buffer.from(name, 'latin1'));
  });
  const ips = ipAddresses.map((address) => {
    const bytes = parseIp(address);
    if (bytes === undefined) throw new WizardError('pki', t`${JSON.stringify(address)} is not an IP address.`);
    return taggedBytes(7, bytes);
  });
  return { id: OID.subjectAltName, critical: false, value: toDer(sequence(...dns, ...ips)) };
}
