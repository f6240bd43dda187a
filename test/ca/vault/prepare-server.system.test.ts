/** `vault prepare`, and the commands that it shows, typed by hand. */

import { readFileSync, rmSync, statSync } from 'node:fs';
import { expect, it } from 'vitest';
import { inspectCertificate } from '../../../src/pki/certificate.ts';
import { createCsr } from '../../../src/pki/leaf.ts';
import { must } from '../../setup/process.ts';
import {
  approle,
  changes,
  credentials,
  cut,
  file,
  home,
  logIn,
  name,
  proxy,
  rename,
  root,
  run,
  server,
  states,
  write,
} from './preparing.ts';
import { refusal } from './proxy.ts';
import { leaf } from './roles.ts';
import { post } from './set-up.ts';
import { describeVault, vaultBinary } from './under-test.ts';

describeVault('vault prepare', () => {
  it.each([
    ['userpass', write, 'PASSWORD'],
    ['approle', approle, 'SECRET_ID'],
  ])(
    'with %s creates everything and writes credentials; a second run changes nothing',
    async (_auth, profile, kind) => {
      profile();
      const first = await run();
      expect(first.code).toBe(0);
      expect(Object.keys(credentials())).toEqual([`ETCD_WIZARD_VAULT_PI1_${kind}`, `ETCD_WIZARD_VAULT_ROOT_${kind}`]);
      expect(statSync(file()).mode & 0o777).toBe(0o600);
      const written = readFileSync(file(), 'utf8');
      // A token such as "root", of a server in development mode, is a word of its own.
      for (const secret of [...Object.values(credentials()), server.token].filter((each) => each.length > 8))
        expect(first.out + first.err).not.toContain(secret);
      expect(first.out).toContain(file());

      proxy.passed.length = 0;
      const second = await run();
      expect(second.out).toContain('Nothing to do: everything already exists.');
      expect(changes()).toEqual([]);
      expect(readFileSync(file(), 'utf8')).toBe(written);
      // The first run may have been cut off before it could say where they are.
      expect(second.out).toMatch(new RegExp(`etcd-wizard replay .* --vault-credentials ${file()}`));
      rmSync(file());
      const third = await run();
      expect(third.out).toMatch(/The secrets for .* were provided by an earlier run\. .*--new-credentials HOST/);
    },
  );

  it('creates logins that sign only for their own host', async () => {
    approle();
    await run();
    const token = (await logIn('pi1')) ?? '';
    const createRequest = async (commonName: string) =>
      (await createCsr(leaf({ commonName, dnsNames: [], ipAddresses: [] }))).csrPem;
    const csr = await createRequest('etcd.az1.home');
    const sign = (role: string, body: Record<string, unknown>) =>
      root({ ...post(`${name}/sign/${role}`, { csr, ttl: '24h', ...body }), token });
    const { data } = (await sign('pi1', {})).body as {
      data: { certificate: string; issuing_ca: string; ca_chain: string[] };
    };
    expect(inspectCertificate(data.certificate)).toMatchObject({
      commonName: 'etcd.az1.home',
      extendedKeyUsage: expect.arrayContaining(['serverAuth', 'clientAuth']),
    });
    expect(inspectCertificate(data.issuing_ca)).toMatchObject({
      commonName: `${name} etcd CA`,
      isCa: true,
      pathLength: 0,
      selfSigned: false,
    });
    expect(data.ca_chain.map((pem) => inspectCertificate(pem).commonName)).toEqual([
      `${name} etcd CA`,
      `${name} root CA`,
    ]);
    expect((await sign('root', {})).status).toBe(403);
    const foreign = await createRequest('etcd.az2.home');
    expect((await sign('pi1', { csr: foreign })).status).toBe(400);
    expect((await root({ method: 'GET', path: 'sys/mounts', token })).status).toBe(403);
  });

  it('goes on when the node that answers does not know the new mounts yet', async () => {
    write();
    const unknown = new Set([`${name}/`, `${name}-root/`]);
    // As a standby of OpenBao 2.5 does it.
    proxy.intercept = ({ path }, pass) => {
      const isNew = unknown.delete(path.replace(/(?<=\/).*/, ''));
      return isNew ? refusal(404, `no handler for route "${path}". route entry not found.`) : pass();
    };
    expect((await run()).code).toBe(0);
    expect(unknown).toEqual(new Set());
    expect(await states()).toEqual(['done']);
  });

  it('--dry-run changes nothing, exits with 2, and prints one JSON document', async () => {
    write();
    const dry = await run({ dryRun: true, json: true });
    expect(dry.code).toBe(2);
    expect(changes()).toEqual([]);
    const { steps: all } = JSON.parse(dry.out) as { steps: { state: string; commands: string[]; hcl?: string }[] };
    expect(all.every(({ state, commands }) => state === 'missing' && commands.length > 0)).toBe(true);
    expect(all.filter(({ hcl }) => hcl !== undefined)).toHaveLength(2);
    expect(() => statSync(file())).toThrow();
  });

  it('--dry-run prints commands that create the same objects', async () => {
    write();
    const { steps: all } = JSON.parse((await run({ dryRun: true, json: true })).out) as {
      steps: { commands: string[] }[];
    };
    const script = ['set -e', ...all.flatMap(({ commands }) => commands)]
      .join('\n')
      .replaceAll('password=-', 'password=typed-by-hand');
    const env = { PATH: '/usr/bin:/bin', HOME: home };
    await must('bash', ['-c', `vault() { ${vaultBinary} "$@"; }\n${script}`], {
      cwd: home,
      env: {
        ...env,
        VAULT_ADDR: server.address,
        VAULT_TOKEN: server.token,
        BAO_ADDR: server.address,
        BAO_TOKEN: server.token,
      },
    });
    expect(await states()).toEqual(['done']);
  });
});

