/** Which problem comes first where several CAs have the issuer's name: Go reports only that one. */
import { expect, it } from 'vitest';
import { sequence, tagged, taggedBytes, toDer } from '../../src/pki/der-writer.ts';
import { basicConstraints, extendedKeyUsage, keyUsage, subjectKeyId } from '../../src/pki/extension-builder.ts';
import { OID } from '../../src/pki/oids.ts';
import { verifyLikeGo } from '../../src/pki/verify.ts';
import { type CertificateShape, caExtensions, makeCertificate, NOW } from './certificates.ts';
import { leaf, root } from './verify-table.ts';

async function verify(...shapes: Partial<CertificateShape>[]) {
  const cas = await Promise.all(shapes.map((shape) => makeCertificate({ name: 'root', sameKeyAs: root, ...shape })));
  const result = verifyLikeGo({
    leaf: leaf.pem,
    roots: cas.map(({ pem }) => pem).join(''),
    purpose: 'client',
    now: NOW,
  });
  return result.ok ? [] : result.problems.map(({ code }) => code);
}

it('CAs are tried with the matching key identifier first, then without one, then with another', async () => {
  const another = { keyIds: false, extensions: [basicConstraints(false), subjectKeyId(Buffer.of(1))] };
  const none = { keyIds: false, extensions: [basicConstraints(true), keyUsage('cRLSign')] };
  const matching = { extensions: caExtensions(), notAfter: NOW - 1000 };
  expect(await verify(another, none, matching)).toEqual(['ca-expired', 'issuer-key-usage', 'issuer-not-ca']);
});

it('a violated name constraint comes before an unfit usage of another chain', async () => {
  const value = toDer(sequence(tagged(0, sequence(taggedBytes(2, Buffer.from('lan'))))));
  const forLan = { extensions: [...caExtensions(), { id: OID.nameConstraints, critical: true, value }] };
  const forServers = { extensions: [...caExtensions(), extendedKeyUsage(OID.serverAuth)] };
  expect(await verify(forServers, forLan)).toEqual(['name-constraint', 'incompatible-usage']);
});

it('problems of one kind are all listed, but each only once', async () => {
  const limitedTo = (usage: string) => ({ extensions: [...caExtensions(), extendedKeyUsage(usage)] });
  const usages = [OID.serverAuth, OID.serverAuth, '1.2.3'];
  expect(await verify(...usages.map(limitedTo))).toEqual(['incompatible-usage', 'incompatible-usage']);
});

it.each([
  [100, 'unknown-authority'],
  [101, 'too-many-checks'],
])('of %d CAs that may not sign, the report is %s', async (count, code) => {
  expect((await verify(...Array.from({ length: count }, () => ({}))))[0]).toBe(code);
});
