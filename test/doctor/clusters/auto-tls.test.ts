/** With automatic TLS, etcd replaces all TLS settings of the port, also client-cert-auth. */
import { expect, it } from 'vitest';
import { CATALOGUE } from '../../../src/doctor/catalogue.ts';
import { diagnose } from '../../../src/doctor/diagnose.ts';
import { broken, set } from './break.ts';

it.each([
  ['', '', false],
  ['peer-', '', false],
  ['', '/etc/etcd/own.pem', true],
  ['peer-', '/etc/etcd/own.pem', true],
])('%sauto-tls with the certificate "%s" needs a CA file: %s', async (prefix, certificate, needsCa) => {
  const evidence = await broken(({ pi2 }) => {
    for (const flag of ['auto-tls', 'client-cert-auth']) set(pi2, `${prefix}${flag}`, 'true');
    set(pi2, `${prefix}trusted-ca-file`, '');
    set(pi2, `${prefix}cert-file`, certificate);
  });
  expect(diagnose(evidence, CATALOGUE).findings.some(({ id }) => id === 'wrong-ca')).toBe(needsCa);
});
