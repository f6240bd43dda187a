/** Single fields of certificates: how they are written, read, and refused by Go. */
import { expect, it } from 'vitest';
import { parseCertificates } from '../../src/pki/certificate.ts';
import {
  type Asn1,
  objectId,
  rawElement,
  sequence,
  setOf,
  tagged,
  taggedBytes,
  toDer,
} from '../../src/pki/der-writer.ts';
import { type Extension, keyUsage, subjectAltName } from '../../src/pki/extension-builder.ts';
import { findConstraintViolation } from '../../src/pki/name-constraints.ts';
import { OID } from '../../src/pki/oids.ts';
import { type CertificateShape, makeCertificate } from './certificates.ts';

const plain = await makeCertificate({ name: 'plain' });
const parse = async (shape: Partial<CertificateShape>) =>
  parseCertificates((await makeCertificate({ name: 'pi1', sameKeyAs: plain, ...shape })).pem)[0];
const nameOf = (id: string, value: Asn1) => toDer(sequence(setOf(sequence(objectId(id), value))));
const textOf = (tag: number, hex: string) => nameOf(OID.commonName, rawElement(tag, Buffer.from(hex, 'hex')));
const base = (type: number, hex: string) => taggedBytes(type, Buffer.from(hex, 'hex'));
const names = (...bases: Asn1[]): Extension => ({
  id: OID.subjectAltName,
  critical: true,
  value: toDer(sequence(...bases)),
});
/** @param list 0: permitted, 1: excluded */
const limits = (list: number, ...bases: Asn1[]): Extension => ({
  id: OID.nameConstraints,
  critical: true,
  value: toDer(sequence(tagged(list, ...bases.map((each) => sequence(each))))),
});
const IPV6_RANGE = `20010db8${'0'.repeat(24)}ffffffff${'0'.repeat(24)}`;
const BAD_NAME = 'invalid RDNSequence: invalid attribute value:';

it.each<[string | undefined, Partial<CertificateShape>]>([
  [`${BAD_NAME} invalid IA5String`, { issuer: plain, subject: textOf(0x16, '80') }],
  [`${BAD_NAME} invalid PrintableString`, { issuer: { ...plain, name: textOf(0x13, '5f') } }],
  [`${BAD_NAME} invalid NumericString`, { subject: textOf(0x12, '61') }],
  [undefined, { subject: textOf(0x12, '312032') }],
  [undefined, { subject: textOf(0x16, '7f') }],
  [undefined, { subject: textOf(0x14, 'fc') }],
  [`${BAD_NAME} unsupported string type: 28`, { subject: textOf(0x1c, '00000070') }],
  ['SAN dNSName is malformed', { extensions: [names(base(2, '61'), base(2, '80'))] }],
  ['cannot parse IP address of length 3', { extensions: [names(base(7, 'c0a800'))] }],
  ['IP constraint contained value of length 4', { extensions: [limits(1, base(2, '61'), base(7, '0a000000'))] }],
  ['IP constraint contained invalid mask ff7f0000', { extensions: [limits(0, base(7, '0a000000ff7f0000'))] }],
  [undefined, { extensions: [limits(0, base(7, IPV6_RANGE), base(7, '0a000000ffe00000'))] }],
  [
    'authority info access incorrectly marked critical',
    { extensions: [{ id: OID.authorityInfoAccess, critical: true, value: toDer(sequence()) }] },
  ],
  [
    'certificate contains duplicate extension with OID "2.5.29.15"',
    { extensions: [keyUsage('cRLSign'), keyUsage('cRLSign')] },
  ],
])('Go’s reason to refuse a certificate is %s (%#)', async (reason, shape) => {
  expect((await parse(shape)).malformed).toBe(reason && `x509: ${reason}`);
});

it.each([
  [limits(1, base(7, '0a000000ffe00000')), 'IP address "10.0.11.1" is excluded by constraint "10.0.0.0/11"'],
  [limits(1, base(7, IPV6_RANGE)), 'IP address "2001:db8::1" is excluded by constraint "2001:db8::/32"'],
  [limits(0, taggedBytes(2, Buffer.from('lan'))), 'DNS name "pi1.HOME" is not permitted by any constraint'],
  [limits(0, taggedBytes(2, Buffer.from('home'))), undefined],
])('name constraints bind the certificates below a CA, but not the CA (%#)', async (limit, expected) => {
  const ca = await parse({ extensions: [limit, subjectAltName(['pi1.HOME'], ['10.0.11.1', '2001:db8::1'])] });
  expect([findConstraintViolation([ca, ca]), findConstraintViolation([ca])]).toEqual([expected, undefined]);
});
