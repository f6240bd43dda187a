import { describe, expect, it } from 'vitest';
import { createCa, openCa } from '../../src/pki/ca.ts';
import { inspectCertificate } from '../../src/pki/certificate.ts';
import { issueLeaf } from '../../src/pki/leaf.ts';
import { toPem } from '../../src/pki/pem.ts';
import { writePkcs12 } from '../../src/pki/pkcs12-writer.ts';
import { decryptKey, encryptKey, hasMatchingKey, isEncryptedKey, readPublicKey } from '../../src/pki/private-key.ts';
import { leafSpec, NOW } from './certificates.ts';

const ca = await createCa({ commonName: 'homelab', keyAlgorithm: 'ecdsa-p256', validityDays: 3650, now: NOW });
const leaf = await issueLeaf(openCa(ca), leafSpec(), NOW);
const rsaLeaf = await issueLeaf(openCa(ca), leafSpec({ keyAlgorithm: 'rsa-2048' }), NOW);
const encrypted = encryptKey(ca.keyPem, 'grüne Wiese');

describe('a private key', () => {
  it.each([
    ['EC', leaf],
    ['RSA', rsaLeaf],
  ])('of type %s matches its certificate and no other', (_, { certificatePem, keyPem }) => {
    expect(readPublicKey(keyPem)).toBe(inspectCertificate(certificatePem).publicKey);
    expect(hasMatchingKey(certificatePem, keyPem)).toBe(true);
    expect(hasMatchingKey(certificatePem, ca.keyPem)).toBe(false);
  });

  it('is found after a certificate and with CRLF line ends', () => {
    expect(readPublicKey(leaf.certificatePem + leaf.keyPem.replaceAll('\n', '\r\n'))).toBe(readPublicKey(leaf.keyPem));
  });

  it.each([
    ['an empty file', '', /is empty/],
    ['a certificate', leaf.certificatePem, /This is a certificate, not a private key/],
    ['another block', toPem('PUBLIC KEY', Buffer.of(1)), /^This is not a private key: its PEM type is PUBLIC KEY\.$/],
    ['a cut-off key', leaf.keyPem.slice(0, 90), /has no END line/],
    ['a damaged key', leaf.keyPem.replace(/MIG.{20}/, (start) => start.split('').reverse().join('')), /cannot be read/],
    ['text', 'hello', /not a private key in PEM format/],
    ['an encrypted key', encrypted, /passphrase-protected/],
  ])('is not read from %s', (_, text, message) => {
    expect(() => readPublicKey(text)).toThrow(message);
  });
});

describe('an encrypted key', () => {
  it('opens with its passphrase; a key without one needs none', () => {
    expect([encrypted, ca.keyPem].map(isEncryptedKey)).toEqual([true, false]);
    expect(decryptKey(encrypted, 'grüne Wiese')).toBe(ca.keyPem);
    expect(decryptKey(ca.keyPem, 'not needed')).toBe(ca.keyPem);
  });

  it.each(['Grüne Wiese', ''])('reports the wrong passphrase %j and reveals neither it nor the key', (wrong) => {
    try {
      decryptKey(encrypted, wrong);
      expect.unreachable();
    } catch (error) {
      expect(error).toMatchObject({ code: 'pki', message: 'Incorrect passphrase for this key.' });
      expect(JSON.stringify(error) + String(error)).not.toMatch(/Wiese|MII/);
    }
  });

  it('cannot be made with an empty passphrase', () => {
    expect(() => encryptKey(ca.keyPem, '')).toThrow(/empty/);
  });
});

it('writePkcs12 refuses an empty passphrase and the key of another certificate', () => {
  const options = { ...leaf, caPem: ca.certificatePem, name: 'x', passphrase: 'y' };
  expect(() => writePkcs12({ ...options, passphrase: '' })).toThrow(/needs a passphrase/);
  expect(() => writePkcs12({ ...options, keyPem: ca.keyPem })).toThrow(/does not match/);
});
