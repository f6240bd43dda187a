import { describe, expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { createCa, createIntermediate, type OpenCa, openCa } from '../../src/pki/ca.ts';
import { inspectCertificate, inspectCertificates } from '../../src/pki/certificate.ts';
import { time, toDer } from '../../src/pki/der-writer.ts';
import { exportPrivateKey } from '../../src/pki/keys.ts';
import { issueLeaf } from '../../src/pki/leaf.ts';
import { caExtensions, DAY, leafSpec, makeCertificate, NOW, type TestCertificate } from './certificates.ts';

const materials = await createCa({
  commonName: 'homelab',
  keyAlgorithm: 'ecdsa-p256',
  validityDays: 3650,
  now: NOW,
});
const ca = openCa(materials);
const materialsOf = ({ pem, key }: TestCertificate) => ({ certificatePem: pem, keyPem: exportPrivateKey(key) });

describe('the validity of a certificate', () => {
  it('begins a day before it is issued and lasts the requested days', async () => {
    const { certificatePem } = await issueLeaf(ca, leafSpec({ validityDays: 30 }), NOW + 10 * DAY);
    expect(inspectCertificate(certificatePem)).toMatchObject({ notBefore: NOW + 9 * DAY, notAfter: NOW + 40 * DAY });
  });

  it('ends no later than its CA’s', async () => {
    const leaf = await issueLeaf(ca, leafSpec({ validityDays: 5000 }), NOW - DAY / 2);
    expect(inspectCertificate(leaf.certificatePem)).toMatchObject({ notBefore: NOW - DAY, notAfter: NOW + 3650 * DAY });
  });

  it.each([
    ['has expired', NOW + 3651 * DAY, /expired on 2036/],
    ['is not valid yet', NOW - 2 * DAY, /not valid before 2026/],
  ])('cannot come from a CA that %s', async (_, now, message) => {
    await expect(issueLeaf(ca, leafSpec(), now)).rejects.toThrow(message);
    const options = { commonName: 'below', keyAlgorithm: 'ecdsa-p256', validityDays: 1, now } as const;
    await expect(createIntermediate(ca, options)).rejects.toMatchObject({ code: 'pki' });
  });

  // RFC 5280, 4.1.2.5. Tags: 0x17 UTCTime, 0x18 GeneralizedTime.
  it.each([
    [Date.UTC(2049, 11, 31, 23, 59, 59, 999), '\x17\x0d491231235959Z'],
    [Date.UTC(2050, 0, 1), '\x18\x0f20500101000000Z'],
    [Date.UTC(2226, 6, 1), '\x18\x0f22260701000000Z'],
  ])('is written for the time %d as %j and read back in whole seconds', async (notAfter, der) => {
    expect(toDer(time(notAfter)).toString('latin1')).toBe(der);
    const { pem } = await makeCertificate({ name: 'far', notAfter });
    expect(inspectCertificate(pem).notAfter).toBe(Math.floor(notAfter / 1000) * 1000);
  });
});

describe('a leaf certificate', () => {
  it('has a serial of 16 bytes, positive and unique', async () => {
    const leaves = await Promise.all(Array.from({ length: 50 }, () => issueLeaf(ca, leafSpec(), NOW)));
    const serials = leaves.map(({ certificatePem }) => inspectCertificate(certificatePem).serial);
    for (const serial of serials) expect(serial).toMatch(/^[4-7][0-9A-F]{31}$/);
    expect(new Set(serials).size).toBe(serials.length);
  });

  it('has an IPv4 address if it was requested in IPv6 form', async () => {
    const ipAddresses = ['::ffff:10.0.0.9', '2001:DB8:0:0::00ff', 'fe80::1'];
    const { certificatePem } = await issueLeaf(ca, leafSpec({ ipAddresses }), NOW);
    expect(inspectCertificate(certificatePem).ipAddresses).toEqual(['10.0.0.9', '2001:db8::ff', 'fe80::1']);
  });

  it.each([
    ['a name that is not ASCII', { dnsNames: ['käse.home'] }, /cannot include the DNS name/],
    ['a name with a blank', { dnsNames: ['pi1 home'] }, /cannot include the DNS name/],
    ['an invalid address', { ipAddresses: ['10.0.0.256'] }, /is not an IP address/],
    ['an address with a zone', { ipAddresses: ['fe80::1%eth0'] }, /is not an IP address/],
  ])('is refused with %s', async (_, changes, message) => {
    const refused = await issueLeaf(ca, leafSpec(changes), NOW).catch((error: unknown) => error);
    expect(refused).toBeInstanceOf(WizardError);
    expect((refused as WizardError).message).toMatch(message);
  });
});

describe('a CA', () => {
  it('cannot be opened with another CA’s key, or from a leaf certificate', async () => {
    const other = await createCa({ commonName: 'homelab', keyAlgorithm: 'ecdsa-p256', validityDays: 1, now: NOW });
    expect(() => openCa({ ...materials, keyPem: other.keyPem })).toThrow('does not match');
    const leaf = await issueLeaf(ca, leafSpec(), NOW);
    expect(() => openCa(leaf)).toThrow('cannot sign');
  });

  const createBelow = async (issuer: OpenCa, commonName = 'etcd CA', validityDays = 365) =>
    createIntermediate(issuer, { commonName, keyAlgorithm: 'ecdsa-p384', validityDays, now: NOW });

  it('comes in the file of its leaf certificates, with all CAs above it except the root', async () => {
    const root = await makeCertificate({ name: 'root', extensions: caExtensions() });
    const middle = await makeCertificate({ name: 'middle', issuer: root, extensions: caExtensions() });
    const below = await createBelow(openCa({ ...materialsOf(middle), chainPem: root.pem }), 'below', 1);
    for (const [issuer, subjects] of [
      [materialsOf(root), ['CN=pi1']],
      [{ ...materialsOf(middle), chainPem: root.pem }, ['CN=pi1', 'CN=middle']],
      [below, ['CN=pi1', 'CN=below', 'CN=middle']],
    ] as const) {
      const leaf = await issueLeaf(openCa(issuer), leafSpec(), NOW);
      expect(inspectCertificates(leaf.certificatePem).map(({ subject }) => subject)).toEqual(subjects);
    }
  });
});
