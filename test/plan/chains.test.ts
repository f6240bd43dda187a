/** The way from a certificate to its CA. */
import { expect, it } from 'vitest';
import type { CertificateInfo } from '../../src/pki/types.ts';
import { chainsTo, findNearestCa } from '../../src/plan/leaves.ts';
import { fakeCa, inspect } from './fixtures.ts';

const ca = (name: string) => inspect(fakeCa('client', name));
const below = (name: string, issuer: string, isCa = true): CertificateInfo => ({
  ...ca(name),
  issuer: ca(issuer).subject,
  authorityKeyId: ca(issuer).subjectKeyId,
  isCa,
});
const root = ca('root');

it.each([
  ['two CAs between them, in any order', [below('b', 'root'), below('a', 'b')], true],
  ['an issuer that is no CA', [below('a', 'root', false)], false],
  ['a CA that has not signed it', [below('b', 'root')], false],
  ['CAs that signed each other', [below('a', 'b'), below('b', 'a')], false],
])('only CAs that signed lead from a certificate to the trusted one: %s', (_, sent, expected) => {
  const leaf = below('leaf', 'a', false);
  expect(chainsTo(leaf, root, sent)).toBe(expected);
  expect(findNearestCa(leaf, [root], sent)).toBe(expected ? root : undefined);
});
