/** What is said of mounts without a usable CA. */
import { expect, it } from 'vitest';
import { evaluateIssuers, readIssuer } from '../../../src/ca/vault/issuer.ts';
import { parseCertificates } from '../../../src/pki/certificate.ts';
import { caExtensions, makeCertificate, NOW } from '../../pki/certificates.ts';
import { servePreparedVault } from '../../support/fake-vault.ts';
import { CA, type Replies } from '../../support/vault-replies.ts';

const vault = servePreparedVault();
const [DEFAULT, OWN] = ['pki/issuer/default/json', 'pki/issuer/own/json'];
const OLD = { status: 404, errors: ['unsupported path'] };
const NO_CA = { message: 'The PKI mount pki has no CA yet.' };

it.each<[string, string, Replies, object, number]>([
  ['blanks as the CA', 'default', { [DEFAULT]: { data: { certificate: '\n' } } }, NO_CA, 1],
  ['no default issuer', 'default', { [DEFAULT]: { errors: ['no default issuer'] } }, NO_CA, 1],
  ['a failure to find it', 'default', { [DEFAULT]: { status: 500, errors: ['issuer not found'] } }, NO_CA, 1],
  [
    'a refusal beside a CA',
    'default',
    { [DEFAULT]: { status: 400, data: { certificate: CA.pem } } },
    { kind: 'refused-request' },
    1,
  ],
  ['no mount', 'default', { [DEFAULT]: { status: 404, errors: ['no handler for route'] } }, { kind: 'mount' }, 1],
  ['a named issuer before 1.11', 'own', { [OWN]: OLD }, { kind: 'mount' }, 1],
  ['no CA before 1.11', 'default', { [DEFAULT]: OLD, 'pki/cert/ca': { errors: ['no CA certificate'] } }, NO_CA, 2],
  [
    'text as the CA',
    'default',
    { [DEFAULT]: { data: { certificate: 'moo' } } },
    {
      why: 'This is not a certificate in PEM form. There is no line "-----BEGIN …-----" in it.',
      next: ['Check it:', 'vault read -field=certificate pki/cert/ca'],
    },
    1,
  ],
  [
    'another block as the CA',
    'default',
    { [DEFAULT]: { data: { certificate: '-----BEGIN X-----\nAAAA\n-----END X-----' } } },
    { why: 'This holds no certificate but a X.' },
    1,
  ],
])('readIssuer reports %s', async (_, reference, replies, error, requests) => {
  vault.reset(replies);
  await expect(readIssuer(vault.connect(), 'pki/', reference).catch(() => vault.seen.length)).resolves.toBe(requests);
  await expect(readIssuer(vault.connect(), 'pki', reference)).rejects.toMatchObject(error);
});

const root = await makeCertificate({ name: 'Root', extensions: caExtensions() });
const middle = await makeCertificate({ name: 'Middle', issuer: root, extensions: caExtensions() });
const low = await makeCertificate({ name: 'Low', issuer: middle, extensions: caExtensions() });
const [ca, ...above] = parseCertificates(low.pem + root.pem + middle.pem);

it('members trust the signing CA, and get the CAs above it without the root', () => {
  const issuers = ['pki', 'more'].map((mount) => ({ mount, ca, above }));
  expect(evaluateIssuers(issuers, [], NOW, undefined)).toEqual({
    ...{ findings: [], cappedDays: {}, anchors: { client: low.pem }, chainPem: middle.pem },
    checks: [`"Low" signs (mount pki), until 2026-11-22: ${ca.info.fingerprint}`],
  });
});

it('an expired CA is reported with the command that lists the others', () => {
  expect(evaluateIssuers([{ mount: 'pki', ca, above: [] }], [], ca.info.notAfter + 1, 'team')).toMatchObject({
    ...{ checks: [], chainPem: undefined },
    findings: [{ id: 'ca-expired', remedy: [expect.any(String), 'vault list -namespace=team pki/issuers'] }],
  });
});
