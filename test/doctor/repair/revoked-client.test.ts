import { expect, it } from 'vitest';
import type { FailingClient } from '../../../src/doctor/repair/plan/failing.ts';
import { planRepair } from '../../../src/doctor/repair/plan/repair.ts';
import { fileOf, NOW } from '../clusters/healthy.ts';
import { hasCaKey, inspect, ownCertificateExpires, revoke } from './plans.ts';

/** A program on this computer has an expired certificate, and its settings can name a new one. */
async function listIssued(isRevoked: boolean): Promise<string[]> {
  const { evidence } = await inspect(hasCaKey, ownCertificateExpires, ({ evidence, pi3 }) =>
    revoke(pi3, isRevoked ? evidence.client?.certificate?.certificates[0]?.serial : '01'),
  );
  const { certificate, key } = evidence.client ?? {};
  const config = { program: { id: 'other', limits: {} }, edit: () => [] };
  const files = { certificate, key, ca: fileOf('/home/me/ca.pem', '') };
  const test = { config, files, nearby: [], probes: [], account: { name: 'me', basis: 'login' }, now: NOW };
  const change = { certificate: '/home/me/new.pem', key: '/home/me/new-key.pem' };
  const fix = { test, probe: {}, change, files: [], commands: [], opened: [], needs: { certificate: true } };
  const failing = { host: { name: '' }, test, fixes: [fix], memberFaults: [], isEditable: true };
  const { program } = planRepair({ ...evidence, failing: failing as unknown as FailingClient } as typeof evidence, []);
  return program?.installations.flatMap(({ issuance }) => issuance?.subject ?? []) ?? [];
}

it('the repair of a client issues no certificate in place of a revoked one', async () => {
  expect(await listIssued(false)).toEqual(['/CN=root']);
  expect(await listIssued(true)).toEqual([]);
});