describeVault('vault prepare after an interruption', () => {
  /** Writes of a run, in order: mount, root, mount, request, signing, import, 2 roles, 2 policies, login, then the logins. */
  it.each([
    ['the root CA', write, 2],
    ['the request of etcd’s own CA', write, 4],
    ['the signing of etcd’s own CA', write, 5],
    ['the import of etcd’s own CA', write, 6],
    ['a role', write, 8],
    ['a user', write, 12],
    ['an AppRole', approle, 12],
    ['the role id', approle, 13],
    ['the secret id', approle, 14],
  ])('completes the run that ended before or after %s', async (_what, profile, at) => {
    profile();
    for (const when of ['before', 'after'] as const) {
      proxy.intercept = cut(at, when);
      await expect(run()).rejects.toMatchObject({ code: 'connect' });
      proxy.intercept = undefined;
      expect((await run()).code).toBe(0);
      expect(await states()).toEqual(['done']);
      expect(await logIn('pi1')).toBeDefined();
      expect(await logIn('root')).toBeDefined();
      const { body } = await root({ method: 'LIST', path: `${name}/issuers` });
      expect((body.data as { keys: string[] }).keys).toHaveLength(2);
      // The other way from the start, under another name.
      rename(`${name}b`);
      rmSync(file());
      profile();
    }
    rename(name.replace(/b+$/, ''));
  });
});

