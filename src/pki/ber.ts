/**
 * Converts BER to DER, so that der-reader.ts can read it. Apple's and some Java programs write PKCS#12 in BER, and
 * streaming programs PKCS#7: with indefinite lengths, and with octet strings in pieces. node-forge limits the nesting
 * to 256 levels (`asn1.maxDepth`).
 */

import forge from 'node-forge/lib/asn1.js';
import { type Asn1, toDer } from './der-writer.ts';

/** @throws Error when the bytes are cut off, followed by more, or nested too deep */
export const berToDer = (ber: Buffer): Buffer =>
  toDer(joinPieces(forge.fromDer(ber.toString('latin1'), { decodeBitStrings: false })));

/** Joins each octet string that is split into pieces. In node-forge, a primitive element has a string as its value. */
function joinPieces(node: Asn1): Asn1 {
  if (typeof node.value === 'string') return node;
  const parts = node.value.map(joinPieces);
  const isOctetString = node.tagClass === forge.Class.UNIVERSAL && node.type === forge.Type.OCTETSTRING;
  return isOctetString
    ? forge.create(node.tagClass, node.type, false, parts.map(({ value }) => value).join(''))
    : { ...node, value: parts };
}
