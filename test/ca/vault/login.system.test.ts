/** Logins: sources of secrets, retries, and the addresses that receive them. */

import { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { REFUSE_PROMPTS } from '../../../src/frontends/headless.ts';
import { listLeafSpecs } from '../../../src/plan/leaves.ts';
import type { Profile } from '../../../src/profile/schema.ts';
import { startNewVault } from '../../setup/vault.ts';
import { GuideVault, stopsOf, VAULT_PASSWORDS } from './guide.ts';
import { post } from './set-up.ts';
import { describeVault, type Opened, type OpenOptions, vaultBinary } from './under-test.ts';

const at = new GuideVault();
let home: string;

beforeAll(() =>
  at.vault.steps([
    post('sys/auth/approle', { type: 'approle' }),
    ...['pi1', 'pi2', 'root'].flatMap((host) => [
      post(`auth/approle/role/${host}`, { token_policies: `etcd-${host}` }),
      post(`auth/approle/role/${host}/role-id`, { role_id: `etcd-${host}` }),
    ]),
  ]),
);
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'vault-home-'));
  at.vault.proxy.passed.length = 0;
});
afterEach(() => rm(home, { recursive: true, force: true }));

const start = (profile: Profile, options: OpenOptions = {}): Promise<Opened> =>
  at.start(profile, { folder: home, ...options });
const roles = (more = {}) => at.byToken({ auth: 'approle', roleId: 'etcd-{host}', ...more });
const pi1 = (profile: Profile) => listLeafSpecs(profile).filter(({ host }) => host === 'pi1');
const examine = async (profile: Profile, options?: OpenOptions) => {
  const opened = await start(profile, options);
  return { ...opened, facts: await opened.source.inspect(pi1(profile)) };
};
const makeToken = async (host: string) => {
  const made = await at.vault.ask(post('auth/token/create', { policies: [`etcd-${host}`] }));
  return String((made.body.auth as { client_token: string }).client_token);
};
const sentTokens = () => at.vault.proxy.passed.flatMap(({ headers }) => headers['x-vault-token'] ?? []);
const getStatus = async (token: string | undefined) =>
  (await at.vault.ask({ method: 'GET', path: 'auth/token/lookup-self', token: token ?? '' })).status;
const logins = () => at.vault.proxy.passed.filter(({ path }) => path.includes('/login'));

describeVault('a token', () => {
  it('comes from the host’s own variable before VAULT_TOKEN', async () => {
    const token = await makeToken('pi1');
    expect(stopsOf((await examine(at.byToken(), { token })).facts)).toEqual([]);
    const { facts, asked } = await examine(at.byToken(), {
      token: 's.wrong',
      byVariable: { ETCD_WIZARD_VAULT_PI1_TOKEN: token },
    });
    expect([stopsOf(facts), asked]).toEqual([[], []]);
    expect(facts.checks.join()).toContain('The token for pi1 (ETCD_WIZARD_VAULT_PI1_TOKEN) is logged in');
  });

  it('from the environment is not revoked', async () => {
    const token = await makeToken('pi1');
    const { close } = await examine(at.byToken(), { token });
    await close();
    expect(await getStatus(token)).toBe(200);
  });

  it('comes from ~/.vault-token unless others may read it', async () => {
    const path = join(home, '.vault-token');
    await writeFile(path, `${await makeToken('pi1')}\n`, { mode: 0o600 });
    expect(stopsOf((await examine(at.byToken())).facts)).toEqual([]);
    await chmod(path, 0o644);
    const { facts } = await examine(at.byToken());
    expect(facts.findings).toContainEqual(
      expect.objectContaining({ id: 'vault-token-file', remedy: [`chmod 600 ${path}`] }),
    );
  });

  it('is prompted for, and again after a refusal', async () => {
    const { facts, asked } = await examine(at.byToken(), { secrets: { Token: ['s.wrong', await makeToken('pi1')] } });
    expect(stopsOf(facts)).toEqual([]);
    expect(asked.map(({ kind, retry }) => [kind, retry])).toEqual([
      ['vault-token', false],
      ['vault-token', true],
    ]);
  });

  it('with invalid characters is not sent', async () => {
    const { facts } = await examine(at.byToken(), { token: 's.with\r\nx-evil: header' });
    expect(stopsOf(facts)).toEqual(['vault-token-invalid']);
    expect(sentTokens()).toEqual([]);
  });
});

