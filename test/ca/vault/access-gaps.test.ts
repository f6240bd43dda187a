/** What a plan adds to Vault for a login that lacks a secret, a role or a permission. */
import { describe, expect, it } from 'vitest';
import { WizardError } from '../../../src/base/errors.ts';
import { ADMIN } from '../../../src/ca/vault/access/admin.ts';
import { formatPolicy } from '../../../src/ca/vault/prepare/policy.ts';
import type { Fields } from '../../support/vault-replies.ts';
import { AccessVault, ADMIN_TOKEN, RIGHT, type RunOptions, WRONG } from './access-run.ts';

const vault = new AccessVault();
const startAsAdmin = (options: RunOptions = {}) => vault.startRun({ token: ADMIN_TOKEN, ...options });
const LOGIN = 'approle:approle/pi1';
const POLICY = 'sys/policies/acl/etcd-homelab-pi1';
const ROLE = 'pki/roles/pi1';
const USERPASS = { auth: 'userpass' } as const;
const forbidSigning = () => vault.rights.set('pki/sign/', ['deny']);
const hasUsedAdminToken = () => vault.seen.some((line) => line.includes(ADMIN_TOKEN));

describe('a secret', () => {
  it.each([
    // Title, secret, is saved, due hosts, steps, hosts without a login, logins.
    ['from the user is tried once if it signs', RIGHT, false, ['pi1'], [], [], 1],
    ['from the user is tested for its host', RIGHT, false, [], [], [], 1],
    ['from the user is not replaced if it fails to sign', WRONG, false, ['pi1'], [], ['pi1'], 1],
    ['from the user is not replaced if it fails its test', WRONG, false, [], [], ['pi1'], 1],
    ['that is saved stays if it works', RIGHT, true, [], [], [], 1],
    ['that is saved is replaced after one failed login', WRONG, true, ['pi1'], [LOGIN], [], 1],
    ['with a use limit is not spent on a test', 'limited', true, [], [], [], 0],
    ['with a use limit is replaced if it fails to sign', 'limited', true, ['pi1'], [LOGIN], [], 1],
  ])('%s', async (_title, secret, isSaved, due, steps, withoutLogin, logins) => {
    const { plan } = await startAsAdmin({ secrets: { pi1: secret }, isSaved });
    expect(await plan(due, ['pi1'])).toMatchObject({ steps, withoutLogin });
    expect([vault.countLogins(), hasUsedAdminToken()]).toEqual([logins, steps.length > 0]);
  });

  it('that is saved and was refused is not tried again by the next plan', async () => {
    const { plan } = await startAsAdmin({ secrets: { pi1: WRONG }, isSaved: true });
    await plan();
    await plan();
    expect(vault.countLogins()).toBe(1);
  });

  it('that Vault refused for the plan is not sent again for the inspection', async () => {
    const { plan, listStops } = await startAsAdmin({ secrets: { pi1: WRONG } });
    await plan();
    await expect(listStops()).rejects.toMatchObject({ kind: 'login' });
    expect(vault.countLogins()).toBe(1);
  });

  it('is created only for the host that has none', async () => {
    const { plan, getSigner } = await startAsAdmin({ secrets: { pi1: RIGHT } });
    vault.objects.delete('pki/roles/pi2');
    expect(await plan(['pi1', 'pi2'], ['pi1', 'pi2'])).toMatchObject({
      steps: ['role:pki/pi2', 'approle:approle/pi2'],
      findings: ['vault-logins-saved'],
      withoutLogin: [],
    });
    expect([await getSigner('pi1'), await getSigner('pi2')]).toEqual(['pi1 (approle)', ADMIN.label]);
  });

  it.each([
    [{}, ['pi1', 'pi2']],
    [{ pi1: RIGHT }, ['pi2']],
  ])('is reported as missing without an admin token (%#)', async (secrets, withoutLogin) => {
    const { plan } = await vault.startRun({ secrets });
    vault.objects.delete(ROLE);
    expect(await plan(['pi1'], ['pi1', 'pi2'])).toMatchObject({ steps: [], withoutLogin });
  });

  it('that all hosts share comes with all of their roles', async () => {
    const { plan } = await startAsAdmin({ settings: { roleId: 'all' } });
    vault.objects.delete('pki/roles/pi2');
    expect((await plan()).steps).toEqual(['role:pki/pi2', 'approle:approle/all']);
  });

  it('is not created with VAULT_TOKEN if the policies are missing or the owner’s', async () => {
    const { plan } = await startAsAdmin();
    vault.disown();
    vault.objects.delete(POLICY);
    expect((await plan()).steps).toEqual([]);
  });

  it('is not created for a login that the owner has given other policies', async () => {
    const { plan, getSigner } = await startAsAdmin();
    vault.change('auth/approle/role/pi1', { token_policies: ['mine'] });
    vault.objects.delete(POLICY);
    expect(await plan()).toMatchObject({ steps: [], findings: ['vault-admin-signs'] });
    expect(await getSigner()).toBe(ADMIN.label);
  });
});

