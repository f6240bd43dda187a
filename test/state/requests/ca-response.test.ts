import { expect, it } from 'vitest';
import { parseCaResponse } from '../../../src/state/requests/ca-response.ts';
import { makeCertificate } from '../../pki/certificates.ts';

const { pem, key } = await makeCertificate({ name: 'pi1' });
const keyPem = String(key.export({ type: 'pkcs8', format: 'pem' }));
const other = '-----BEGIN X509 CRL-----\nAAAA\n-----END X509 CRL-----\n';

it.each([
  ['a certificate', pem, [1, false, undefined]],
  ['a certificate and its key', pem + keyPem, [1, true, undefined]],
  ['a certificate and a list', pem + other, [1, false, undefined]],
  ['a list alone', other, [0, false, expect.stringMatching(/^It holds .+ and no certificate\.$/)]],
  ['half a certificate', pem.slice(0, 100), [0, false, expect.stringMatching(/^\S.+\.$/)]],
])('a returned file with %s is recognised', (_title, text, expected) => {
  const { certificates, privateKey, problem } = parseCaResponse('a.pem', Buffer.from(text));
  expect([certificates.length, privateKey, problem]).toEqual(expected);
});