describeVault('users and AppRoles', () => {
  it('log in once for all certificates, and their tokens are revoked', async () => {
    const profile = at.perHost();
    const { source, asked, close } = await start(profile, { secrets: VAULT_PASSWORDS });
    await source.inspect(pi1(profile));
    await (await source.open()).issue(pi1(profile));
    expect([logins().length, asked.length]).toEqual([1, 1]);
    const [token] = sentTokens();
    expect(await getStatus(token)).toBe(200);
    await close();
    expect(await getStatus(token)).toBe(403);
  });

  it('have their tokens revoked after an interruption', async () => {
    const profile = at.perHost();
    const controller = new AbortController();
    const { source, close } = await start(profile, { secrets: VAULT_PASSWORDS, signal: controller.signal });
    await source.inspect(pi1(profile));
    const [token] = sentTokens();
    expect(await getStatus(token)).toBe(200);
    controller.abort();
    await close();
    expect(await getStatus(token)).toBe(403);
  });

  it('log in once and prompt once when all hosts share a user', async () => {
    await at.vault.steps([
      post('auth/up/users/etcd', { password: 'all', token_policies: 'etcd-pi1,etcd-pi2,etcd-root' }),
    ]);
    const profile = at.perHost({ username: 'etcd' });
    const { source, asked, targets } = await start(profile, { secrets: { etcd: 'all' } });
    expect(stopsOf(await source.inspect(listLeafSpecs(profile)))).toEqual([]);
    expect([logins().length, asked.length]).toEqual([1, 1]);
    expect(targets).toMatchObject([{ what: 'the password for etcd' }]);
  });

  it('use secrets of the environment: one for each host, or a shared one', async () => {
    const secret = async (host: string) => {
      const { body } = await at.vault.ask(post(`auth/approle/role/${host}/secret-id`, {}));
      return String((body.data as { secret_id: string }).secret_id);
    };
    const profile = roles();
    const byVariable = {
      ETCD_WIZARD_VAULT_PI1_SECRET_ID: await secret('pi1'),
      ETCD_WIZARD_VAULT_PI2_SECRET_ID: await secret('pi2'),
      ETCD_WIZARD_VAULT_ROOT_SECRET_ID: await secret('root'),
    };
    const each = await start(profile, { byVariable });
    expect(stopsOf(await each.source.inspect(listLeafSpecs(profile)))).toEqual([]);
    expect(each.asked).toEqual([]);
    const one = await start(roles({ roleId: 'etcd-pi1', roles: { server: 'pi1', peer: 'pi1', client: 'pi1' } }), {
      byVariable: { ETCD_WIZARD_VAULT_SECRET_ID: await secret('pi1') },
    });
    expect(stopsOf(await one.source.inspect(pi1(profile)))).toEqual([]);
    expect(one.asked).toEqual([]);
  });

  it('prompt at most three times, since five failures lock a user', async () => {
    const { facts, asked } = await examine(at.perHost(), { secrets: { pi1: ['a', 'b', 'c', 'd', 'e'] } });
    expect([stopsOf(facts), asked.length, logins().length]).toEqual([['vault-login'], 3, 3]);
    expect(facts.findings.at(-1)).toMatchObject({
      what: 'Vault rejected etcd-pi1 (userpass): incorrect username or password.',
    });
  });

  it('name the variable of a wrong secret instead of prompting', async () => {
    const { facts, asked } = await examine(at.perHost(), {
      byVariable: { ETCD_WIZARD_VAULT_PI1_PASSWORD: 'wrong-word' },
    });
    expect([stopsOf(facts), asked]).toEqual([['vault-login'], []]);
    expect(JSON.stringify(facts)).toContain('ETCD_WIZARD_VAULT_PI1_PASSWORD');
    expect(JSON.stringify(facts)).not.toContain('wrong-word');
  });

  it('report locked users and missing auth methods', async () => {
    for (let count = 0; count < 6; count += 1)
      await at.vault.ask({ ...post('auth/up/login/etcd-pi2', { password: 'x' }), token: '' });
    const profile = at.perHost();
    const { source } = await start(profile, { secrets: VAULT_PASSWORDS });
    const facts = await source.inspect(listLeafSpecs(profile).filter(({ host }) => host === 'pi2'));
    expect(facts.findings.at(-1)).toMatchObject({
      severity: 'stop',
      why: expect.stringContaining('locked out for 15 minutes'),
    });
    expect(
      stopsOf((await examine(at.perHost({ authMount: 'elsewhere' }), { secrets: VAULT_PASSWORDS })).facts),
    ).toEqual(['vault-login-mount']);
  });

  it('report a required second factor', async () => {
    const enforcement = 'identity/mfa/login-enforcement/all';
    await at.vault.steps([
      { ...post('identity/mfa/method/totp', { issuer: 'Vault' }), save: { method: 'data.method_id' } },
      post(enforcement, { mfa_method_ids: ['{method}'], auth_method_types: ['userpass'] }),
    ]);
    const { facts } = await examine(at.perHost(), { secrets: VAULT_PASSWORDS });
    await at.vault.steps([{ method: 'DELETE', path: enforcement }]);
    expect(facts.findings.at(-1)).toMatchObject({
      id: 'vault-login-mfa',
      remedy: expect.arrayContaining([expect.stringContaining('vault login -method=userpass')]),
    });
  });

  it('report each refused login and still check the others', async () => {
    const profile = at.perHost();
    const { source } = await start(profile, {
      byVariable: {
        ETCD_WIZARD_VAULT_PI1_PASSWORD: 'x',
        ETCD_WIZARD_VAULT_PI2_PASSWORD: 'x',
        ETCD_WIZARD_VAULT_ROOT_PASSWORD: 'of-root',
      },
    });
    await at.vault.steps([post('auth/up/users/etcd-pi2', { password: 'of-pi2' })]);
    const facts = await source.inspect(listLeafSpecs(profile));
    expect(facts.findings.filter(({ severity }) => severity === 'stop').map(({ hosts }) => hosts)).toEqual([
      ['pi1'],
      ['pi2'],
    ]);
    expect(facts.checks.join()).toContain('etcd-root (userpass) is logged in');
  });
});

