/** What is kept of files that hold no certificate. file-evidence.system.test.ts compares with Go and OpenSSL. */
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { buildFileEvidence } from '../../../src/doctor/files/parse.ts';
import { parseCrl } from '../../../src/pki/crl.ts';
import { writeCrl } from '../../../src/pki/crl-writer.ts';
import { toPem } from '../../../src/pki/pem.ts';
import { makeCertificate, NOW } from '../../pki/certificates.ts';

const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' });
const KEY = privateKey.export({ type: 'pkcs8', format: 'der' });
const CERTIFICATE = new X509Certificate((await makeCertificate({ name: 'pi1' })).pem).raw;
const CRL = writeCrl('etcd-ca', [{ serial: 'ff', at: NOW }]);
const crl = parseCrl(CRL);
const REQUEST = 'CERTIFICATE REQUEST';
/** The outer form of a request: content, algorithm and signature, all empty. */
const FAKE_REQUEST = toPem(REQUEST, Buffer.from('300730003000030100', 'hex'));

const asDer = (what: string) => ({ form: 'der', damage: `it is ${what} in binary form (DER); etcd reads PEM` });

it.each<[what: string, content: string | Buffer, evidence: object]>([
  ['a certificate as DER', CERTIFICATE, asDer('a certificate')],
  ['a public key as DER', publicKey.export({ type: 'spki', format: 'der' }), asDer('a public key')],
  ['a private key as DER', KEY, asDer('a private key')],
  ['a revocation list as DER', CRL, { form: 'der', crl }],
  [
    'a revocation list behind a damaged one',
    toPem('X509 CRL', KEY) + toPem('X509 CRL', CRL),
    { form: 'pem', blocks: ['X509 CRL', 'X509 CRL'], text: toPem('X509 CRL', CRL), crl },
  ],
  ['a request', FAKE_REQUEST, { form: 'pem', blocks: [REQUEST], text: FAKE_REQUEST }],
  ['a private key with the label of a request', toPem(REQUEST, KEY), { form: 'pem', blocks: [REQUEST] }],
  ['text with the label of a request', toPem(REQUEST, Buffer.from('text')), { form: 'pem', blocks: [REQUEST] }],
  ['text with a tab', 'a\tb\r\n', { form: 'none' }],
])('reads %s', (_what, content, evidence) => {
  expect(buildFileEvidence(Buffer.from(content), { path: '/a' })).toEqual({
    path: '/a',
    exists: true,
    certificates: [],
    ...evidence,
  });
});

it('keeps every certificate of a long bundle', () => {
  const bundle = Buffer.from(toPem('CERTIFICATE', CERTIFICATE).repeat(600));
  expect(buildFileEvidence(bundle, { path: 'ca.pem' }).certificates).toHaveLength(600);
});
