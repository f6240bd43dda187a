/** NO_PROXY is read by Go's rules. */
import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { broken } from './break.ts';

it.each([
  ['*.lan', false],
  ['.lan', false],
  ['localhost,*.LAN:2379', false],
  ['*lan', true],
  ['*.example.com', true],
])('with NO_PROXY=%s, requests use the proxy: %s', async (exceptions, usesProxy) => {
  const evidence = await broken(
    ({ evidence: { client } }) => {
      if (client) client.environment = { HTTPS_PROXY: 'http://proxy.lan:3128', NO_PROXY: exceptions };
    },
    { name: 'with DNS names', addresses: 'names' },
  );
  expect(diagnose(evidence, CATALOGUE).findings.some(({ id }) => id === 'proxy-in-environment')).toBe(usesProxy);
});