describeVault('an existing object in Vault', () => {
  const foreign = {
    allowed_domains: 'web.home',
    allow_any_name: true,
    organization: 'Home',
    key_type: 'ec',
    key_bits: 256,
    max_ttl: '43800h',
  };
  const withForeignRole = async (): Promise<void> => {
    write();
    await root(post(`sys/mounts/${name}`, { type: 'pki', config: { max_lease_ttl: '87600h' } }));
    await root(post(`${name}/roles/pi1`, foreign));
  };

  it('is compared field by field and not changed, even with --yes', async () => {
    await withForeignRole();
    const { out } = await run();
    expect(out).toContain('allowed_domains: currently web.home, would be pi1, etcd.az1.home');
    expect(out).toMatch(/vault patch \S+\/roles\/pi1 .*allowed_domains=pi1,etcd\.az1\.home/);
    expect(out).toContain('Different but left unchanged');
    const { body } = await root({ method: 'GET', path: `${name}/roles/pi1` });
    expect(body.data).toMatchObject({ allowed_domains: ['web.home'], allow_any_name: true });
  });

  it('is changed with --change-existing, only in the differing fields', async () => {
    await withForeignRole();
    await run({ changeExisting: true });
    const { body } = await root({ method: 'GET', path: `${name}/roles/pi1` });
    expect(body.data).toMatchObject({
      allowed_domains: ['pi1', 'etcd.az1.home'],
      allow_any_name: false,
      organization: ['Home'],
    });
    expect(await states()).toEqual(['done']);
  });

  it('may be a root CA; etcd’s CA then ends before it', async () => {
    write();
    const mount = `${name}-root`;
    await root(post(`sys/mounts/${mount}`, { type: 'pki', config: { max_lease_ttl: '175200h' } }));
    await root(post(`${mount}/root/generate/internal`, { common_name: 'Home Root', ttl: '10000h', key_type: 'ec' }));
    const { out } = await run();
    expect(out).toMatch(/"Home Root", valid until 20\d\d-/);
    const { body } = await root({ method: 'GET', path: `${name}/cert/ca` });
    const ca = inspectCertificate((body.data as { certificate: string }).certificate);
    expect(ca.issuer).toBe('CN=Home Root');
    expect(ca.notAfter).toBeLessThan(Date.now() + 10_000 * 3_600_000);
  });

  it('may be a mount with a CA, which needs no root', async () => {
    write();
    await root(post(`sys/mounts/${name}`, { type: 'pki', config: { max_lease_ttl: '175200h' } }));
    await root(post(`${name}/root/generate/internal`, { common_name: 'Only Root', ttl: '90000h', key_type: 'ec' }));
    const { out } = await run();
    expect(out).toContain('already exists, "Only Root", a root CA');
    expect(changes().filter((path) => path.includes(`${name}-root/`) || path === `sys/mounts/${name}-root`)).toEqual(
      [],
    );
  });
});

describeVault('vault prepare without sufficient rights', () => {
  it.each([
    ['userpass', write],
    ['approle', approle],
  ])('prints the missing policy lines before any change: %s', async (_auth, profile) => {
    profile();
    const policy = `${name}-weak`;
    const allow = (hcl: string) => root(post(`sys/policies/acl/${policy}`, { policy: hcl }));
    await allow('path "sys/mounts" { capabilities = ["read"] }');
    const made = await root(post('auth/token/create', { policies: [policy], ttl: '5m' }));
    const token = (made.body.auth as { client_token: string }).client_token;
    const error = await run({ token }).then(
      () => undefined,
      (thrown: unknown) => thrown as { code: string; why: string; next: string[] },
    );
    expect(error).toMatchObject({ code: 'privilege', why: 'Nothing has been changed.' });
    expect(changes()).toEqual([]);
    expect(() => statSync(file())).toThrow();
    const lines = error?.next.slice(1).join('\n') ?? '';
    expect(lines).toContain(`path "sys/mounts/${name}" {\n  capabilities = ["update"]\n}`);
    expect(lines).toContain(`path "sys/auth/${name}-login" {\n  capabilities = ["update", "sudo"]\n}`);
    expect(lines).not.toContain('path "sys/mounts" {');
    await allow(`path "sys/mounts" { capabilities = ["read"] }\n${lines}`);
    expect((await run({ token })).code).toBe(0);
    expect(await states()).toEqual(['done']);
    await root({ method: 'DELETE', path: `sys/policies/acl/${policy}` });
  });
});
