/** What comes back from a desk is matched by its key alone, and judged so that nothing is let in that etcd would refuse. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import type { RequestRecord } from '../../../src/plan/controller-state.ts';
import { findLeafProblems } from '../../../src/plan/leaves.ts';
import { parseCaResponse } from '../../../src/state/requests/ca-response.ts';
import { type MatchInput, matchResponses } from '../../../src/state/requests/match.ts';
import { createFolder } from '../../create-folder.ts';
import { DAY, leafSpec, rootSpec } from '../../pki/certificates.ts';
import { Desk, type DeskCa, request, run, toDer } from './desk.ts';

const folder = createFolder();
const desk = new Desk(folder);
const now = Date.now();

let root: DeskCa;
let other: DeskCa;
let requests: Record<string, RequestRecord & { keyPem: string }>;
beforeAll(async () => {
  root = desk.ca('Corporate Root');
  other = desk.ca('Another Root');
  const made = await Promise.all(
    [leafSpec(), leafSpec({ id: 'pi2/server', host: 'pi2', commonName: 'pi2' }), rootSpec].map(request),
  );
  requests = Object.fromEntries(made.map((each) => [each.spec.id, each]));
});

const csr = (id = 'pi1/server'): string => requests[id]?.csrPem ?? '';
const match = (files: Record<string, string | Buffer>, changes: Partial<MatchInput> = {}) =>
  matchResponses({
    requests,
    answers: Object.entries(files).map(([name, bytes]) => parseCaResponse(name, Buffer.from(bytes))),
    anchors: { client: root.pem },
    settled: [],
    now: Date.now(),
    ...changes,
  });
const savedAs = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};
const unmarked = (pem: string) => pem.trim().split('\n').slice(1, -1).join('\n');
const subjects = (pem: string | undefined) => inspectCertificates(pem ?? '').map(({ commonName }) => commonName);

it('matchResponses ignores a CA certificate that Go cannot read unless the chain needs it', () => {
  const odd = desk.ca('Odd CA', other, ['basicConstraints=critical,CA:TRUE', 'subjectKeyIdentifier=critical,hash']);
  expect(match({ 'leaf.pem': desk.sign(csr(), root), 'bundle.pem': odd.pem })).toMatchObject({
    certificates: { 'pi1/server': expect.any(String) },
    refused: [],
  });
  const below = desk.ca('Below', root, ['basicConstraints=critical,CA:TRUE', 'subjectKeyIdentifier=critical,hash']);
  const { certificates, refused } = match({ 'leaf.pem': desk.sign(csr(), below), 'bundle.pem': below.pem });
  expect(certificates).toEqual({});
  expect(refused[0]?.text).toContain('Go cannot parse it');
});

describe('matchResponses', () => {
  const forms: [name: string, make: (leaf: string) => Record<string, string | Buffer>][] = [
    ['PEM under any name', (leaf) => ({ 'a b (1).txt': leaf })],
    ['the request’s own file, overwritten', (leaf) => ({ 'pi1-server.csr': leaf })],
    ['DER', (leaf) => ({ 'x.cer': toDer(leaf) })],
    [
      'PEM with CRLF line ends inside an e-mail',
      (leaf) => ({ 'mail.eml': `Dear colleague,\r\n\r\n${leaf.replaceAll('\n', '\r\n')}\r\nKind regards` }),
    ],
    ['base64 without PEM markers', (leaf) => ({ 'x.b64': toDer(leaf).toString('base64') })],
    ['UTF-16 from PowerShell', (leaf) => ({ 'x.pem': Buffer.from(`\ufeff${leaf}`, 'utf16le') })],
    ['PKCS#7 in PEM with its chain', (leaf) => ({ 'x.p7b': desk.pkcs7([root.pem, leaf], 'PEM') })],
    ['PKCS#7 in DER', (leaf) => ({ 'x.p7b': desk.pkcs7([leaf], 'DER') })],
    [
      'PKCS#7 between CERTIFICATE markers, as Microsoft writes it',
      (leaf) => ({ 'certnew.p7b': desk.pkcs7([leaf], 'PEM').toString().replaceAll('PKCS7', 'CERTIFICATE') }),
    ],
    ['openssl’s trusted form', (leaf) => ({ 'x.pem': run(['x509', '-trustout'], leaf) })],
    [
      'what Vault prints',
      (leaf) => ({
        x: `Key            Value\n---            -----\ncertificate    ${leaf}expiration     1800000000\n`,
      }),
    ],
    ['Vault’s JSON', (leaf) => ({ x: JSON.stringify({ data: { certificate: leaf.trim(), expiration: 1 } }) })],
    [
      'base64 in a CA’s JSON',
      (leaf) => ({ x: JSON.stringify({ certificate: unmarked(leaf).replaceAll('\n', ''), serial_number: '7B' }) }),
    ],
    ['base64 in a mail', (leaf) => ({ x: `Hello,\n\n${unmarked(leaf)}\n\nYours,\nthe desk\n` })],
    ['a secret of Kubernetes', (leaf) => ({ x: `data:\n  tls.crt: ${Buffer.from(leaf).toString('base64')}\n` })],
    ['the source of a web page', (leaf) => ({ x: `<p>${leaf.trim().replaceAll('\n', '<br />\n')}</p>\n` })],
    ['the source of a mail', (leaf) => ({ 'x.eml': `Subject: signed\n\n${leaf.replaceAll('=', '=3D')}` })],
    ['PEM without line breaks', (leaf) => ({ x: leaf.trim().replaceAll('\n', ' ') })],
    ['a quotation in a mail', (leaf) => ({ x: `Signed:\n${leaf.trim().replace(/^/gm, '> ')}\n` })],
    ['PKCS#12 without a key', (leaf) => ({ 'x.p12': desk.pkcs12(leaf) })],
    ['a bundle with the leaf at its end', (leaf) => ({ 'all.pem': root.pem + other.pem + leaf })],
  ];
  it.each(forms)('accepts a certificate as %s', (_name, make) => {
    const { certificates, refused } = match(make(desk.sign(csr(), root)));
    expect(refused).toEqual([]);
    expect(Object.keys(certificates)).toEqual(['pi1/server']);
    expect(subjects(certificates['pi1/server']), 'the root is not sent along').toEqual(['pi1']);
  });

  it.each<[label: string, make: (leaf: string) => Buffer, why: string]>([
    ['a ZIP archive', () => Buffer.from('PK\x03\x04rest of it'), 'This is a ZIP archive.'],
    [
      'what openssl shows of it',
      (leaf) => run(['x509', '-noout', '-text'], leaf),
      'It does not include the certificate itself',
    ],
    ['a mail of Outlook', () => Buffer.from('d0cf11e0a1b11ae100', 'hex'), 'This is an Outlook message'],
    ['a PDF document', () => Buffer.from('%PDF-1.7\n'), 'This is a PDF document'],
    ['a RAR archive', () => Buffer.from('Rar!\x1a\x07'), 'This is a RAR archive'],
    [
      'a tar archive',
      (leaf) => execFileSync('tar', ['-cf', '-', '-C', folder, basename(savedAs('leaf.pem', leaf))]),
      'This is a tar archive',
    ],
    [
      'an encrypted email',
      (leaf) => run(['cms', '-encrypt', '-aes128', '-outform', 'DER', root.cert], leaf),
      'It contains an encrypted email but no certificate.',
    ],
    [
      'a public key',
      (leaf) => run(['x509', '-noout', '-pubkey'], leaf),
      'It contains a public key but no certificate.',
    ],
    ['PKCS#12 under a password', (leaf) => desk.pkcs12(leaf, 'word'), 'This is a password-protected PKCS#12 file'],
  ])('names %s', (_label, make, why) => {
    expect(match({ x: make(desk.sign(csr(), root)) }).refused).toEqual([
      { file: 'x', text: expect.stringContaining(why) },
    ]);
  });
});

const NAMES = 'subjectAltName=DNS:pi1.home,DNS:localhost,IP:10.0.11.1,IP:127.0.0.1,IP:::1';
const BOTH = 'extendedKeyUsage=serverAuth,clientAuth';
const SERVER = 'extendedKeyUsage=serverAuth';
/** Signed with these extensions instead of those of the request. */
const signed =
  (...extensions: string[]) =>
  () =>
    desk.sign(csr(), root, { extensions });
