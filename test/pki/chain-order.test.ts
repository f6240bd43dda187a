import { describe, expect, it } from 'vitest';
import { type Certificate, parseCertificates } from '../../src/pki/certificate.ts';
import { findLowestCa, orderChain } from '../../src/pki/chain-order.ts';
import { basicConstraints } from '../../src/pki/extension-builder.ts';
import { type CertificateShape, caExtensions, DAY, makeCertificate, NOW } from './certificates.ts';

const ca = (name: string, more: Partial<CertificateShape> = {}) =>
  makeCertificate({ name, extensions: caExtensions(), ...more });
const root = await ca('root');
const middle = await ca('middle', { issuer: root });
const low = await ca('low', { issuer: middle });
const leaf = await makeCertificate({ name: 'leaf', issuer: low, extensions: [basicConstraints(false)] });
const other = await ca('other');
/** Other CAs know the root, too, or knew it. */
const crossed = await ca('root', { sameKeyAs: root, issuer: other });
const expired = await ca('root', { sameKeyAs: root, notAfter: NOW - DAY / 2 });
const early = await ca('root', { sameKeyAs: root, notBefore: NOW + DAY / 2 });

const parse = (...made: { pem: string }[]): Certificate[] =>
  made.length === 0 ? [] : parseCertificates(made.map(({ pem }) => pem).join(''));
const names = (found: readonly Certificate[]) =>
  found.map(({ info }) => `${info.commonName} by ${info.issuer.slice(3)}`);

describe('orderChain', () => {
  const order = (start: { pem: string }, ...others: { pem: string }[]) => {
    const [first] = parse(start);
    if (first === undefined) throw new Error('no certificate');
    const { chain, strays, missing } = orderChain(first, parse(...others), NOW);
    return { chain: names(chain), strays: names(strays), missing };
  };

  it('lists the CAs above one up to the root, and what does not belong there', () => {
    expect(order(low, other, root, leaf, low, middle, root)).toEqual({
      chain: ['middle by root', 'root by root'],
      strays: ['other by other', 'leaf by low'],
      missing: undefined,
    });
  });

  it.each([
    ['itself to one that another CA signed', [crossed, root], 'root by root'],
    ['that is valid to one that has expired', [expired, crossed, other], 'root by other'],
    ['that is valid to one that begins later', [early, crossed, other], 'root by other'],
  ])('prefers a root %s', (_, others, next) => {
    expect(order(middle, ...others).chain[0]).toBe(next);
  });

  it('takes no CA with only the name or only the key of the issuer', async () => {
    const [namesake, renamed] = [await ca('root'), await ca('renamed', { sameKeyAs: root })];
    expect(order(middle, namesake, renamed)).toMatchObject({ chain: [], missing: 'CN=root' });
  });
});

describe('findLowestCa', async () => {
  const first = await ca('first');
  const second = await ca('second');
  const firstBySecond = await ca('first', { sameKeyAs: first, issuer: second });
  const secondByFirst = await ca('second', { sameKeyAs: second, issuer: first });
  it.each([
    ['the CA that signed none of the others', [root, middle, low, leaf], 'low by middle'],
    ['it in any order', [low, leaf, root, middle], 'low by middle'],
    ['the only CA beside a leaf', [leaf, root], 'root by root'],
    ['the first of a root and its renewal', [root, expired, other], 'root by root'],
    ['a root beside another', [other, root], 'other by other'],
    ['the first certificate if there is no CA', [leaf], 'leaf by low'],
    ['the first of CAs that signed each other', [firstBySecond, secondByFirst], 'first by second'],
  ])('selects %s', (_, made, expected) => {
    const found = findLowestCa(parse(...made));
    expect(names(found ? [found] : [])).toEqual([expected]);
  });
});
