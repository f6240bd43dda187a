/**
 * What is taken, refused and noted of files that an external CA returns, without openssl. After a change:
 * npx vitest run test/state/requests/match.test.ts -u
 */
import { expect, it } from 'vitest';
import { inspectCertificates } from '../../../src/pki/certificate.ts';
import { integer, objectId, rawSequence, sequence, setOf, tagged, toDer } from '../../../src/pki/der-writer.ts';
import { basicConstraints, extendedKeyUsage, keyUsage, subjectAltName } from '../../../src/pki/extension-builder.ts';
import { exportPrivateKey } from '../../../src/pki/keys.ts';
import { createCsr } from '../../../src/pki/leaf.ts';
import { OID } from '../../../src/pki/oids.ts';
import { readPem, toPem } from '../../../src/pki/pem.ts';
import { readPublicKey } from '../../../src/pki/private-key.ts';
import { parseCaResponse } from '../../../src/state/requests/ca-response.ts';
import { type MatchInput, matchResponses } from '../../../src/state/requests/match.ts';
import {
  type CertificateShape,
  caExtensions,
  DAY,
  leafSpec,
  makeCertificate,
  NOW,
  rootSpec,
} from '../../pki/certificates.ts';
import { createPlainPkcs12 } from '../../pki/pkcs12-forms.ts';
import { readRows } from '../../rows.ts';

const YEAR = 365 * DAY;
const ca = (name: string, more: Partial<CertificateShape> = {}) =>
  makeCertificate({ name, extensions: caExtensions(), notAfter: NOW + 10 * YEAR, ...more });
const root = await ca('Root');
const middle = await ca('Middle', { issuer: root });
const issuing = await ca('Issuing', { issuer: middle });
const stranger = await ca('Stranger');

const requests = Object.fromEntries(
  await Promise.all(
    [leafSpec(), leafSpec({ id: 'pi2/server', host: 'pi2', commonName: 'pi2' }), rootSpec].map(async (spec) => {
      const { csrPem, keyPem } = await createCsr(spec);
      return [spec.id, { spec, csrPem, publicKey: readPublicKey(keyPem), keySha256: '' }] as const;
    }),
  ),
);
const csr = requests['pi1/server']?.csrPem ?? '';

/** Signs a request as it asks, but for these changes. */
async function sign(id = 'pi1/server', { names, ...more }: Partial<CertificateShape> & { names?: string[] } = {}) {
  const { spec, publicKey } = requests[id] ?? {};
  if (spec === undefined || publicKey === undefined) throw new Error(`no request ${id}`);
  const usages = spec.role === 'client' ? [OID.clientAuth] : [OID.serverAuth, OID.clientAuth];
  const { pem } = await makeCertificate({
    name: spec.commonName,
    issuer: root,
    notAfter: NOW + spec.validityDays * DAY,
    extensions: [
      ...[basicConstraints(false), keyUsage('digitalSignature'), extendedKeyUsage(...usages)],
      subjectAltName(names ?? spec.dnsNames, spec.ipAddresses),
    ],
    spki: Buffer.from(publicKey, 'base64'),
    ...more,
  });
  return pem;
}

const leaf = await sign();
const derOf = (pem: string): Buffer => readPem(pem)[0]?.der ?? Buffer.alloc(0);
const pkcs7 = (...pems: string[]) =>
  toDer(
    sequence(
      objectId(OID.signedData),
      tagged(
        0,
        sequence(
          integer(1),
          setOf(),
          sequence(objectId(OID.data)),
          tagged(0, ...pems.map((pem) => rawSequence(derOf(pem)))),
        ),
      ),
    ),
  );
const own = await makeCertificate({ name: 'own' });
const keyPem = exportPrivateKey(own.key);
const recorded = readRows(new URL('../../pki/pkcs12-files.txt', import.meta.url), 3);
const [locked, open] = [recorded[0], recorded.at(-1)].map((row) => Buffer.from(row?.[2] ?? '', 'base64'));
const { 'pi2/server': settled, ...others } = requests;
const first = requests['pi1/server'] as MatchInput['requests'][string];

