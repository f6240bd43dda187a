/** What the source does beside inspecting and signing: logins for hosts, and the hint for a new one. */
import { expect, it, onTestFinished } from 'vitest';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { leafSpec, NOW } from '../../pki/certificates.ts';
import { servePreparedVault } from '../../support/fake-vault.ts';
import { type OpenOptions, openSource, profileFor } from './under-test.ts';

const vault = servePreparedVault();

const SECRET = 'Quitte-7-Kiesel';
const USERPASS = { auth: 'userpass', username: 'etcd-{host}' } as const;
const APPROLE = { auth: 'approle', roleId: 'id-of-{host}' } as const;
const LOGIN = 'auth/userpass/login/etcd-pi1';
const SERVER = leafSpec({ validityDays: 30 });

async function open(settings: Parameters<typeof profileFor>[1] = USERPASS, options: OpenOptions = {}) {
  const opened = await openSource(profileFor(vault, settings), {
    secrets: { ' for ': SECRET },
    now: () => NOW,
    ...options,
  });
  onTestFinished(opened.close);
  return opened;
}

it.each([
  [USERPASS, { password: SECRET }, 'the password for etcd-pi1', LOGIN],
  [APPROLE, { role_id: 'id-of-pi1', secret_id: SECRET }, 'the secret ID for id-of-pi1', 'auth/approle/login'],
])('a host gets its login of %j after Vault has accepted it', async (settings, body, what, path) => {
  const { source, targets } = await open(settings);
  expect(await source.getHostLogin?.('pi1')).toBe(JSON.stringify(body));
  expect([targets.map((target) => target.what), vault.seen[0]]).toEqual([[what], `POST ${path}: 200`]);
});

it('no login is sent to an address that was declined', async () => {
  const { source } = await open(USERPASS, { mayBeSent: false });
  await expect(source.getHostLogin?.('pi1')).rejects.toThrow();
  await expect((await source.open()).issue([SERVER])).rejects.toThrow();
  expect(vault.seen).toEqual([]);
});

it('signing without an inspection reads the CA itself; for no certificate Vault is not asked', async () => {
  const authority = await (await open()).source.open();
  expect([await authority.issue([]), vault.seen]).toEqual([[], []]);
  const [leaf] = await authority.issue([SERVER]);
  expect(inspectCertificate(leaf?.certificatePem ?? '').issuer).toBe('CN=Home CA');
  expect(vault.seen.slice(-2)).toEqual(['GET pki/issuer/default/json: 200', 'POST pki/sign/pi1 by s.of-pi1: 200']);
});

it('nothing is signed if one of the logins fails', async () => {
  vault.reset({ 'auth/userpass/login/etcd-pi2': { errors: ['invalid username or password'] } });
  const authority = await (await open()).source.open();
  await expect(authority.issue([SERVER, leafSpec({ id: 'pi2/server', host: 'pi2' })])).rejects.toThrow(/etcd-pi2/);
  expect(vault.seen.filter((request) => request.includes('pki/'))).toEqual([]);
});

it('a host gets the secret of its variable without a prompt', async () => {
  const { source, asked } = await open(USERPASS, { byVariable: { ETCD_WIZARD_VAULT_PI1_PASSWORD: 'Distel-3-Kiesel' } });
  expect([await source.getHostLogin?.('pi1'), asked]).toEqual(['{"password":"Distel-3-Kiesel"}', []]);
});
