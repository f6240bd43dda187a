/** `vault prepare` with a Vault in memory: what it says, asks, writes and changes. */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { type CommandOptions, typing } from '../../support/home.ts';
import { VaultHome } from './vault-home.ts';

const home = new VaultHome();
const { vault } = home;
const PER_HOST = { server: '{host}', peer: '{host}', client: '{host}' };
const HOSTS = [
  { name: 'pi1', address: '10.0.11.1' },
  { name: 'pi2', address: '10.0.11.2' },
];

const configure = (fields: object, ca: object = {}) =>
  home.write({ roles: { server: 'etcd', peer: 'etcd', client: 'etcd' }, ...fields }, { ca, hosts: HOSTS });

const prepare = (options: string, code: number, parts: string | string[], more: CommandOptions = {}) =>
  home.expectRun(`vault prepare ./lab.yaml ${options}`, code, parts, { env: token(), ...more });
const token = () => ({ VAULT_ADDR: vault.address, VAULT_TOKEN: 'root' });
const readCredentials = () => readFileSync(home.credentials, 'utf8');

it('shows each step with its reason and its command, and sends Vault the same requests', async () => {
  home.write({ auth: 'approle', roles: PER_HOST }, { hosts: HOSTS.slice(0, 1) });
  const plan = await prepare('--dry-run', 2, '+ mount a PKI engine at pki');
  await prepare('--yes', 0, [
    'Credentials (2 lines, provided only once): ~/lab-vault-credentials.env',
    'Add under ca.vault in the profile: roleId: "lab-{host}"',
    'add under ca in the profile: dedicated: true',
    'etcd-wizard replay ./lab.yaml --vault-credentials ~/lab-vault-credentials.env',
  ]);
  await expect(`${plan}\n${home.lastChanges}`).toMatchFileSnapshot('prepare.txt');
});

it('changes Vault only after confirmation, and only once', async () => {
  configure({ auth: 'approle', roles: PER_HOST });
  await prepare('', 0, 'Create the 14 resources marked with +? [y/N] Nothing was changed.', typing('n'));
  expect(home.lastChanges).toBe('');
  await prepare('', 0, '✓ AppRole lab-root for root', typing('y'));
  await prepare('', 0, ['= mount a PKI engine at pki: already exists', 'Nothing to do: everything already exists.']);
  expect(home.lastChanges).toBe('');
  await prepare('--dry-run', 0, '= role pi1 for pi1: already exists');
});

it('gives AppRoles new secrets, destroys the old ones, and says where the others are', async () => {
  configure({ auth: 'approle', roles: PER_HOST }, { dedicated: true });
  await prepare('--yes', 0, 'Credentials (3 lines');
  const before = readCredentials();
  await prepare(
    '--new-credentials pi2 --new-credentials lab-root',
    0,
    [
      'Rotate the credentials for 2 logins (the old ones stop working)?',
      'POST auth/approle/role/lab-pi2/secret-id-accessor/destroy',
    ],
    typing('y'),
  );
  const lines = readCredentials().split('\n');
  expect(lines.filter((line) => before.includes(`${line}\n`))).toHaveLength(4);
  await prepare('--new-credentials pi1 --out one.env --yes', 0, [
    'Credentials (1 line, provided only once): ~/one.env',
    'The secrets for lab-pi2 and lab-root were provided by an earlier run, in another file',
  ]);
  await prepare('--out none.env', 0, 'The secrets for lab-pi1, lab-pi2 and lab-root were provided by an earlier run.');
  await prepare('--new-credentials pi3', 64, 'Unknown Vault login in --new-credentials: pi3.');
});