describeVault('credentials are sent', () => {
  it('to VAULT_ADDR without confirmation, and to other addresses after one, which is stored', async () => {
    const token = await makeToken('pi1');
    const named = await examine(at.byToken(), { token, environment: { VAULT_ADDR: `${at.vault.address}/` } });
    expect([named.targets, stopsOf(named.facts)]).toEqual([[], []]);
    const asked = await examine(at.byToken(), { token, environment: { VAULT_ADDR: 'https://other.home:8200' } });
    expect(asked.targets).toEqual([{ address: at.vault.address, what: 'a token' }]);
    const again = await examine(at.byToken(), { token });
    expect(again.targets).toEqual([]);
    const path = join(home, 'homelab', 'vault.json');
    const found = (await readdir(home, { recursive: true })).find((each) => each.endsWith('vault.json')) ?? path;
    expect(JSON.parse(await readFile(join(home, found), 'utf8'))).toEqual({ origin: at.vault.address });
    expect((await stat(join(home, found))).mode & 0o777).toBe(0o600);
  });

  it('neither after a refusal nor without a terminal', async () => {
    const token = await makeToken('pi1');
    await expect(examine(at.byToken(), { token, mayBeSent: false })).rejects.toMatchObject({
      kind: 'not-confirmed',
      message: `Nothing was sent to ${at.vault.address}: you declined.`,
    });
    expect(sentTokens()).toEqual([]);
    await expect(
      REFUSE_PROMPTS.sendCredentials({
        address: at.vault.address,
        what: 'a token',
      }),
    ).rejects.toMatchObject({
      code: 'no-terminal',
      next: expect.arrayContaining([`VAULT_ADDR=${at.vault.address} in the environment`]),
    });
  });

  it('only to an unsealed Vault; prompts wait for that check', async () => {
    const expectStop = async (id: string, more = {}) => {
      const { facts, asked, targets } = await examine(at.perHost(more));
      expect([stopsOf(facts), asked, targets]).toEqual([[id], [], []]);
    };
    await at.vault.whileSealed(() => expectStop('vault-sealed'));
    const { addresses, server } = await startNewVault(vaultBinary ?? '', [undefined]);
    await expectStop('vault-uninitialised', { address: addresses[0] }).finally(() => server.child.kill());
  });
});
