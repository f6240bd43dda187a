/** Refusals of Vault, found before a plan or while signing. */

import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import type { LeafSpec } from '../../../src/pki/types.ts';
import { listLeafSpecs } from '../../../src/plan/leaves.ts';
import type { Profile } from '../../../src/profile/schema.ts';
import { caExtensions, DAY, makeCertificate } from '../../pki/certificates.ts';
import { GuideVault, stopsOf, VAULT_PASSWORDS } from './guide.ts';
import { post } from './set-up.ts';
import { describeVault, type OpenOptions, policyStep, profileFor } from './under-test.ts';

const at = new GuideVault();
const PASSWORDS = { secrets: VAULT_PASSWORDS };

describeVault('the inspection reports', () => {
  const due = (profile: Profile): LeafSpec[] => listLeafSpecs(profile).filter(({ host }) => host === 'pi1');
  const examine = async (profile: Profile, options: OpenOptions = {}) => {
    const { source } = await at.start(profile, options);
    return source.inspect(due(profile));
  };

  it('a missing right to sign, with the policy lines', async () => {
    const facts = await examine(at.perHost({ roles: { server: 'pi2', peer: 'pi1', client: 'pi1' } }), PASSWORDS);
    expect(facts.findings.filter(({ severity }) => severity === 'stop')).toMatchObject([
      {
        id: 'vault-permission',
        hosts: ['pi1'],
        what: `etcd-pi1 (userpass) is not allowed to sign at ${at.mount}/sign/pi2.`,
        remedy: [expect.any(String), `path "${at.mount}/sign/pi2" { capabilities = ["update"] }`],
      },
    ]);
  });

  it('an unreadable role', async () => {
    await at.vault.steps([
      post('sys/policies/acl/etcd-pi1', {
        policy: `path "${at.mount}/sign/pi1" { capabilities = ["update"] }`,
      }),
    ]);
    const facts = await examine(at.perHost(), PASSWORDS);
    await at.vault.steps([policyStep('etcd-pi1', at.mount, ['pi1'])]);
    expect(stopsOf(facts)).toEqual([]);
    expect(facts.checks).toContainEqual(
      expect.stringMatching(/^Cannot read role .*\/roles\/pi1: any problems will show up only when it signs/),
    );
  });

  it('a missing role', async () => {
    expect(
      stopsOf(
        await examine(at.byToken({ roles: { server: 'none', peer: 'none', client: 'none' } }), {
          token: at.vault.token,
        }),
      ),
    ).toEqual(['vault-unknown-role']);
  });

  it('a client name that is no valid role name', async () => {
    const clients = [{ commonName: 'admin@home' }];
    const profile = profileFor(at.vault, { mount: at.mount }, { certificates: { clients, validityDays: 90 } });
    const { source } = await at.start(profile, { token: at.vault.token });
    const facts = await source.inspect(listLeafSpecs(profile).filter(({ host }) => host === undefined));
    expect(facts.findings.filter(({ severity }) => severity === 'stop')).toMatchObject([
      { id: 'vault-unknown-role', what: 'admin@home is not a valid Vault role name.' },
    ]);
  });

  it('a missing mount, and one without a CA', async () => {
    await at.vault.steps([
      post('sys/mounts/empty', { type: 'pki' }),
      post('empty/roles/pi1', { allow_any_name: true, key_type: 'any' }),
    ]);
    expect(stopsOf(await examine(at.byToken({ mount: 'nowhere' }), { token: at.vault.token }))).toEqual([
      'vault-mount',
    ]);
    // To those who may not do everything Vault says "permission denied", and no line of a policy would help them.
    const users = await examine(at.perHost({ mount: 'nowhere' }), PASSWORDS);
    expect(stopsOf(users)).toEqual(['vault-mount']);
    expect(stopsOf(await examine(at.byToken({ mount: 'empty' }), { token: at.vault.token }))).toEqual([
      'vault-no-issuer',
    ]);
  });

  it('a missing auth method once for all hosts', async () => {
    const profile = at.perHost({ authMount: 'nowhere' });
    const { source } = await at.start(profile, PASSWORDS);
    const { findings } = await source.inspect(listLeafSpecs(profile));
    expect(findings.filter(({ severity }) => severity === 'stop')).toMatchObject([
      {
        id: 'vault-login-mount',
        what: ['pi1', 'pi2', 'root'].map((host) => `Vault denied the login for etcd-${host} (userpass).`).join(' '),
      },
    ]);
  });

  it('a CA that etcd would refuse', async () => {
    await at.vault.steps([
      post(`sys/mounts/short`, { type: 'pki' }),
      post(`short/root/generate/internal`, { common_name: 'Ends soon', key_type: 'ec', ttl: '240h' }),
      post(`short/roles/any`, { allow_any_name: true, key_type: 'any' }),
    ]);
    const profile = at.byToken({ mount: 'short', roles: { server: 'any', peer: 'any', client: 'any' } });
    const { source } = await at.start(profile, { token: at.vault.token });
    const facts = await source.inspect(due(profile));
    expect(facts.findings).toContainEqual(expect.objectContaining({ id: 'ca-ends-early', severity: 'warn' }));
    expect(facts.cappedDays['pi1/server']).toBeLessThanOrEqual(10);
    // Asked for no more than the CA has left, so that Vault does not refuse it.
    const [leaf] = await (await source.open()).issue(due(profile));
    expect(inspectCertificate(leaf?.certificatePem ?? '').notAfter).toBeLessThan(Date.now() + 10 * 86_400_000);
  });

  it('a token with too few uses', async () => {
    const made = await at.vault.ask(post('auth/token/create', { policies: ['etcd-pi1'], num_uses: 5, ttl: '1h' }));
    const token = String((made.body.auth as { client_token: string }).client_token);
    expect(stopsOf(await examine(at.byToken(), { token }))).toEqual(['vault-token-uses']);
  });

  it('an unknown token', async () => {
    expect(stopsOf(await examine(at.byToken(), { token: 's.nonsense' }))).toEqual(['vault-token-invalid']);
  });
});

