/** `vault prepare` once more on a Vault that has some of it: what is written there, request by request. */
import { readFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { VaultHome } from './vault-home.ts';

const home = new VaultHome();
const { vault } = home;
const PER_HOST = { server: '{host}', peer: '{host}', client: '{host}' };
const HOSTS = [{ name: 'pi1', address: '10.0.11.1', dnsNames: ['etcd.az1.home'] }];
const prepare = (options: string) =>
  home.show(`vault prepare ./lab.yaml ${options}`, { env: { VAULT_ADDR: vault.address, VAULT_TOKEN: 's.admin' } });
/** The steps that are new are in prepare-requests.txt. */
const withoutNew = (shown: string[]) => shown.join('\n').replaceAll(/^\+ .*?\n\n/gms, '');

beforeEach(() => home.write({ auth: 'userpass', username: 'etcd-{host}', roles: PER_HOST }, { hosts: HOSTS }));

it('creates everything once, and gives a login a new secret', async () => {
  const shown = [await prepare('--yes')];
  const secret = () => /PI1_PASSWORD=(.*)/.exec(readFileSync(home.credentials, 'utf8').replace(/^#.*$/gm, ''))?.[1];
  const before = secret();
  shown.push(await prepare('--yes'), await prepare('--yes --new-credentials pi1'));
  expect(before).toMatch(/^[\w-]{32}$/);
  expect(secret()).not.toBe(before);
  await expect(shown.join('\n')).toMatchFileSnapshot('prepare-requests.txt');
});

it('changes what differs only if that is asked for', async () => {
  await prepare('--yes');
  const change = (path: string, fields: object) => vault.objects.set(path, { ...vault.objects.get(path), ...fields });
  change('sys/mounts/pki', { config: { max_lease_ttl: 3600 } });
  change('pki/roles/pi1', {
    ...{ allowed_domains: ['web.home'], organization: ['Home'], max_ttl: 90, key_type: '', allow_any_name: true },
    // An older server lacks it.
    allow_glob_domains: undefined,
  });
  change('sys/policies/acl/etcd-lab-pi1', { policy: '# mine\n' });
  change('auth/userpass/users/etcd-pi1', { token_policies: ['admin'], token_ttl: 0 });
  const shown = [await prepare('--yes'), await prepare('--yes --change-existing'), await prepare('--yes')];
  await expect(withoutNew(shown)).toMatchFileSnapshot('prepare-differing.txt');
});

it('goes on after a failure, and below a root that ends soon', async () => {
  vault.objects.set('sys/mounts/company', { type: 'pki', config: { max_lease_ttl: 20 * 365 * 86_400 } });
  await vault.createRoot('company', 'Company', 100);
  vault.keys.set('pki', ['of another cluster']);
  vault.failsAt = 'company/root/sign-intermediate';
  const shown = [await prepare('--yes --root-mount company'), await prepare('--yes --root-mount company')];
  await expect(withoutNew(shown)).toMatchFileSnapshot('prepare-again.txt');
});
