/** A theft under a fake Vault, on fake hosts. */
import { expect, it, onTestFinished } from 'vitest';
import { getSavedCredentialsPath } from '../../../../src/ca/vault/saved-credentials.ts';
import { SigningVault } from '../../../support/signing-vault.ts';
import { Disaster } from '../../rescue/disaster.ts';

const cluster = new Disaster();
const STOLEN = 'certs rotate-ca lab --stolen';
const WARNING = 'Vault signs new certificates for it';

it('says that a Vault login keeps the thief in, until the printed command has run', async () => {
  const vault = new SigningVault();
  await vault.start();
  onTestFinished(vault.stop);
  await vault.createRoot('pki', 'Home CA', 7300);
  const { address } = vault;
  const name = 'lab-{host}';
  const roles = { server: name, peer: name, client: name };
  const settings = { address, plainHttp: true, auth: 'approle', roleId: name, roles };
  await cluster.configure(JSON.stringify({ ca: { source: 'vault', vault: settings } }));
  const run = (line: string, code: number, parts: string[] = []) =>
    cluster.expectRun(`${line} --yes`, code, parts, { env: { VAULT_ADDR: address, VAULT_TOKEN: 's.of-the-owner' } });
  await run(`vault prepare lab --out ${getSavedCredentialsPath(cluster.state.folder)}`, 0);
  const retry = `${STOLEN} --to self-signed`;

  await run(STOLEN, 4, [WARNING, retry]);
  await run(STOLEN, 65, ['The thief still has access', retry]);
  expect(await run(retry, 4)).not.toContain(WARNING);
});
