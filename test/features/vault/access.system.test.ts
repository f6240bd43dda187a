/** Plans that need roles and logins, with a real Vault and fake hosts. */

import { randomBytes } from 'node:crypto';
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { RENEWAL } from '../../../src/etcd/host-timers.ts';
import { LOGIN_FILE } from '../../../src/features/certs/host-renewal/plan.ts';
import type { Plan } from '../../../src/plan/types.ts';
import { post } from '../../ca/vault/set-up.ts';
import { describeVault, type UnderTest, vaultUnderTest } from '../../ca/vault/under-test.ts';
import { makeAuthority } from '../../health/cluster.ts';
import { FakeCluster, type Name } from '../../support/fake-cluster.ts';
import { type CommandOptions, typing } from '../../support/home.ts';

const cluster = new FakeCluster('empty', { members: ['pi1'] });
const FILE = 'lab-vault-credentials.env';
const GIVEN = `--vault-credentials ${FILE}`;
const caFile = join(cluster.path, 'vault-ca.pem');
let vault: UnderTest;
let caPem: string;
let mount: string;

const asUser = () => ({ env: { VAULT_ADDR: vault.address, VAULT_CACERT: caFile } });
const asAdmin = () => ({ env: { ...asUser().env, VAULT_TOKEN: vault.token } });
const run = (line: string, options: CommandOptions = asUser(), code = 0) => cluster.expectRun(line, code, [], options);
const type = (line: string, ...answers: string[]) => run(line, { ...asUser(), ...typing(...answers) });
const listWrites = () =>
  vault.proxy.passed.filter(({ method, path }) => method !== 'GET' && !/-self$|\/login/.test(path));

async function plan(flags = '', options = asUser()): Promise<string[]> {
  const { stdout, stderr } = await cluster.run(`plan lab --json ${flags}`.trim().split(' '), options);
  expect(stdout, stderr).toContain('"actions"');
  const { actions, findings }: Plan = JSON.parse(stdout);
  return [...actions, ...findings].map(({ id }) => id);
}

/** The fake host runs no renewal script. */
function fakeRenewal(): void {
  for (const { files } of Object.values(cluster.hosts))
    if (files.has(LOGIN_FILE)) files.set(RENEWAL.result, { text: 'ok 1 Done.\n', mode: '0600' });
  cluster.refresh();
}

function installOpenssl(): void {
  for (const { files } of Object.values(cluster.hosts)) files.set('/usr/bin/openssl', { text: '', mode: '0755' });
  cluster.refresh();
}

const readLogin = (host: Name = 'pi1') => ({ host, text: cluster.hosts[host].files.get(LOGIN_FILE)?.text ?? '' });

async function canHostLogIn({ host, text } = readLogin()): Promise<boolean> {
  const body = JSON.parse(text);
  const path = `auth/${mount}/login${body.password ? `/lab-${host}` : ''}`;
  return Boolean((await vault.ask({ ...post(path, body), token: '' })).body.auth);
}

async function build(auth: string, more: object = {}, members: Name[] = ['pi1']): Promise<void> {
  mount = `m${randomBytes(4).toString('hex')}`;
  await writeFile(caFile, caPem);
  const roles = { server: '{host}', peer: '{host}', client: '{host}' };
  const login = auth === 'token' ? {} : { authMount: mount };
  const settings = { address: vault.address, caFile, auth, mount, roles, ...login, ...more };
  await cluster.configure(`ca: ${JSON.stringify({ source: 'vault', dedicated: true, vault: settings })}`, {}, members);
  installOpenssl();
  await run('vault prepare lab --yes --change-existing', asAdmin());
  await run(`replay lab --accept-new-host-keys --yes ${auth === 'token' ? '' : GIVEN}`, asAdmin());
  fakeRenewal();
  vault.proxy.passed.length = 0;
}

const buildRenewing = (auth: string, members?: Name[]) =>
  build(auth, { renewOnHosts: true, [auth === 'approle' ? 'roleId' : 'username']: 'lab-{host}' }, members);
const addClient = () =>
  cluster.edit(/^ca:/m, 'certificates: { clients: [{ commonName: root }, { commonName: app }] }\nca:');