describe('a password', () => {
  it('is reset for each host that needs one, as a loss', async () => {
    const { plan, access } = await startAsAdmin({ settings: USERPASS, interaction: { readsPlans: true } });
    const { actions, findings } = await plan([], ['pi1', 'pi2']);
    expect(findings).toEqual(['vault-password-reset', 'vault-logins-saved']);
    expect(actions.map(({ commands }) => commands)).toEqual(
      ['pi1', 'pi2'].map((host) => [`vault write auth/userpass/users/${host}/password password=-`]),
    );
    for (const { id } of actions) await access.apply(id);
    const login = JSON.parse(await access.getHostLogin('pi2'));
    expect(login).toEqual(vault.objects.get('auth/userpass/users/pi2/password'));
  });

  it('that works is not reset when its role is added', async () => {
    const options = { settings: USERPASS, secrets: { pi1: RIGHT }, interaction: { readsPlans: true as const } };
    const { plan } = await startAsAdmin(options);
    vault.objects.delete(ROLE);
    expect(await plan(['pi1'], ['pi1'])).toMatchObject({ steps: ['role:pki/pi1'], findings: [], withoutLogin: [] });
  });

  it('is set for a new user without a review of the plan', async () => {
    const { plan } = await startAsAdmin({ settings: USERPASS });
    vault.objects.delete('auth/userpass/users/pi1');
    expect(await plan([], ['pi1'])).toMatchObject({ steps: ['user:userpass/pi1'], findings: ['vault-logins-saved'] });
  });
});

describe('a login that works', () => {
  const narrowRole = () => vault.change(ROLE, { allowed_domains: ['mine'], ou: ['mine'] });
  const withPolicy = (policy?: string) => () => {
    forbidSigning();
    if (policy === undefined) vault.objects.delete(POLICY);
    else vault.change(POLICY, { policy });
  };
  const earlierPolicy = formatPolicy('homelab', 'pki', { principals: ['pi1'], roles: ['pki/earlier'] });

  it.each<[string, () => unknown, string[], string[]]>([
    ['gets its missing role', () => vault.objects.delete(ROLE), ['role:pki/pi1'], []],
    ['gets the names that its role lacks', narrowRole, ['role:pki/pi1'], []],
    ['gets its missing policy', withPolicy(), ['policy:etcd-homelab-pi1'], []],
    ['gets an update of a generated policy', withPolicy(earlierPolicy), ['policy:etcd-homelab-pi1'], []],
    ['keeps a policy that the owner has written', withPolicy('# mine'), [], ['vault-permission']],
    [
      'gets no policy if the owner has created it elsewhere',
      () => [withPolicy()(), vault.objects.delete('auth/approle/role/pi1')],
      [],
      ['vault-permission'],
    ],
  ])('%s', async (_title, edit, steps, stops) => {
    const { plan, listStops, getSigner } = await startAsAdmin({ secrets: { pi1: RIGHT } });
    edit();
    expect(await plan()).toMatchObject({ steps, findings: [] });
    expect([await listStops(), await getSigner()]).toEqual([stops, 'pi1 (approle)']);
  });

  it('is still stopped by a problem that its new policy does not solve', async () => {
    const replies = { 'auth/token/lookup-self': { data: { policies: [], num_uses: 1 } } };
    const { plan, listStops } = await startAsAdmin({ secrets: { pi1: RIGHT }, replies });
    withPolicy()();
    await plan();
    expect(await listStops()).toEqual(['vault-token-uses']);
  });

  it('gets a missing role with all of its restrictions', async () => {
    const { plan, access } = await startAsAdmin({ secrets: { pi1: RIGHT } });
    const role = vault.objects.get(ROLE);
    vault.objects.delete(ROLE);
    for (const { id } of (await plan()).actions) await access.apply(id);
    expect(vault.objects.get(ROLE)).toEqual(role);
  });

  it('needs no admin token for another host’s role', async () => {
    const { plan } = await startAsAdmin({ secrets: { pi1: RIGHT, pi2: WRONG } });
    vault.objects.delete('pki/roles/pi2');
    await plan(['pi1', 'pi2']);
    expect(hasUsedAdminToken()).toBe(false);
  });

  it('keeps the other names and settings of its role', async () => {
    const { plan, access } = await startAsAdmin({ secrets: { pi1: RIGHT } });
    narrowRole();
    const { actions } = await plan();
    expect(actions.map(({ commands }) => commands)).toEqual([[expect.stringContaining(`vault patch ${ROLE} `)]]);
    for (const { id } of actions) await access.apply(id);
    expect(vault.objects.get(ROLE)).toMatchObject({
      allowed_domains: expect.arrayContaining(['mine', 'pi1', 'etcd.az1.home']),
      ou: ['mine'],
    });
  });

  it('gets no names in a Vault that its owner manages, even with a typed token', async () => {
    const { plan, listStops, prompt } = await vault.startRun({ secrets: { pi1: RIGHT } });
    prompt.mockResolvedValue(ADMIN_TOKEN);
    vault.disown();
    narrowRole();
    expect([(await plan()).steps, await listStops()]).toEqual([[], ['vault-role-domains']]);
  });
});

