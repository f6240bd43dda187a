/** `vault check` and `vault prepare` as they are typed. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeVault, type UnderTest, vaultBinary, vaultUnderTest } from '../../ca/vault/under-test.ts';
import { startNewVault } from '../../setup/vault.ts';
import { Home } from '../../support/home.ts';

const home = new Home();
let vault: UnderTest;
let env: { VAULT_ADDR: string };
const file = (name: string): string => join(home.path, name);

function write(name: string, ca: Record<string, unknown>): void {
  const hosts = [{ name: 'pi1', address: '10.0.11.1', dnsNames: ['etcd.az1.home'] }];
  writeFileSync(file(`${name}.yaml`), JSON.stringify({ schemaVersion: 1, name, hosts, ca }));
}

const fromVault = (address: string) => {
  const roles = { server: '{host}', peer: '{host}', client: '{host}' };
  return { source: 'vault', vault: { address, plainHttp: true, auth: 'userpass', username: '{host}', roles } };
};

beforeAll(async () => {
  vault = await vaultUnderTest();
  env = { VAULT_ADDR: vault.address };
  write('homelab', fromVault(vault.address));
  write('plain', {});
});
afterAll(() => vault?.end());

const admin = () => ({ ...env, VAULT_TOKEN: vault.token });
const given = ['--vault-credentials', 'homelab-vault-credentials.env'];

describeVault('vault commands', () => {
  it('prepare --dry-run prints the commands without a token, and does not contact Vault', async () => {
    const dry = await home.run(['vault', 'prepare', './homelab.yaml', '--dry-run'], { env });
    expect(dry).toMatchObject({ code: 2 });
    expect(dry.stdout).toContain(`export VAULT_ADDR=${vault.address}\n`);
    expect(dry.stdout).toContain("vault policy write etcd-homelab-pi1 - <<'EOF'\n# etcd cluster homelab");
    expect(dry.stderr).toContain('Vault was not checked because no token is set.');
    expect(vault.proxy.passed).toEqual([]);
  });

  it('prepare requires --yes without a terminal, and changes nothing', async () => {
    const result = await home.run(['vault', 'prepare', './homelab.yaml'], { env: admin() });
    expect(result).toMatchObject({ code: 64, stderr: expect.stringContaining('--yes') });
    expect(vault.proxy.passed.filter(({ method, path }) => method !== 'GET' && path.startsWith('sys/mounts'))).toEqual(
      [],
    );
  });

  it('prepare --json prints one document without secrets', async () => {
    const { code, stdout } = await home.run(
      ['vault', 'prepare', './homelab.yaml', '--yes', '--json', '--log-file', 'log'],
      { env: admin() },
    );
    expect(code).toBe(0);
    const document = JSON.parse(stdout) as { made: string[]; credentials: { file: string; variables: string[] } };
    expect(document.made).toContain('role:pki/pi1');
    expect(document.credentials.variables).toEqual([
      'ETCD_WIZARD_VAULT_PI1_PASSWORD',
      'ETCD_WIZARD_VAULT_ROOT_PASSWORD',
    ]);
    const secrets = [...readFileSync(document.credentials.file, 'utf8').matchAll(/=(.+)$/gm)].map(
      ([, secret = '']) => secret,
    );
    expect(secrets).toHaveLength(2);
    const log = readFileSync(file('log'), 'utf8');
    expect(log).toContain('user pi1 for pi1');
    for (const secret of [...secrets, vault.token]) expect(stdout + log).not.toContain(secret);
  });

  it('prepare prefers the environment variables of OpenBao’s command', async () => {
    const bao = { VAULT_ADDR: 'https://another.home', BAO_ADDR: vault.address, BAO_TOKEN: vault.token };
    const prepare = await home.run(['vault', 'prepare', './homelab.yaml', '--yes'], { env: bao });
    expect(prepare, prepare.stderr).toMatchObject({ code: 0 });
    expect(prepare.stdout).toContain('Nothing to do: everything already exists.');
  });

  it('check exits with 0 and lists the passed checks', async () => {
    const check = await home.run(['vault', 'check', './homelab.yaml', ...given], { env });
    expect(check, check.stdout + check.stderr).toMatchObject({ code: 0 });
    expect(check.stdout).toMatch(/✓ Role pi1 signs .*etcd\.az1\.home/);
    const { ok, checks } = JSON.parse(
      (await home.run(['vault', 'check', './homelab.yaml', '--json', ...given], { env })).stdout,
    ) as { ok: boolean; checks: { state: string }[] };
    expect(ok).toBe(true);
    expect(new Set(checks.map(({ state }) => state))).toEqual(new Set(['ok', 'warn']));
  });

  it('check exits with 1 and the reason when Vault is sealed', async () => {
    const check = await vault.whileSealed(() => home.run(['vault', 'check', './homelab.yaml', ...given], { env }));
    expect(check).toMatchObject({ code: 1 });
    expect(check.stdout).toMatch(/✗ Vault at .* is sealed\./);
    expect(check.stdout).toContain('vault operator unseal');
  });

  it('prepare reports a Vault that was never initialised, although Vault calls itself sealed', async () => {
    const { addresses, server } = await startNewVault(vaultBinary ?? '', [undefined]);
    write('new', fromVault(addresses[0] ?? ''));
    const prepare = await home.run(['vault', 'prepare', './new.yaml', '--yes'], { env });
    server.child.kill();
    expect(prepare).toMatchObject({ code: 1 });
    expect(prepare.stderr).toMatch(/✗ Vault at .* is not initialized\./);
    expect(prepare.stderr).toContain('vault operator init');
  });

  it.each([
    [['vault', 'check', './plain.yaml'], 65, 'does not get its certificates from Vault'],
    [['vault', 'prepare', './plain.yaml'], 65, 'does not get its certificates from Vault'],
    [['vault', 'check', './homelab.yaml', '--vault-credentials', 'plain.yaml'], 65, 'plain.yaml'],
    [['vault', 'prepare', './homelab.yaml', '--root-mount', 'pki'], 65, 'cannot share mount pki'],
    [['vault', 'check'], 64, 'profile'],
  ])('refuse %j with exit code %i', async (args, code, words) => {
    const result = await home.run(args, { env });
    expect(result.code, result.stderr).toBe(code);
    expect(result.stdout + result.stderr).toContain(words);
  });
});
