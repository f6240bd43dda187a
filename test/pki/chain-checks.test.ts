/** Single checks of a chain, for certificates that the project's own code cannot build. */
import { generateKeyPairSync } from 'node:crypto';
import { expect, it } from 'vitest';
import { type Certificate, parseCertificates } from '../../src/pki/certificate.ts';
import { findConstraintViolation } from '../../src/pki/name-constraints.ts';
import { findSignatureProblem } from '../../src/pki/signature-check.ts';
import { findValidityProblem } from '../../src/pki/validity-check.ts';
import { caExtensions, makeCertificate, NOW } from './certificates.ts';

const [ca] = parseCertificates((await makeCertificate({ name: 'ca', extensions: caExtensions() })).pem);
const change = (info: Partial<Certificate['info']>, more: Partial<Certificate> = {}): Certificate => ({
  ...ca,
  ...more,
  info: { ...ca.info, ...info },
});

it('a signature by an unknown algorithm is refused', () => {
  expect(findSignatureProblem(change({ signatureAlgorithm: '1.2.156.10197.1.501' }), ca)).toMatchObject({
    code: 'weak-signature',
    message: '"ca" is signed with an algorithm that Go does not support: 1.2.156.10197.1.501.',
    go: 'x509: cannot verify signature: algorithm unimplemented',
  });
});

it('a certificate of version 1 may be a root, but no intermediate', () => {
  const old = change({ isCa: false }, { version: 1, hasBasicConstraints: false });
  expect([findSignatureProblem(ca, old), findValidityProblem(old, 'root', [ca], NOW)]).toEqual([undefined, undefined]);
  for (const intermediate of [old, change({ isCa: false })])
    expect(findValidityProblem(intermediate, 'intermediate', [ca], NOW)).toMatchObject({
      code: 'issuer-not-ca',
      message: '"ca" cannot sign certificates: its basic constraints lack CA:TRUE.',
      go: 'x509: certificate is not authorized to sign other certificates',
    });
});

it('a path length above 0 is named with the number of CAs below it', () => {
  const check = (below: number) =>
    findValidityProblem(change({ pathLength: 2 }), 'root', Array(below + 1).fill(ca), NOW);
  expect(check(2)).toBeUndefined();
  expect(check(3)?.message).toBe('"ca" allows at most 2 CAs between itself and a leaf certificate, but there are 3.');
});

it.each([
  [500, undefined],
  [501, 'more than 250000 comparisons of names with constraints'],
])('500 constraints are compared with %d names: %s', (count, expected) => {
  const ip = [Buffer.alloc(8)];
  const nameConstraints = { permitted: { dns: Array(498).fill(''), ip }, excluded: { dns: ['lan'], ip: [] } };
  const leaf = change({ dnsNames: Array(count - 1).fill('pi1'), ipAddresses: ['10.0.11.1'] }, { rawSan: Buffer.of() });
  expect(findConstraintViolation([leaf, change({}, { nameConstraints })])).toBe(expected);
});

it.each([
  ['secp256k1', () => generateKeyPairSync('ec', { namedCurve: 'secp256k1' })],
  ['ed448', () => generateKeyPairSync('ed448')],
])('a key of the kind %s signs nothing', async (kind, generate) => {
  await expect(makeCertificate({ name: 'pi1', signer: generate().privateKey })).rejects.toMatchObject({
    code: 'pki',
    message: `The CA key is of a type that Go’s TLS library does not support: ${kind}.`,
    next: ['Use an RSA key, or a P-256, P-384 or P-521 EC key.'],
  });
});