describeVault('signing with Vault', () => {
  const issue = async (
    profile: Profile,
    options: OpenOptions,
    change: (leaf: LeafSpec) => LeafSpec = (leaf) => leaf,
  ) => {
    const { source } = await at.start(profile, options);
    return (await source.open()).issue(listLeafSpecs(profile).slice(0, 1).map(change));
  };
  const byRole = (role: string) => at.byToken({ roles: { server: role, peer: role, client: role } });
  const token = () => ({ token: at.vault.token });

  it.each<[string, Record<string, unknown> | undefined, object]>([
    [
      'an unknown role',
      undefined,
      { kind: 'unknown-role', code: 'vault', next: expect.arrayContaining(['etcd-wizard vault prepare homelab']) },
    ],
    [
      'a name that the role refuses',
      { allowed_domains: 'example.org', allow_subdomains: true, key_type: 'any' },
      { kind: 'name-not-allowed', code: 'pki', why: expect.stringContaining('name etcd.az1.home not allowed') },
    ],
    [
      'addresses that the role refuses',
      { allow_any_name: true, allow_ip_sans: false, key_type: 'any' },
      { kind: 'name-not-allowed', why: expect.stringContaining('IP Subject Alternative Names') },
    ],
    [
      'a key type that the role refuses',
      { allow_any_name: true, key_type: 'rsa' },
      { kind: 'key-type', why: expect.stringContaining('type rsa') },
    ],
    [
      'a key size that the role refuses',
      { allow_any_name: true, key_type: 'ec', key_bits: 384 },
      { kind: 'key-type', next: expect.arrayContaining([expect.stringMatching(/^vault read .*refusing$/)]) },
    ],
    [
      'a role with a fixed end that is too late',
      { allow_any_name: true, key_type: 'any', not_after: '2035-01-01T00:00:00Z' },
      { kind: 'ttl-too-long' },
    ],
    [
      'a certificate without client usage',
      { allow_any_name: true, key_type: 'any', client_flag: false },
      { kind: 'wrong-certificate', why: expect.stringContaining('cannot be used for clientAuth') },
    ],
  ])('reports %s', async (_what, role, error) => {
    if (role !== undefined) await at.vault.steps([post(`${at.mount}/roles/refusing`, role)]);
    await expect(issue(byRole(role === undefined ? 'none' : 'refusing'), token())).rejects.toMatchObject({
      host: 'pi1',
      step: 'issuing pi1/server',
      ...error,
    });
  });

  it('a missing right to sign, with the policy line', async () => {
    const profile = at.perHost({ roles: { server: 'pi2', peer: 'pi2', client: 'pi2' } });
    await expect(issue(profile, PASSWORDS)).rejects.toMatchObject({
      kind: 'permission',
      code: 'privilege',
      message: 'etcd-pi1 (userpass) is not allowed to sign pi1/server with role pi2.',
      next: expect.arrayContaining([`path "${at.mount}/sign/pi2" { capabilities = ["update"] }`]),
    });
  });

  it('logs in again when a token has expired', async () => {
    const profile = at.perHost();
    const { source } = await at.start(profile, PASSWORDS);
    const specs = listLeafSpecs(profile).slice(0, 2);
    await source.inspect(specs);
    await at.vault.steps([
      post('auth/up/users/etcd-pi1', {
        password: 'of-pi1',
        token_policies: 'etcd-pi1',
        token_ttl: '1s',
      }),
    ]);
    const short = await at.start(profile, PASSWORDS);
    await short.source.inspect(specs);
    await at.vault.steps([
      post('auth/up/users/etcd-pi1', {
        password: 'of-pi1',
        token_policies: 'etcd-pi1',
        token_ttl: '1h',
      }),
    ]);
    await new Promise((resolve) => setTimeout(resolve, 1500));
    expect(await (await short.source.open()).issue(specs)).toHaveLength(2);
  });

  it('waits until a new CA can sign', async () => {
    const now = Date.now();
    const dates = { notBefore: now - 60_000, notAfter: now + 99 * DAY };
    const { pem, key } = await makeCertificate({ name: 'New', extensions: caExtensions(), ...dates });
    await at.vault.steps([
      post('sys/mounts/new', { type: 'pki' }),
      post('new/config/ca', { pem_bundle: `${pem}\n${key.export({ type: 'pkcs8', format: 'pem' })}` }),
      post('new/roles/any', { allow_any_name: true, key_type: 'any', not_before_duration: '1h' }),
    ]);
    const refusals: string[] = [];
    at.vault.proxy.intercept = async (_request, pass) => {
      const answer = await pass();
      if (answer.status === 400) {
        refusals.push(answer.body);
        // In place of an hour.
        await at.vault.steps([{ method: 'PATCH', path: 'new/roles/any', body: { not_before_duration: '30s' } }]);
      }
      return answer;
    };
    const roles = { server: 'any', peer: 'any', client: 'any' };
    expect(await issue(at.byToken({ mount: 'new', roles }), token())).toHaveLength(1);
    expect(refusals).toEqual([expect.stringContaining("notBefore before signer's notBefore")]);
  });

  it('omits secrets from errors', async () => {
    const profile = at.perHost({ roles: { server: 'pi2', peer: 'pi1', client: 'pi1' } });
    const { source } = await at.start(profile, PASSWORDS);
    const ofFirstHost = listLeafSpecs(profile).filter(({ host }) => host === 'pi1');
    const error = await (await source.open()).issue(ofFirstHost).catch((thrown: Error) => thrown);
    expect(error).toMatchObject({ code: 'privilege' });
    const text = inspect(error, { depth: null });
    expect(text).toContain('sign/pi2');
    for (const password of Object.values(VAULT_PASSWORDS)) expect(text).not.toContain(password);
    expect(text).not.toMatch(/\b(?:hv)?s\.[\w-]{20}/);
  });
});