const without = NAMES.replace('IP:10.0.11.1,', '');
const refusals: [name: string, make: () => string | Buffer | Promise<string>, text: RegExp][] = [
  ['a certificate without one of the IP addresses', signed(without, BOTH), /: it does not include 10\.0\.11\.1\.$/],
  ['a certificate without names', signed(BOTH), /: it does not include 10\.0\.11\.1; .*it does not include pi1\.home/],
  [
    'a wildcard instead of the host name',
    signed(NAMES.replace('pi1.home', '*.home'), BOTH),
    /: it does not include pi1\.home\.$/,
  ],
  ['a certificate for server authentication only', signed(NAMES, SERVER), /: it cannot be used for clientAuth\.$/],
  [
    'a certificate without extended key usage',
    signed(NAMES),
    /: it cannot be used for serverAuth; it cannot be used for clientAuth\.$/,
  ],
  ['a CA certificate', signed(NAMES, BOTH, 'basicConstraints=CA:TRUE'), /: it is a CA certificate/],
  ['the unsigned request in DER', () => run(['req', '-outform', 'DER'], csr()), /This is still an unsigned CSR/],
  ['a truncated certificate', () => desk.sign(csr(), root).slice(0, 300), /has no END line/],
  ['a damaged certificate', () => desk.sign(csr(), root).replace(/\n(M.{20})/, '\nM!$1'), /corrupt/],
  ['a PKCS#7 file without a certificate', () => run(['crl2pkcs7', '-nocrl']), /It contains no certificate/],
];

