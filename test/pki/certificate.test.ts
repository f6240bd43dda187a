import { randomBytes } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../src/base/errors.ts';
import { createCa, openCa } from '../../src/pki/ca.ts';
import { inspectCertificate, inspectCertificates } from '../../src/pki/certificate.ts';
import { basicConstraints } from '../../src/pki/extension-builder.ts';
import { createCsr, issueLeaf } from '../../src/pki/leaf.ts';
import { toPem } from '../../src/pki/pem.ts';
import { leafSpec, makeCertificate, NOW } from './certificates.ts';

const ca = await createCa({ commonName: 'homelab', keyAlgorithm: 'ecdsa-p256', validityDays: 10, now: NOW });
const leaf = await issueLeaf(openCa(ca), leafSpec({ organization: 'system:masters' }), NOW);
const { csrPem } = await createCsr(leafSpec());
const pem = leaf.certificatePem;
const der = Buffer.from(pem.replace(/-----.*-----/g, ''), 'base64');

/** Made by openssl 3: Ed25519, several attributes of a type, path length, names of every type. */
const ED25519 = `-----BEGIN CERTIFICATE-----
MIIBpzCCAVmgAwIBAgIUFAiaXPrEtZkUi+81ksnfG/rr5cowBQYDK2VwMCcxCjAI
BgNVBAsMAWExDTALBgNVBAsMBGIsIGMxCjAIBgNVBAMMAXgwHhcNMjYxMjE5MTk1
NDQ2WhcNMjYxMjIwMTk1NDQ2WjAnMQowCAYDVQQLDAFhMQ0wCwYDVQQLDARiLCBj
MQowCAYDVQQDDAF4MCowBQYDK2VwAyEAfZoOd6ejk4JFk+E7rEC7DJo32bkKmd6U
6/cS8Mx1TCijgZYwgZMwEgYDVR0TAQH/BAgwBgEB/wIBAzAMBgNVHQ8EBQMDB4iA
MB0GA1UdJQQWMBQGCCsGAQUFBwMDBggrBgEFBQcDATAxBgNVHREEKjAogQVhQGIu
Y4YKaHR0cHM6Ly94L4IBbocQ/QAAAAAAAAAAAAAAAAAABTAdBgNVHQ4EFgQUNsYi
il20pKr7tQ3uh+H1QMFg264wBQYDK2VwA0EAFdZdY6XG2cjIeEtKImrEeAUlDOz/
yqctdzaQs2nhTYB9nW0nSW3CntdhKDTwXkpua8pfmr+YLUh1Qn3oNcH7AQ==
-----END CERTIFICATE-----
`;

describe('inspectCertificate reads', () => {
  it.each<[string, string]>([
    ['CRLF line ends', pem.replaceAll('\n', '\r\n')],
    ['a byte-order mark', `\ufeff${pem}`],
    ['no newline at the end', pem.trimEnd()],
    ['blanks at line ends', pem.replaceAll('\n', '  \n')],
    ['openssl’s text before it', `Certificate:\n    Data:\n        Version: 3 (0x2)\n${pem}`],
    ['its key before it', leaf.keyPem + pem],
    ['base64 on one line', toPem('CERTIFICATE', der).replace(/(?<=[^-])\n(?!-)/g, '')],
  ])('a certificate with %s', (_, text) => {
    expect(inspectCertificate(text)).toEqual(inspectCertificate(pem));
  });

  it('a bundle in its order; the first one is the leaf', () => {
    const bundle = pem + ca.certificatePem;
    expect(inspectCertificates(bundle).map(({ subject }) => subject)).toEqual([
      'O=system:masters, CN=pi1',
      'CN=homelab',
    ]);
    expect(inspectCertificate(bundle)).toMatchObject({ commonName: 'pi1', organization: 'system:masters' });
  });

  it('every field of a certificate from openssl', () => {
    expect(inspectCertificate(ED25519)).toMatchObject({
      subject: 'OU=a, OU=b\\, c, CN=x',
      publicKeyAlgorithm: 'ed25519',
      signatureAlgorithm: 'ED25519',
      isCa: true,
      pathLength: 3,
      keyUsage: ['digitalSignature', 'keyAgreement', 'decipherOnly'],
      extendedKeyUsage: ['1.3.6.1.5.5.7.3.3', 'serverAuth'],
      dnsNames: ['n'],
      ipAddresses: ['fd00::5'],
    });
  });

  it('thousands of extensions quickly', async () => {
    const { pem: crowded } = await makeCertificate({
      name: 'crowded',
      extensions: Array.from({ length: 8000 }, () => basicConstraints(true)),
    });
    expect(inspectCertificate(crowded).isCa).toBe(true);
  });
});

