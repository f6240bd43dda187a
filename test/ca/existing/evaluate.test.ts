/** What is said of each CA that somebody has. After a change: npx vitest run test/ca/existing/evaluate.test.ts -u */
import { generateKeyPairSync } from 'node:crypto';
import { expect, it } from 'vitest';
import { capDays, evaluateCa, type RuleInput } from '../../../src/ca/existing/evaluate.ts';
import { parseCertificates } from '../../../src/pki/certificate.ts';
import { objectId, sequence, tagged, taggedBytes, toDer } from '../../../src/pki/der-writer.ts';
import {
  basicConstraints,
  type Extension,
  extendedKeyUsage,
  keyUsage,
  subjectAltName,
} from '../../../src/pki/extension-builder.ts';
import { exportPublicKey } from '../../../src/pki/keys.ts';
import { OID } from '../../../src/pki/oids.ts';
import { type CertificateShape, caExtensions, DAY, leafSpec, makeCertificate, NOW } from '../../pki/certificates.ts';

const rsa = (modulusLength: number) => {
  const { privateKey: key, publicKey } = generateKeyPairSync('rsa', { modulusLength });
  return { key, publicKey };
};
const ec = (namedCurve: string) => {
  const { privateKey: key, publicKey } = generateKeyPairSync('ec', { namedCurve });
  return { key, publicKey };
};
const ed25519 = () => {
  const { privateKey: key, publicKey } = generateKeyPairSync('ed25519');
  return { key, publicKey };
};
const unknown: Extension = { id: '1.3.6.1.4.1.99999.1', critical: true, value: toDer(objectId('1.2.3')) };
const onlyHome: Extension = {
  id: OID.nameConstraints,
  critical: true,
  value: toDer(sequence(tagged(0, sequence(taggedBytes(2, Buffer.from('home')))))),
};
const LONG = { notAfter: NOW + 3650 * DAY };
const old = rsa(2048);

interface Case extends Partial<CertificateShape> {
  above?: Partial<CertificateShape>;
  input?: Partial<RuleInput>;
}
const CASES: Readonly<Record<string, Case>> = {
  'a good one': {},
  'a server’s certificate': { extensions: [basicConstraints(false), subjectAltName(['pi1.home'], [])] },
  'one without CA:TRUE': { extensions: [basicConstraints(false)] },
  'one that may not sign': { extensions: [basicConstraints(true), keyUsage('digitalSignature')] },
  'one without key usage and identifiers': { extensions: [basicConstraints(true)], keyIds: false },
  'one without room for an intermediate': { extensions: caExtensions(0), input: { intermediate: true } },
  'one with room for an intermediate': { extensions: caExtensions(1), input: { intermediate: true } },
  'a root that allows no other CA': { above: { extensions: caExtensions(0) } },
  'a root that allows one CA, but not two': { above: { extensions: caExtensions(1) }, input: { intermediate: true } },
  'one for servers': { extensions: [...caExtensions(), extendedKeyUsage(OID.serverAuth)] },
  'one for any use': { extensions: [...caExtensions(), extendedKeyUsage(OID.anyExtendedKeyUsage)] },
  'a root for servers': { above: { extensions: [...caExtensions(), extendedKeyUsage(OID.serverAuth)] } },
  'one for other names': { extensions: [...caExtensions(), onlyHome], input: { hosts: ['pi1'] } },
  'one with an unknown critical extension': { extensions: [...caExtensions(), unknown] },
  'one that has expired': { notAfter: NOW - DAY },
  'one that begins later': { notBefore: NOW + DAY },
  'one that ends soon': { notAfter: NOW + 30 * DAY },
  'a root that has expired': { above: { notAfter: NOW - DAY } },
  'a short RSA key': { sameKeyAs: rsa(1024) },
  'an Ed25519 key': { sameKeyAs: ed25519() },
  'a key on another curve': { spki: exportPublicKey(ec('secp256k1').publicKey) },
  'a signature of its own with SHA-1': { sameKeyAs: old, weak: 'sha1' },
  'a signature with SHA-1': { weak: 'sha1', above: { sameKeyAs: old } },
  'a root with a negative serial number, which is not sent': { above: { serial: Uint8Array.of(0x80, 1) } },
  'a self-signed one with usages and without CA:TRUE': { extensions: [extendedKeyUsage(OID.serverAuth)] },
  'a root that allows one CA': { above: { extensions: caExtensions(1) } },
  'one that ends today, with nothing to sign': { notAfter: NOW + 1000, input: { due: [] } },
  'a negative serial number': { serial: Uint8Array.of(0x80, 1), input: { hosts: ['pi1'] } },
};

it('each CA has the findings in evaluate.txt', async () => {
  const texts: string[] = [];
  for (const [title, { above, input, ...shape }] of Object.entries(CASES)) {
    const root = above && (await makeCertificate({ name: 'Root', extensions: caExtensions(), ...LONG, ...above }));
    const made = await makeCertificate({
      name: 'Home CA',
      issuer: root,
      extensions: caExtensions(),
      ...LONG,
      ...shape,
    });
    const due = [leafSpec({ dnsNames: ['pi1.home', 'pi1.lan'] }), leafSpec({ id: 'client/root', validityDays: 10 })];
    const [ca, ...chain] = parseCertificates(made.pem + (root?.pem ?? ''));
    const findings = evaluateCa({
      ca,
      chain,
      intermediate: false,
      due,
      certFile: './ca of home.pem',
      hosts: [],
      now: NOW,
      ...input,
    });
    texts.push(
      `=== ${title}`,
      ...findings.flatMap(({ id, severity, hosts, what, why, remedy = [] }) => [
        `${severity} ${id} ${hosts.join()}: ${what}`,
        `  ${why}`,
        ...remedy.map((line) => `  > ${line}`),
      ]),
      `valid for fewer days: ${JSON.stringify(capDays(ca.info.notAfter, due, NOW))}`,
      '',
    );
  }
  await expect(texts.join('\n')).toMatchFileSnapshot('evaluate.txt');
});

it('a certificate of version 1 is refused as a CA, and one on a member is inspected there', async () => {
  const [ca] = parseCertificates((await makeCertificate({ name: 'old', ...LONG })).pem);
  const input = { chain: [], intermediate: false, due: [], certFile: '/etc/my ca.crt', hosts: ['pi1'], now: NOW };
  const [first] = evaluateCa({ ...input, ca: { ...ca, version: 1 } });
  expect(first).toEqual({
    id: 'ca-version',
    severity: 'stop',
    hosts: ['pi1'],
    what: '"old" is a version 1 certificate, so it cannot be marked as a CA.',
    why: 'Only version 3 supports basic constraints. Some clients accept older CA certificates and others reject them.',
    remedy: [
      'Create a new certificate with the same key:',
      'openssl req -x509 -new -key KEY -subj SUBJECT -days 3650 -out CERTIFICATE',
    ],
  });
  expect(evaluateCa({ ...input, ca })[0]?.remedy.slice(-2)).toEqual([
    'Inspect it on pi1:',
    "sudo openssl x509 -noout -ext basicConstraints -in '/etc/my ca.crt'",
  ]);
});
