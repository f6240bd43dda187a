/** Single fields of certificates: how they are written, read, and refused by Go. */
import { createHash, generateKeyPairSync } from 'node:crypto';
import { expect, it } from 'vitest';
import { getKeyAlgorithm, parseCertificates, parseChain } from '../../src/pki/certificate.ts';
import { buildRequest } from '../../src/pki/certificate-builder.ts';
import { readSequence } from '../../src/pki/der-reader.ts';
import {
  type Asn1,
  objectId,
  rawElement,
  sequence,
  setOf,
  tagged,
  taggedBytes,
  time,
  toDer,
  utf8String,
} from '../../src/pki/der-writer.ts';
import { type Extension, keyUsage, subjectAltName } from '../../src/pki/extension-builder.ts';
import { isCommonNameMatch, isValidForHost } from '../../src/pki/hostname.ts';
import { computeKeyIdentifier, exportPublicKey } from '../../src/pki/keys.ts';
import { findConstraintViolation } from '../../src/pki/name-constraints.ts';
import { OID } from '../../src/pki/oids.ts';
import { formatCertificateName } from '../../src/pki/problems.ts';
import { verifyLikeGo } from '../../src/pki/verify.ts';
import { type CertificateShape, caExtensions, makeCertificate, NOW } from './certificates.ts';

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
  ...{ id: OID.nameConstraints, critical: true },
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

it('critical name constraints are handled only for the types of names that Go knows', async () => {
  const check = async (limit: Asn1) => (await parse({ extensions: [limits(1, limit)] })).unhandledCritical;
  expect([await check(base(2, '61')), await check(base(8, '2a03'))]).toEqual([[], [OID.nameConstraints]]);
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

it.each([
  [nameOf(OID.organization, utf8String('Home')), '"O=Home"', 'Home'],
  [nameOf('1.2.3', utf8String('x')), '"1.2.3=x"', 'serial:255'],
  [toDer(sequence()), '"serial FF"', 'serial:255'],
])('a CA without a common name is named by what it has (%#)', async (subject, shown, inGo) => {
  const ca = await makeCertificate({ name: '', subject, serial: Uint8Array.of(0, 255), extensions: caExtensions() });
  expect(formatCertificateName(parseCertificates(ca.pem)[0])).toBe(shown);
  const { pem: leaf } = await makeCertificate({ name: 'pi1', issuer: ca, signer: plain.key });
  const result = verifyLikeGo({ leaf, roots: ca.pem, purpose: 'client', now: NOW });
  expect(result.ok ? '' : result.problems[0]?.go).toContain(`candidate authority certificate "${inGo}")`);
});

it('a certificate signed itself only with its own name and its own key', async () => {
  const other = await makeCertificate({ name: 'pi1' });
  const parsed = [await parse({}), await parse({ issuer: other }), await parse({ issuer: plain })];
  expect(parsed.map(({ info, version }) => [info.selfSigned, version])).toEqual([
    [true, 3],
    [false, 3],
    [false, 3],
  ]);
});

it('a chain of blanks is empty', () => expect(parseChain(' \n')).toEqual([]));

it.each([
  [['decipherOnly'], '0303070080'],
  [['keyCertSign', 'cRLSign'], '03020106'],
  [['digitalSignature', 'decipherOnly'], '0303078080'],
] as const)('the key usages %j are written in the shortest form, and read again', async (usages, hex) => {
  expect(keyUsage(...usages).value.toString('hex')).toBe(hex);
  expect((await parse({ extensions: [keyUsage(...usages)] })).info.keyUsage).toEqual(usages);
});

it('names that no certificate can carry are quoted', () => {
  expect(() => subjectAltName(['a b'], [])).toThrow('A certificate cannot carry the DNS name "a b".');
  expect(() => subjectAltName([], ['10.0'])).toThrow('"10.0" is not an IP address.');
});

it('serial numbers have 16 bytes and begin with the bits 01', async () => {
  for (const { info } of await Promise.all(Array.from({ length: 8 }, () => parse({}))))
    expect(info.serial).toMatch(/^[4-7][\dA-F]{31}$/);
});

it('a key identifier is the beginning of the hash of the key’s point', () => {
  const spki = exportPublicKey(plain.publicKey);
  expect(computeKeyIdentifier(spki)).toEqual(createHash('sha256').update(spki.subarray(-65)).digest().subarray(0, 20));
});

it.each([
  ['ecdsa-secp256k1', () => generateKeyPairSync('ec', { namedCurve: 'secp256k1' })],
  ['rsa-512', () => generateKeyPairSync('rsa', { modulusLength: 512 })],
])('a key is named %s', (name, generate) => expect(getKeyAlgorithm(generate().publicKey)).toBe(name));

it('a request has version 0, attributes in [0], and no parameters for ECDSA', async () => {
  const parts = { subject: plain.name, publicKey: exportPublicKey(plain.publicKey), extensions: [] };
  const [info, algorithm] = readSequence(await buildRequest(parts, plain.key));
  const [version, , , attributes] = readSequence(info);
  expect([version?.raw.toString('hex'), attributes?.tag, readSequence(algorithm).length]).toEqual(['020100', 0xa0, 1]);
});

it.each([
  [1949, 0x18],
  [1950, 0x17],
])('a time in %d has the tag %d', (year, tag) => expect(toDer(time(Date.UTC(year, 0)))[0]).toBe(tag));

it.each([
  ['*.home', 'pi1.home', true],
  ['pi1.home', 'pi1.home.lan', false],
  ['*.home', '*.home.', false],
  ['*.home', '*.home', true],
  ['pi1.*', 'pi1.*', true],
  ['pi1.*', 'pi1.*.', false],
  ['*.*', 'pi1.*', false],
  ['*.-odd', 'pi1.-odd', false],
  ['.', '.', false],
])('a certificate for %s is valid for %s: %s', (pattern, name, expected) => {
  expect(isValidForHost({ dnsNames: [pattern], ipAddresses: [] }, name)).toBe(expected);
});

it('an empty common name matches nothing', () => expect(isCommonNameMatch('', '.')).toBe(false));