describe('inspectCertificate refuses', () => {
  const half = pem.split('\n').slice(0, 5).join('\n');
  it.each<[string, string, RegExp]>([
    ['an empty file', '', /file is empty/],
    ['blanks', ' \r\n\n', /file is empty/],
    ['a cut-off file', half, /starts on line 1 has no END line/],
    ['a file put together wrongly', `${half}\n${pem}`, /has no END line/],
    [
      'an end without a beginning',
      pem.replace(/^-----BEGIN.*\n/, ''),
      /Line \d+ has END CERTIFICATE without a matching BEGIN line/,
    ],
    ['an end of another kind', pem.replace('END CERT', 'END MY CERT'), /END MY CERTIFICATE without a matching BEGIN/],
    ['a changed character', pem.replace(/^(-.*\n.{10})./, '$1!'), /starts on line 1 is corrupt/],
    ['a lost character', pem.replace(/^(-.*\n.{10})./, '$1'), /starts on line 1 is corrupt/],
    ['a lost line break between two', pem.trim() + pem, /^Line \d+ ends one block and begins the next/],
    ['an empty block', '-----BEGIN CERTIFICATE-----\n-----END CERTIFICATE-----\n', /corrupt/],
    ['a private key', leaf.keyPem, /private key, not a certificate/],
    ['a CSR', csrPem, /request \(CSR\), not a certificate/],
    ['openssl’s trusted form', pem.replaceAll('CERTIFICATE', 'TRUSTED CERTIFICATE'), /"trusted" format/],
    [
      'a public key',
      toPem('PUBLIC KEY', Buffer.from(inspectCertificate(pem).publicKey, 'base64')),
      /not a certificate: its PEM type is PUBLIC KEY/,
    ],
    ['DER read as UTF-8', der.toString('utf8'), /binary \(DER\) format/],
    ['DER read byte for byte', der.toString('latin1'), /binary \(DER\) format/],
    ['text', 'Not Found', /not a certificate in PEM format/],
    ['a secret of Kubernetes', Buffer.from(pem).toString('base64'), /an extra layer of base64/],
    [
      'what openssl shows',
      'Certificate:\n    Data:\n        Version: 3 (0x2)\n',
      /It does not include the certificate itself/,
    ],
    ['a certificate without line breaks', pem.replaceAll('\n', ' '), /has lost its line breaks/],
    ['a key’s bytes called a certificate', leaf.keyPem.replaceAll('PRIVATE KEY', 'CERTIFICATE'), /cannot be read/],
    ['noise', toPem('CERTIFICATE', randomBytes(700)), /cannot be read/],
    ['bytes after the certificate', toPem('CERTIFICATE', Buffer.concat([der, Buffer.from([0])])), /cannot be read/],
    ['half a certificate', toPem('CERTIFICATE', der.subarray(0, 200)), /cannot be read/],
    ['a file that is too large', `${pem}${'#'.repeat(2 ** 20)}`, /too large/],
    ['too many blocks', '-----BEGIN X-----\nAAAA\n-----END X-----\n'.repeat(1001), /more than 1000/],
  ])('%s', (_, text, message) => {
    expect(() => inspectCertificate(text)).toThrow(message);
    expect(() => inspectCertificates(text)).toThrow(expect.objectContaining({ code: 'bad-input' }));
  });

  it.each([
    ['on a single line', 0, 'openssl base64 -d -A -in FILE -out FILE.pem'],
    ['in lines', 76, 'openssl base64 -d -in FILE -out FILE.pem'],
  ])('base64 of a file %s, and names the command that decodes it', (_, width, command) => {
    const text = Buffer.from(pem).toString('base64');
    expect(() => inspectCertificate(width === 0 ? text : text.replace(/.{76}/g, '$&\n'))).toThrow(
      expect.objectContaining({ next: ['Decode it and use the decoded file instead:', command] }),
    );
  });

  it('any damaged byte with a clear error, unless the certificate is still readable', () => {
    const codes: unknown[] = [];
    for (let index = 0; index < der.length; index += 1) {
      for (const flip of [0x01, 0x80, 0xff]) {
        const damaged = Buffer.from(der);
        damaged[index] = (damaged[index] ?? 0) ^ flip;
        try {
          inspectCertificate(toPem('CERTIFICATE', damaged));
        } catch (error) {
          codes.push(error instanceof WizardError ? error.code : `byte ${index} ^ ${flip}: ${error}`);
        }
      }
    }
    expect(new Set(codes)).toEqual(new Set(['bad-input']));
    // Names, keys and signatures may have any content; what is around them may not.
    expect(codes.length).toBeGreaterThan(der.length);
  });
});