it('gives a user a new password, and prints neither', async () => {
  configure({ auth: 'userpass', username: 'etcd-{host}', roles: PER_HOST });
  const readPassword = () => /^[^#\n]*PI1_PASSWORD=(.*)/m.exec(readCredentials())?.[1] ?? '';
  const first = await prepare('--yes', 0, 'POST auth/userpass/users/etcd-pi1 {"token_policies":["etcd-lab-pi1"]');
  const before = readPassword();
  const second = await prepare('--yes --new-credentials pi1', 0, 'POST auth/userpass/users/etcd-pi1/password');
  expect(before).toMatch(/^[\w-]{32}$/);
  expect(readPassword()).not.toBe(before);
  for (const password of [before, readPassword()]) expect(first + second).not.toContain(password);
});

it('shows what differs in Vault, and changes it only on request', async () => {
  configure({ auth: 'userpass', username: 'etcd-{host}', roles: PER_HOST });
  await prepare('--yes', 0, '✓ user etcd-pi1 for pi1');
  const change = (path: string, fields: object) => vault.objects.set(path, { ...vault.objects.get(path), ...fields });
  change('sys/mounts/pki', { config: { max_lease_ttl: 3600 } });
  // An older server lacks allow_glob_domains.
  change('pki/roles/pi1', { allowed_domains: ['web.home'], max_ttl: 90, key_type: '', allow_glob_domains: undefined });
  change('sys/policies/acl/etcd-lab-pi1', { policy: '# mine\n' });
  change('auth/userpass/users/etcd-pi1', { token_policies: ['admin'], token_ttl: 0 });
  await prepare('--yes', 4, [
    '~ mount a PKI engine at pki: already exists but differs max_lease_ttl: currently 1h, would be 87600h',
    'vault patch pki/roles/pi1 allowed_domains=pi1 key_type=ec max_ttl=43800h',
    'changed lines: - # mine + # etcd cluster lab: certificates of pi1.',
    'token_policies: currently admin, would be etcd-lab-pi1',
    'Different but left unchanged (use --change-existing to update them):',
  ]);
  expect(home.lastChanges).toBe('');
  await prepare('', 0, 'Also change the 4 marked with ~?', typing('n'));
  expect(home.lastChanges).toBe('');
  await prepare('', 0, 'POST sys/mounts/pki/tune {"max_lease_ttl":"87600h"}', typing('y'));
  change('pki/roles/pi1', { max_ttl: 90 });
  await prepare('--change-existing', 0, '✓ changed: role pi1');
  await prepare('--dry-run', 0, '= role pi1 for pi1: already exists');
});

it('needs no logins where the user brings tokens, and plans without a token', async () => {
  configure({ auth: 'token', namespace: 'home' });
  const env = { VAULT_ADDR: vault.address };
  await prepare('--dry-run --json', 2, '"state":"unknown"', { env });
  await prepare('--dry-run', 2, ['export VAULT_NAMESPACE=home', 'Vault was not checked because no token is set.'], {
    env,
  });
  await prepare('', 0, 'vault token create -orphan -policy=etcd-lab -ttl=24h', { env, ...typing('root', 'y') });
  await prepare('--yes --json', 0, ['"made":[]', '"credentials":null']);
});

it.each([
  [{ auth: 'userpass' }, /"?username"?: ?"?saved/],
  [{ auth: 'approle', roles: PER_HOST }, /"?roleId"?: ?"?saved-\{host\}/],
])('writes the name of the logins into a saved profile with %j', async (fields, expected) => {
  configure(fields);
  await home.show('profile import ./lab.yaml --name saved --yes');
  await home.expectRun('vault prepare saved --yes', 0, 'etcd-wizard vault check saved', { env: token() });
  expect(await home.show('profile show saved')).toMatch(expected);
});

it('provides for hosts that are about to join, and names the commands by which they do', async () => {
  configure({ auth: 'approle', roleId: '{host}', roles: PER_HOST });
  await prepare('--yes', 0, '✓ AppRole pi1 for pi1');
  await prepare("--new-host 'pi3=10.0.11.3 pi3.home' --new-host pi4=10.0.11.4 --yes", 0, [
    'POST pki/roles/pi3 {"allowed_domains":["pi3","pi3.home"]',
    'etcd-wizard member add ./lab.yaml pi3 --address 10.0.11.3 --dns-name pi3.home --vault-credentials',
    'etcd-wizard member add ./lab.yaml pi4 --address 10.0.11.4 --vault-credentials',
  ]);
  await prepare("--new-host 'pi5=10.0.11.2 pi5.home' --new-host pi1=10.0.11.9 --yes", 0, [
    'etcd-wizard member replace ./lab.yaml pi2 --address 10.0.11.2 --dns-name pi5.home --name pi5',
    'etcd-wizard member replace ./lab.yaml pi1 --address 10.0.11.9 --vault-credentials',
  ]);
  await prepare('--new-host pi1=10.0.11.1 --yes', 0, 'Nothing to do');
  await prepare('--new-host pi6 --yes', 64, '--new-host: etcd needs an IP address, such as 10.0.11.1, not a name');
});

it('changes nothing with a token that lacks rights, or beside mounts of another type', async () => {
  configure({ auth: 'userpass', username: 'etcd' });
  vault.rights.set('', ['read']);
  await prepare('--yes', 1, [
    'Your token (VAULT_TOKEN) lacks the required Vault permissions.',
    'path "sys/auth/userpass" { capabilities = ["update", "sudo"] }',
  ]);
  expect(home.lastChanges).toBe('');
  vault.rights.clear();
  vault.objects.set('sys/mounts/pki', { type: 'kv' }).set('sys/auth/userpass', { type: 'ldap' });
  await prepare('--yes', 1, [
    'pki is a different type of mount: kv.',
    'auth/userpass is a different auth method: ldap.',
  ]);
  expect(home.lastChanges).toBe('');
});

it('names the command that continues after a failure', async () => {
  configure({ auth: 'userpass', username: 'etcd' });
  vault.failsAt = 'sys/mounts/root';
  await prepare('--root-mount root --yes', 1, 'Vault failed to mount a PKI engine at root. Vault reports: disk full.');
  vault.failsAt = 'pki/roles/etcd';
  const all = "--new-credentials pi1 --new-host pi3=10.0.11.3 --out 'my file.env' --root-mount root --change-existing";
  await prepare(`${all} --yes`, 1, `To resume, run the same command: etcd-wizard vault prepare ./lab.yaml ${all}`);
  await prepare(`${all} --yes`, 0, [
    '= mount a PKI engine at pki: already exists',
    '✓ user etcd for pi1, pi2, pi3 and root',
  ]);
});

it('reuses the key of a failed run, and ends its CA with the root', async () => {
  configure({ auth: 'userpass', username: 'etcd' });
  vault.objects.set('sys/mounts/company', { type: 'pki', config: { max_lease_ttl: 20 * 365 * 86_400 } });
  await vault.createRoot('company', 'Company', 100);
  vault.keys.set('pki', ['of another cluster']);
  vault.failsAt = 'company/root/sign-intermediate';
  await prepare('--yes --root-mount company', 1, 'Vault failed to create the etcd CA in pki');
  await prepare('--yes --root-mount company', 0, [
    'generate/existing {"common_name":"lab etcd CA","key_ref":"etcd-lab"}',
    '"ttl":"2398h"',
  ]);
});
