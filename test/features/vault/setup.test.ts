/** The setup of Vault before a first run in the app, with a fake Vault and a fake replay. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withVaultSetup } from '../../../src/features/vault/pending-setup.ts';
import type { Plan } from '../../../src/plan/types.ts';
import { CAUTIOUS, fakeIo } from '../../commands/app/fake-io.ts';
import { VaultHome } from './vault-home.ts';

const home = new VaultHome();
const PI1 = { name: 'pi1', address: '10.0.11.1' };
const roles = { server: '{host}', peer: '{host}', client: '{host}' };
const configure = (...hosts: object[]) => home.write({ auth: 'approle', roleId: 'lab-{host}', roles }, { hosts });

async function start(accepts: boolean, isRequested?: true) {
  const io = fakeIo(home.path, { VAULT_ADDR: home.vault.address });
  const plans: Plan[] = [];
  const acceptPlan = async (plan: Plan) => {
    plans.push(plan);
    return accepts;
  };
  const run = { interaction: { ...CAUTIOUS, acceptPlan, secret: async () => 'root' }, emit() {}, signal: io.signal };
  const cluster = { name: join(home.path, 'lab.yaml'), isRequested };
  const { outcome } = await withVaultSetup(io, cluster, run, async () => ({ outcome: 'healthy', summary: [] }));
  return { outcome, plans, changes: home.vault.changes.splice(0), folder: join(io.paths.state, 'lab') };
}

it('resumes a postponed setup once, and saves the logins privately', async () => {
  configure(PI1);
  expect(await start(false, true)).toMatchObject({ outcome: 'declined', changes: [] });
  const { outcome, folder } = await start(true);
  expect(outcome).toBe('healthy');
  expect(statSync(join(folder, 'vault-credentials.env')).mode & 0o777).toBe(0o600);
  expect(await start(true)).toMatchObject({ outcome: 'healthy', plans: [], changes: [] });
});

it('confirms changes to existing resources separately', async () => {
  configure(PI1);
  await start(true, true);
  configure({ ...PI1, dnsNames: ['pi1.home'] }, { name: 'pi2', address: '10.0.11.2' });
  const { plans } = await start(true, true);
  expect(plans.map(({ findings }) => findings.some(({ id }) => id === 'vault-differs'))).toEqual([true, false]);
  expect(await start(true, true)).toMatchObject({ plans: [], changes: [] });
});
