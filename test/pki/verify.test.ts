import { generateKeyPairSync } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { createCa, openCa } from '../../src/pki/ca.ts';
import { inspectCertificate } from '../../src/pki/certificate.ts';
import { subjectAltName } from '../../src/pki/extension-builder.ts';
import { issueLeaf } from '../../src/pki/leaf.ts';
import { verifyLikeGo } from '../../src/pki/verify.ts';
import { caExtensions, leafSpec, makeCertificate, NOW } from './certificates.ts';
import { cases } from './verify-cases.ts';
import { signed } from './verify-table.ts';

describe('verifyLikeGo', () => {
  it.each(cases)('reports $codes for $title', ({ input, codes }) => {
    const result = verifyLikeGo(input);
    expect(result.ok ? [] : result.problems.map(({ code }) => code)).toEqual(codes);
  });

  // After a change of a text: npx vitest run test/pki/verify.test.ts -u
  it('says of each certificate what is in the file, to users and as Go does', async () => {
    const texts = cases.flatMap(({ title, input }) => {
      const result = verifyLikeGo(input);
      return result.ok ? [] : [title, ...result.problems.flatMap(({ message, go }) => [`  ${message}`, `    ${go}`])];
    });
    await expect(`${texts.join('\n')}\n`).toMatchFileSnapshot('verify.txt');
  });

  it('returns the chain from the leaf to its CA', async () => {
    const ca = await createCa({ commonName: 'homelab', keyAlgorithm: 'ecdsa-p384', validityDays: 10, now: NOW });
    const { certificatePem: leaf } = await issueLeaf(openCa(ca), leafSpec(), NOW);
    const roots = ca.certificatePem;
    expect(verifyLikeGo({ leaf, roots, purpose: 'server', name: '::1', now: NOW })).toEqual({
      ok: true,
      chain: [leaf, roots].map((pem) => expect.objectContaining({ info: inspectCertificate(pem) })),
    });
  });

  it.each([
    [99, /^x509: certificate is valid for pi0\.home, pi1\.home, .*, pi98\.home, not etcd\.home$/],
    [100, /^x509: certificate is valid for 100 names, but none matched etcd\.home$/],
  ])('reports a wrong name as Go does for %i names', async (count, message) => {
    const names = Array.from({ length: count }, (_, index) => `pi${index}.home`);
    const { pem: leaf } = await makeCertificate({ name: 'pi', extensions: [subjectAltName(names, [])] });
    const result = verifyLikeGo({ leaf, roots: leaf, purpose: 'server', name: 'etcd.home', now: NOW });
    expect(result).toMatchObject({
      ok: false,
      problems: [{ code: 'name-mismatch', go: expect.stringMatching(message) }],
    });
  });

  const makeKeys = {
    ecdsa: () => generateKeyPairSync('ec', { namedCurve: 'prime256v1' }),
    rsa: () => generateKeyPairSync('rsa', { modulusLength: 1024 }),
    ed25519: () => generateKeyPairSync('ed25519'),
  };
  it.each([
    ['ecdsa', 'ecdsa', 'x509: ECDSA verification failure'],
    ['rsa', 'rsa', 'crypto/rsa: verification error'],
    ['ed25519', 'ed25519', 'x509: Ed25519 verification failure'],
    ['ed25519', 'rsa', 'specifies an Ed25519 public key, but have public key of type *rsa.PublicKey'],
    ['rsa', 'ecdsa', 'specifies an RSA public key, but have public key of type *ecdsa.PublicKey'],
  ] as const)(
    'reports as Go does a signature by %s where the trusted CA has another key, of %s',
    async (by, trusted, go) => {
      const { privateKey: key, publicKey } = makeKeys[trusted]();
      const roots = await makeCertificate({ name: 'root', sameKeyAs: { key, publicKey }, extensions: caExtensions() });
      const { pem: leaf } = await signed({ signer: makeKeys[by]().privateKey });
      const result = verifyLikeGo({ leaf, roots: roots.pem, purpose: 'server', now: NOW });
      expect(result.ok ? [] : result.problems.at(-1)?.go).toContain(go);
    },
  );

  it('gives up quickly on a bundle made to waste time', async () => {
    const [issuer, ...same] = await Promise.all(Array.from({ length: 150 }, () => makeCertificate({ name: 'root' })));
    const { pem: leaf } = await makeCertificate({ name: 'pi1', issuer });
    const roots = same.map(({ pem }) => pem).join('');
    const result = verifyLikeGo({ leaf, roots, purpose: 'client', now: NOW });
    expect(result).toMatchObject({ ok: false, problems: [{ code: 'too-many-checks' }, { code: 'issuer-not-ca' }] });
  });

  it('escapes control characters of names in its messages', async () => {
    const [{ pem: leaf }, { pem: roots }] = await Promise.all([
      makeCertificate({ name: 'evil\x1b[2J\u202ename' }),
      makeCertificate({ name: 'root' }),
    ]);
    expect(verifyLikeGo({ leaf, roots, purpose: 'client', now: NOW })).toMatchObject({
      ok: false,
      problems: [{ message: expect.stringContaining('"evil\\x1b[2J\\u{202e}name"') }],
    });
  });
});