type Files = Record<string, string | Buffer>;
const CASES: Readonly<Record<string, [files: Files, changes?: Partial<MatchInput>]>> = {
  nothing: [{}],
  'one certificate': [{ 'x.pem': leaf }],
  'a bundle of all, the other way round': [
    { all: (await sign('client/root')) + (await sign('pi2/server')) + root.pem + leaf },
  ],
  'a certificate below two CAs, one in a file and one in the profile': [
    { leaf: await sign('pi1/server', { issuer: issuing }), ca: issuing.pem },
    { chainPem: middle.pem },
  ],
  'a certificate below a trusted CA that is no root': [
    { leaf: await sign('pi1/server', { issuer: issuing }) },
    { anchors: { client: issuing.pem }, chainPem: root.pem + middle.pem },
  ],
  'a certificate whose CA is missing': [{ leaf: await sign('pi1/server', { issuer: issuing }) }],
  'a certificate of another CA': [{ leaf: await sign('pi1/server', { issuer: stranger }) }],
  'a wrong certificate beside a right one': [
    { a: await sign('pi1/server', { issuer: stranger, notAfter: NOW + 2 * YEAR }), b: leaf },
  ],
  'the same certificate twice, without its names': [
    { a: await sign('pi1/server', { names: [] }), b: await sign('pi1/server', { names: ['localhost'] }) },
  ],
  'the same wrong certificate in two files': await sign('pi1/server', { names: ['localhost'] }).then((pem) => [
    { a: pem, b: pem },
  ]),
  'three certificates for one request': [
    {
      a: await sign('pi1/server', { notAfter: NOW + 100 * DAY }),
      b: await sign('pi1/server', { notAfter: NOW + 300 * DAY }),
      c: await sign('pi1/server', { notAfter: NOW + 200 * DAY }),
    },
  ],
  'a day less than was asked for': [{ x: await sign('pi1/server', { notAfter: NOW + 364 * DAY }) }],
  'two days less': [{ x: await sign('pi1/server', { notAfter: NOW + 363 * DAY }) }],
  'a single day': [{ x: await sign('pi1/server', { notBefore: NOW, notAfter: NOW + DAY }) }],
  'a name more': [{ x: await sign('pi1/server', { names: ['pi1.home', 'localhost', 'pi1.corp'] }) }],
  'the host’s name for a server': [
    { x: leaf },
    { requests: { 'pi1/server': { ...first, spec: { ...first.spec, commonName: 'localhost' } } } },
  ],
  'another name for a client': [{ x: await sign('client/root', { name: 'admin' }) }],
  'an expired certificate': [{ x: leaf }, { now: NOW + 400 * DAY }],
  'no CA that is known': [{ x: leaf }, { anchors: {} }],
  'a certificate for an unknown key': [{ x: own.pem }],
  'a certificate without a name': [
    { x: (await makeCertificate({ name: '', subject: toDer(sequence()), serial: Uint8Array.of(7) })).pem },
  ],
  'a certificate that is in place already': [
    { x: await sign('pi2/server') },
    { requests: others, settled: [settled?.publicKey ?? ''] },
  ],
  'a CA that Go cannot read, beside the right one': [
    {
      leaf,
      odd: (
        await ca('Odd', {
          keyIds: false,
          extensions: [
            ...caExtensions(),
            { id: OID.subjectKeyIdentifier, critical: true, value: Buffer.from('040101', 'hex') },
          ],
        })
      ).pem,
    },
  ],

  'PKCS#7': [{ x: pkcs7(root.pem, leaf) }],
  'PKCS#7 between the marks of a certificate': [{ x: toPem('CERTIFICATE', pkcs7(leaf)) }],
  'PKCS#7 without a certificate': [{ x: pkcs7() }],
  'PKCS#12 under a password': [{ x: locked ?? '' }],
  'PKCS#12 with a key and an empty password': [{ x: open ?? '' }],
  'PKCS#12 without a key': [{ x: createPlainPkcs12(derOf(root.pem), derOf(leaf)) }],
  'a private key': [{ x: keyPem }],
  'a certificate with a private key': [{ x: leaf + keyPem }],
  'a request': [{ x: csr }],
  'a request and its certificate': [{ x: csr + leaf }],
  'a public key': [{ x: toPem('PUBLIC KEY', Buffer.from(settled?.publicKey ?? '', 'base64')) }],
  'a public key and a certificate': [
    { x: toPem('PUBLIC KEY', Buffer.from(settled?.publicKey ?? '', 'base64')) + leaf },
  ],
  'a damaged certificate': [{ x: toPem('CERTIFICATE', derOf(leaf).subarray(0, 200)) }],
  text: [{ 'a\x1b[2Jb': 'We are sorry.\n' }],
  'an empty file': [{ x: '' }],
};

it('returned files are accepted or refused as in match.txt', async () => {
  const texts = Object.entries(CASES).map(([title, [files, changes]]) => {
    const { certificates, used, refused, notes } = matchResponses({
      requests,
      answers: Object.entries(files).map(([name, bytes]) => parseCaResponse(name, Buffer.from(bytes))),
      anchors: { client: root.pem },
      settled: [],
      now: NOW,
      ...changes,
    });
    const sent = Object.entries(certificates).map(
      ([id, pem]) =>
        `${id}: ${inspectCertificates(pem)
          .map(({ commonName, notAfter }) => `${commonName} (${(notAfter - NOW) / DAY} days)`)
          .join(' < ')}`,
    );
    return [
      `# ${title}`,
      ...sent.map((line) => `✓ ${line}`),
      ...(used.length > 0 ? [`  from ${used.join()}`] : []),
      ...refused.map(({ file, text }) => `✗ ${JSON.stringify(file)}: ${text}`),
      ...notes.map((note) => `- ${note.leaf}: ${note.text}`),
    ].join('\n');
  });
  await expect(`${texts.join('\n\n')}\n`).toMatchFileSnapshot('match.txt');
});