describeVault('a plan with Vault', { timeout: 180_000 }, () => {
  beforeAll(async () => {
    const authority = await makeAuthority();
    const { certificatePem: cert, keyPem: key } = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
    ({ caPem } = authority);
    vault = await vaultUnderTest({ tls: { cert, key } });
  });
  afterAll(() => vault?.end());

  it.each(['approle', 'userpass', 'token'])('provides for a new client and a new member: %s', async (auth) => {
    await build(auth);
    await addClient();
    expect(await plan('', asAdmin())).toContain(`ca-access:role:${mount}/app`);
    await type('replay lab', vault.token, ...(auth === 'token' ? [vault.token] : []), 'n');
    expect(listWrites()).toEqual([]);
    expect(await run('replay lab --yes', asAdmin())).not.toContain(vault.token);
    await cluster.addHost('pi2');
    await run('member add lab pi2 --accept-new-host-keys --yes', asAdmin());
    await run('vault prepare lab --dry-run', asAdmin());
    if (auth !== 'token') await run(`certs renew lab --all --yes ${GIVEN}`);
  });

  it('adds a name to a shared role, and keeps its other settings', async () => {
    await build('approle', { roles: { server: 'members', peer: 'members', client: 'clients' } });
    const read = async () => (await vault.ask({ method: 'GET', path: `${mount}/roles/clients` })).body.data as object;
    await vault.ask(post(`${mount}/roles/clients`, { ...(await read()), ou: ['mine'] }));
    await type(`handoff program lab --client app ${GIVEN}`, vault.token, 'y');
    expect(await read()).toMatchObject({ ou: ['mine'], allowed_domains: ['pi1', 'root', 'app'] });
  });

  it.each(['approle', 'userpass'])('lets a computer without logins renew, and keeps the others: %s', async (auth) => {
    await buildRenewing(auth);
    await rm(join(cluster.state.folder, 'vault-logins.json'));
    await type('certs renew lab --all', vault.token, 'y');
    await run(`vault check lab ${GIVEN}`);
    expect(await canHostLogIn()).toBe(true);
    expect(await plan()).not.toContain('host-renewal:pi1');
  });

  it.each(['approle', 'userpass'])('tries a dead host login once, and replaces it: %s', async (auth) => {
    await buildRenewing(auth);
    expect(await plan()).not.toContain('host-login-refused');
    const printed = await run('vault prepare lab --new-credentials pi1 --yes', asAdmin());
    for (let count = 0; count < 6; count += 1) expect(await plan()).toContain('host-login-refused');
    expect(vault.proxy.passed.filter(({ path, status }) => path.includes('/login') && status >= 400)).toHaveLength(1);
    await run('replay lab --yes', asUser(), 4);
    expect(printed).toContain('etcd-wizard replay lab --vault-credentials');
    await type(`replay lab ${GIVEN}`, 'y');
    expect(await canHostLogIn()).toBe(true);
  });

  async function losePi3(auth: string) {
    await buildRenewing(auth, ['pi1', 'pi2', 'pi3']);
    const login = readLogin('pi3');
    await cluster.lose('pi3');
    installOpenssl();
    return login;
  }

  it.each(['approle', 'userpass'])('takes the login from a machine that leaves: %s', async (auth) => {
    const oldLogin = await losePi3(auth);
    await run(`member replace lab pi3 --yes ${GIVEN}`, asAdmin());
    const login = readLogin('pi3');
    expect([await canHostLogIn(oldLogin), await canHostLogIn(login)]).toEqual([false, true]);
    fakeRenewal();
    // The two members that stay restart only with a replay.
    expect(await run('member remove lab pi3 --yes --json', asAdmin(), 4)).not.toContain('"vault-login-exposed"');
    expect([await canHostLogIn(login), await canHostLogIn()]).toEqual([false, true]);
  });

  it('prints the commands that take a login away if it has no admin token, and exits with 4', async () => {
    const oldLogin = await losePi3('approle');
    const printed = await run(`member replace lab pi3 --yes ${GIVEN}`, asUser(), 4);
    expect(await canHostLogIn(oldLogin)).toBe(true);
    fakeRenewal();
    const [, command] = /etcd-wizard (vault prepare .+)/.exec(printed) ?? [];
    await run(`${command} --yes`, asAdmin());
    await run(`replay lab --yes ${GIVEN}`);
    expect([await canHostLogIn(oldLogin), await canHostLogIn(readLogin('pi3'))]).toEqual([false, true]);
    // Nothing leaves if the member stays on its disk.
    await run(`member replace lab pi3 --yes ${GIVEN}`);
    expect(await run('member remove lab pi3 --yes', asUser(), 4)).toContain(`vault delete auth/${mount}/role/lab-pi3`);
  });

  it('resets a password only if a person confirms the plan', async () => {
    await buildRenewing('userpass');
    await vault.ask(post(`auth/${mount}/users/lab-pi1/password`, { password: 'changed-elsewhere' }));
    expect(await run('replay lab --yes', asAdmin())).toContain('--new-credentials pi1');
    expect(listWrites()).toEqual([]);
    expect(await type('replay lab', vault.token, 'y')).toContain('old Vault password');
    expect(await canHostLogIn()).toBe(true);
    // The saved password must follow, or runs without the flag would keep the old one.
    await run('vault prepare lab --new-credentials pi1 --yes', asAdmin());
    await run('replay lab --yes');
    expect(await canHostLogIn()).toBe(true);
  });

  it('never uses a limited secret ID to plan, and still notices its replacement', async () => {
    await buildRenewing('approle');
    await vault.ask(post(`auth/${mount}/role/lab-pi1`, { secret_id_num_uses: 2 }));
    for (const _ of ['an unlimited one', 'a limited one']) {
      await run('vault prepare lab --new-credentials pi1 --yes', asAdmin());
      expect(await plan(GIVEN)).toContain('host-renewal:pi1');
      await run(`replay lab --yes ${GIVEN}`);
      fakeRenewal();
      expect(await plan(GIVEN)).toContain('host-login-untested');
      expect(await canHostLogIn()).toBe(true);
    }
  });

  it('provides for a rotation to a new issuer from a computer without logins', async () => {
    await build('approle');
    const issuer = { common_name: 'Next CA', issuer_name: 'next', ttl: '80000h', key_type: 'ec' };
    await vault.steps([
      post(`${mount}/root/generate/internal`, issuer),
      post(`${mount}/config/issuers`, { default: 'next' }),
    ]);
    await run('certs rotate-ca lab --stolen --yes', asAdmin(), 4);
    await run('vault check lab');
  });

  it('needs no Vault when there is nothing to do', async () => {
    await buildRenewing('approle');
    await vault.whileSealed(async () => {
      expect(await plan()).toContain('host-login-untested');
      await run('replay lab');
    });
  });

  it('takes a typed secret if the user gives no admin token', async () => {
    await build('approle', { roleId: 'lab' });
    const [, secret = ''] = /_SECRET_ID=(.*)/.exec(await readFile(join(cluster.path, FILE), 'utf8')) ?? [];
    await type('certs renew lab --all', '', secret, 'y');
    expect(listWrites().filter(({ path }) => !path.includes('/sign/'))).toEqual([]);
  });
});
