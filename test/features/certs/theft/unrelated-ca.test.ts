/** Which CAs may follow a stolen one. */
import { expect, it } from 'vitest';
import { assertUnrelated } from '../../../../src/features/certs/theft/unrelated-ca.ts';
import { caExtensions, makeCertificate, type TestCertificate } from '../../../pki/certificates.ts';

const extensions = caExtensions();
const root = await makeCertificate({ name: 'Root', extensions });
const stolen = await makeCertificate({ name: 'Stolen', issuer: root, extensions });
const renewed = await makeCertificate({ name: 'Renewed', sameKeyAs: stolen, issuer: root, extensions });
const sibling = await makeCertificate({ name: 'Sibling', issuer: root, extensions });
const other = await makeCertificate({ name: 'Other', extensions });

const toPem = (cas: TestCertificate[]) => cas.map(({ pem }) => pem).join('');

it('accepts another CA below the same root', () => {
  expect(() => assertUnrelated('new', sibling.pem, toPem([stolen, root]))).not.toThrow();
});

it.each([
  ['has the key of one of several old CAs', [renewed], [other, stolen]],
  ['is a bundle with the old CA’s parent', [other, root], [stolen]],
  ['cannot be compared with the old one', [other], []],
])('refuses a CA that %s', (_title, newCas, oldCas) => {
  expect(() => assertUnrelated('new', toPem(newCas), toPem(oldCas))).toThrow(
    expect.objectContaining({ code: 'bad-input' }),
  );
});
