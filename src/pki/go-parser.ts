/**
 * Certificates that OpenSSL reads and Go refuses to parse (crypto/x509 parser.go). Old tools, appliances and their CAs produce them;
 * a Go program that receives one in a handshake closes the connection.
 */
import { type Der, expectTag, readElements, readOid, readSequence, TAG } from './der-reader.ts';
import { OID } from './oids.ts';

export interface CertificateFields {
  /** Content of the INTEGER. */
  serial: Buffer;
  /** The signature algorithm that is signed, and the one next to the signature. */
  innerAlgorithm: Der | undefined;
  outerAlgorithm: Der | undefined;
  /** DER. */
  issuer: Buffer;
  subject: Buffer;
  publicKey: Der | undefined;
  /** Object identifiers, in order. */
  extensionIds: readonly string[];
}

/** @returns Go's message; undefined when no check here fails. @throws DerError */
export function findParseError(fields: CertificateFields): string | undefined {
  const { serial, innerAlgorithm, outerAlgorithm, issuer, subject, publicKey, extensionIds } = fields;
  if ((serial[0] ?? 0) >= 0x80) return 'x509: negative serial number';
  if (outerAlgorithm === undefined || innerAlgorithm?.raw.equals(outerAlgorithm.raw) !== true)
    return "x509: inner and outer signature algorithm identifiers don't match";
  const duplicate = extensionIds.find((id, index) => extensionIds.indexOf(id) < index);
  return (
    findNameError(issuer) ??
    findNameError(subject) ??
    findKeyError(publicKey) ??
    (duplicate === undefined ? undefined : `x509: certificate contains duplicate extension with OID "${duplicate}"`)
  );
}

function findNameError(rawName: Buffer): string | undefined {
  for (const set of readSequence(rawName)) {
    for (const pair of readElements(expectTag(set, TAG.set).content)) {
      const [, value] = readSequence(pair);
      const error = value && findStringError(value);
      if (error) return `x509: invalid RDNSequence: invalid attribute value: ${error}`;
    }
  }
  return undefined;
}

const NUMERIC_STRING = 0x12;
const PRINTABLE_STRING = 0x13;
const TELETEX_STRING = 0x14;
const IA5_STRING = 0x16;

/** Go's parseASN1String. It allows `*` and `&` in a PrintableString, since many certificates have them. */
function findStringError({ tag, content }: Der): string | undefined {
  const text = content.toString('latin1');
  if (tag === PRINTABLE_STRING)
    return /^[A-Za-z0-9'()+,\-./ :=?*&]*$/.test(text) ? undefined : 'invalid PrintableString';
  if (tag === IA5_STRING) return content.some((byte) => byte >= 0x80) ? 'invalid IA5String' : undefined;
  if (tag === NUMERIC_STRING) return /^[0-9 ]*$/.test(text) ? undefined : 'invalid NumericString';
  // Text that is not valid UTF-8 or UCS-2 is refused by OpenSSL already.
  return tag === TAG.utf8 || tag === TAG.bmp || tag === TELETEX_STRING ? undefined : `unsupported string type: ${tag}`;
}

/** secp224r1, prime256v1, secp384r1, secp521r1. */
const CURVES = new Set(['1.3.132.0.33', '1.2.840.10045.3.1.7', '1.3.132.0.34', '1.3.132.0.35']);

const DER_NULL = Buffer.from([5, 0]);

function findKeyError(publicKey: Der | undefined): string | undefined {
  const [algorithm, bits] = readSequence(publicKey);
  const [id, parameters] = readSequence(algorithm);
  const type = readOid(id);
  if (type === OID.rsaKey)
    return parameters?.raw.equals(DER_NULL) ? undefined : 'x509: RSA key missing NULL parameters';
  if (type !== OID.ecKey) return undefined;
  if (parameters?.tag !== TAG.oid) return 'x509: invalid ECDSA parameters';
  if (!CURVES.has(readOid(parameters))) return 'x509: unsupported elliptic curve';
  // 4 marks an uncompressed point; 2 and 3 have one coordinate and a sign.
  return expectTag(bits, TAG.bitString).content[1] === 4 ? undefined : 'ecdsa: invalid uncompressed public key';
}
