import { expect, it } from 'vitest';
import { formatIssuedClients, listIssuedClients } from '../../../src/features/certs/clients.ts';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import type { Resolved } from '../../../src/plan/controller-state.ts';
import { ClusterState } from '../../../src/state/cluster.ts';
import { createFolder } from '../../create-folder.ts';
import { DAY, makeCertificate, NOW, rootSpec } from '../../pki/certificates.ts';

const state = new ClusterState(createFolder(), 'lab');

it('certificates in other hands are listed by client and age, until they expire', async () => {
  const current = await makeCertificate({ name: 'Home CA' });
  const earlier = await makeCertificate({ name: 'Old CA' });
  const issue = async (name: string, days: number, issuer = current, ...copies: string[]) => {
    const { pem, key } = await makeCertificate({ name, issuer, notBefore: NOW - 9 * DAY, notAfter: NOW + days * DAY });
    for (const to of [undefined, ...copies]) await state.clientLog.add(pem, to);
    return {
      ...inspectCertificate(pem),
      certificatePem: pem,
      keyPem: String(key.export({ type: 'pkcs8', format: 'pem' })),
    };
  };
  await state.saveCa('client', { certificatePem: current.pem });
  await state.clients.save({ ...(await issue('root', 30, current, './root', 'k3s')), spec: rootSpec });
  await state.clients.save({ ...(await issue('here', 30)), spec: { ...rootSpec, commonName: 'here' } });
  await issue('root', 0.5, earlier);
  await issue('root', -0.5);
  const [{ serial }, { fingerprint }] = [await issue('laptop', 20), await issue('laptop', 10)];
  await state.saveResolved({ revoked: [{ serial }, { serial: '01', fingerprint }] } as Partial<Resolved> as Resolved);
  await state.saveIssued({ 'pi1/client': { certificatePem: 'damaged', keySha256: '' } });
  expect(formatIssuedClients(await listIssuedClients(state, NOW)).map((row) => row.join(' | '))).toEqual([
    'laptop | 10 days left | 2026-12-01 | Home CA | revoked | no known copies',
    'laptop | 20 days left | 2026-12-11 | Home CA | revoked | no known copies',
    'root | 0 days left | 2026-11-22 | Old CA (previous CA) | replaced | no known copies',
    'root | 30 days left | 2026-12-21 | Home CA | current | ./root, k3s',
  ]);
});