describe('matchResponses with unusable files', () => {
  it.each(refusals)('refuses %s', async (_name, make, text) => {
    const { certificates, refused } = match({ 'x.pem': await make() });
    expect(certificates).toEqual({});
    expect(refused).toEqual([{ file: 'x.pem', text: expect.stringMatching(text) }]);
  });

  it('refuses a certificate that has expired, is about to expire or is not valid yet', () => {
    const leaf = desk.sign(csr(), root, { days: 10 });
    expect(match({ x: leaf }, { now: now + 20 * DAY }).refused[0]?.text).toMatch(/: it expired (9|10) days ago\.$/);
    expect(match({ x: leaf }, { now: now - DAY }).refused[0]?.text).toMatch(/not valid yet/);
    expect(
      match({ x: leaf }, { now: now + 9.5 * DAY }).refused[0]?.text,
      'the next replay would ask for another',
    ).toMatch(/: it expires in 0 days\.$/);
  });

  it('refuses a certificate whose issuer may not issue client certificates', () => {
    const limited = desk.ca('Web CA', root, [
      'basicConstraints=critical,CA:TRUE',
      'keyUsage=critical,keyCertSign',
      'extendedKeyUsage=serverAuth',
    ]);
    expect(match({ x: desk.sign(csr(), limited) + limited.pem }).refused[0]?.text).toMatch(
      /"Web CA" cannot be used by a client/,
    );
  });

  it('refuses every file with a private key and never shows its content', () => {
    const leaf = desk.sign(csr(), root);
    const key = run(['ecparam', '-name', 'prime256v1', '-genkey', '-noout']).toString();
    const p12 = run(['pkcs12', '-export', '-nokeys', '-in', root.cert, '-passout', 'pass:x']);
    for (const file of [leaf + key, run(['pkcs8', '-topk8', '-nocrypt', '-outform', 'DER'], key), p12]) {
      const { certificates, refused } = match({ 'x.pem': file });
      expect(certificates).toEqual({});
      expect(refused).toEqual([
        { file: 'x.pem', text: expect.stringMatching(/^It contains a private key|may contain a private key/) },
      ]);
      expect(JSON.stringify(refused)).not.toContain(key.split('\n')[1]);
    }
  });

  it('shows names without their control characters', () => {
    const bad = desk.sign(run(['req', '-new', '-key', root.key, '-subj', '/CN=\u001b[2Jx']).toString(), root);
    expect(match({ '\u001b]0;x': bad }).refused[0]?.text).not.toMatch(/[\u0000-\u001f]/);
  });
});

describe('matchResponses with certificates that differ from the request', () => {
  const deviations: [name: string, make: () => string, expectedNotes: string[]][] = [
    [
      'a shorter validity',
      () => desk.sign(csr(), root, { days: 90 }),
      [expect.stringMatching(/^it is valid for (89|90) days instead of 365, until 20/) as string],
    ],
    ['an additional DNS name', signed(`${NAMES},DNS:pi1.corp`, BOTH), ['it is also valid for pi1.corp']],
    ['an additional usage', signed(NAMES, `${BOTH},emailProtection`), ['it can also be used for 1.3.6.1.5.5.7.3.4']],
    [
      'another common name of a server',
      () => desk.sign(csr(), root, { subject: '/O=Corp/CN=pi1.corp' }),
      ['its common name is pi1.corp instead of pi1'],
    ],
  ];
  it.each(deviations)(
    'accepts %s with a note and does not request the certificate again',
    (_name, make, expectedNotes) => {
      const { certificates, notes, refused } = match({ x: make() });
      expect(refused).toEqual([]);
      expect(notes.map(({ text }) => text)).toEqual(expectedNotes);
      const [info, ...sent] = inspectCertificates(certificates['pi1/server'] ?? '');
      const [issuer] = inspectCertificates(root.pem);
      expect(info && findLeafProblems(leafSpec(), info, Date.now(), issuer, sent, true)).toEqual([]);
    },
  );
});