describe('a token', () => {
  const options = { settings: { auth: 'token' }, secrets: { pi1: 's.of-pi1' } } as const;

  it('signs by itself once its role is added', async () => {
    const { plan, getSigner } = await startAsAdmin(options);
    vault.objects.delete(ROLE);
    expect(await plan()).toMatchObject({ steps: ['role:pki/pi1'], findings: [] });
    expect(await getSigner()).not.toBe(ADMIN.label);
    expect(vault.countLogins()).toBe(0);
  });

  it('without permission is replaced by the admin’s, which must have it', async () => {
    const { plan, listStops, getSigner } = await startAsAdmin(options);
    forbidSigning();
    vault.objects.delete(POLICY);
    expect((await plan()).findings).toEqual(['vault-admin-signs']);
    expect([await listStops(), await getSigner()]).toEqual([['vault-permission'], ADMIN.label]);
  });

  it('without permission does not stop the plan if the admin’s token may sign', async () => {
    const grant = (capability: string) => (body: Fields) => ({
      data: Object.fromEntries((body.paths as string[]).map((path) => [path, [capability]])),
    });
    const replies = { 'sys/capabilities-self': [grant('deny'), grant('root')] };
    const { plan, listStops } = await startAsAdmin({ ...options, replies });
    expect([(await plan()).findings, await listStops()]).toEqual([['vault-admin-signs'], []]);
  });

  it('that is missing is asked for only when it signs', async () => {
    const { plan, prompt } = await vault.startRun({ settings: options.settings });
    expect(await plan([], ['pi1'])).toMatchObject({ steps: [], withoutLogin: [] });
    expect(prompt).not.toHaveBeenCalled();
  });
});

describe('applying the plan', () => {
  it('creates the login, which then signs in place of the admin token', async () => {
    const { plan, access, getSigner, listStops } = await startAsAdmin({ secrets: { pi1: 'limited' }, isSaved: true });
    for (const path of [ROLE, 'auth/approle/role/pi1']) vault.objects.delete(path);
    forbidSigning();
    const { actions } = await plan(['pi1', 'pi2']);
    expect(await listStops()).toEqual([]);
    expect(actions.map(({ commands }) => commands?.length)).toEqual([1, 3, 1]);
    await access.apply('ca-access:role:pki/pi1');
    expect(await getSigner()).toBe(ADMIN.label);
    await access.apply(`ca-access:${LOGIN}`);
    expect(vault.objects.get('auth/approle/role/pi1')).toMatchObject({ token_policies: ['etcd-homelab-pi1'] });
    expect([await getSigner('pi1'), await getSigner('pi2')]).toEqual(['pi1 (approle)', ADMIN.label]);
  });

  it('adds a secret ID without revoking the others', async () => {
    const { plan, access } = await startAsAdmin();
    const { actions } = await plan([], ['pi1']);
    const path = 'auth/approle/role/pi1/custom-secret-id';
    expect(actions.map(({ commands }) => commands)).toEqual([[`vault write ${path} secret_id=-`]]);
    vault.requests.length = 0;
    await access.apply(`ca-access:${LOGIN}`);
    const { secret_id } = JSON.parse(await access.getHostLogin('pi1'));
    expect(vault.requests).toEqual([
      [`POST ${path}`, { secret_id }],
      ['POST auth/approle/login', { role_id: 'pi1', secret_id }],
    ]);
  });

  it('refuses an action that the plan does not have', async () => {
    const { plan, access } = await startAsAdmin();
    await plan();
    await expect(access.apply('ca-access:role:pki/pi2')).rejects.toMatchObject({ code: 'bug' });
  });
});

describe('the plan is empty', () => {
  const failToConfirm = (code: 'no-terminal' | 'interrupted'): RunOptions => ({
    interaction: { sendCredentials: () => Promise.reject(new WizardError(code, 'No answer.')) },
    overrides: { environment: {} },
  });

  it('without a request if nothing is due', async () => {
    const { plan } = await startAsAdmin();
    expect([(await plan([])).steps, vault.seen]).toEqual([[], []]);
  });

  it.each<[string, RunOptions]>([
    ['the user declines the address', { overrides: { environment: {} } }],
    ['the address cannot be confirmed', failToConfirm('no-terminal')],
    ['each host has its own mount', { settings: { mount: '{host}' } }],
  ])('and the admin token is not sent if %s', async (_title, options) => {
    const { plan } = await startAsAdmin(options);
    expect(await plan([], ['pi1'])).toMatchObject({ steps: [], withoutLogin: ['pi1'] });
    expect(hasUsedAdminToken()).toBe(false);
  });

  it('unless the user interrupts the run', async () => {
    const { plan } = await startAsAdmin(failToConfirm('interrupted'));
    await expect(plan()).rejects.toMatchObject({ code: 'interrupted' });
  });
});
