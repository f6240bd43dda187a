/** Certificates from a Vault by AppRole over https. */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeVault } from '../ca/vault/under-test.ts';
import { Lab } from './lab.ts';
import { MEMBER_NET } from './network.ts';
import { LabVault, VAULT_NAME } from './vault.ts';
import { findFiles, findHostFiles, listSentTokens, readSecrets, watchProcesses } from './vault-secrets.ts';

const SECURE = { port: 8201, tls: true };

let lab: Lab;
let vault: LabVault;
const home = (...parts: string[]) => join(lab.controller.home, ...parts);
/** What the person has in the environment who prepares it. */
const admin = (address: string) => ({ VAULT_ADDR: address, VAULT_TOKEN: vault.rootToken });

describeVault('Vault over https with an AppRole and its CA in a file', () => {
  const file = 'alone-vault-credentials.env';
  let profile: string;
  let env: Record<string, string>;
  const settings = (more: Record<string, unknown> = {}) => ({
    address: vault.address(SECURE),
    caFile: vault.caFile,
    auth: 'approle',
    mount: 'pki',
    roles: { server: 'etcd-{host}', peer: 'etcd-{host}', client: 'etcd-{host}' },
    ...more,
  });
  const write = (more: Record<string, unknown>, name = 'alone') => {
    const host = lab.host(0);
    const hosts = [{ name: host.name, address: host.address, dnsNames: [host.dnsName] }];
    return lab.controller.profile(
      { name, hosts, ca: { source: 'vault', vault: settings(more) } },
      { file: `${name}.yaml` },
    );
  };

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['alone'], names: { [VAULT_NAME]: `${MEMBER_NET}.1` } });
    await writeFile(home('.ssh/config'), 'Host *\n  User pi\n', { mode: 0o600 });
    vault = await LabVault.start(lab);
    await vault.open(SECURE);
    env = { VAULT_ADDR: vault.address(SECURE), VAULT_CACERT: vault.caFile };
    profile = await write({ roleId: 'alone-{host}' });
  });
  afterAll(async () => {
    await vault?.stop();
    await lab?.stop();
  });

  it('refuses a Vault certificate from an unknown CA', async () => {
    const other = await write({ caFile: undefined, roleId: 'x' }, 'unknown');
    const { code, stdout, stderr } = await lab.run(['vault', 'check', other], { env });
    expect(code, stdout + stderr).toBe(1);
    expect(stdout + stderr).toMatch(/CA that this computer does not trust/);
  });

  it('prepares the Vault and builds a healthy cluster', async () => {
    const prepare = await lab.run(['vault', 'prepare', profile, '--yes'], {
      env: { ...env, ...admin(vault.address(SECURE)) },
    });
    expect(prepare, prepare.stderr).toMatchObject({ code: 0 });
    const stopWatching = watchProcesses(lab, [...(await readSecrets(home(file))), vault.rootToken]);
    const replay = await lab.run(['replay', profile, '--yes', '--vault-credentials', file], { env });
    expect(await stopWatching()).toBe('');
    expect(replay, replay.stderr).toMatchObject({ code: 0 });
    expect(replay.stdout).toContain('alone is healthy: 1 of 1 up');
    expect(JSON.stringify(vault.passed())).not.toContain('PRIVATE KEY');
    const secrets = [...(await readSecrets(home(file))), ...listSentTokens(vault)];
    expect((await findFiles(secrets, lab.controller.home)).split('\n').filter((path) => path !== home(file))).toEqual([
      '',
    ]);
    expect(await findHostFiles(lab.host(0), secrets, '/etc', '/var', '/home', '/root', '/run', '/tmp')).toBe('');
  });

  it('passes a drill with the login of this machine, and none without it', async () => {
    const drill = (...args: string[]) => lab.run(['drill', profile, '--yes', ...args], { env });
    expect(await drill('--vault-credentials', file)).toMatchObject({ code: 0 });
    const without = await drill('--json');
    expect(without.stdout, without.stderr).toContain('"code":"no-terminal"');
  }, 120_000);

  it('is read back from the host with "profile recover", together with the renewal by the host', async () => {
    const own = await write({ roleId: 'alone-{host}', renewOnHosts: true });
    const replay = await lab.run(['replay', own, '--yes', '--vault-credentials', file], { env });
    expect(replay, replay.stderr).toMatchObject({ code: 0 });
    const caFile = home('other/state/etcd-wizard/alone/vault-ca.pem');
    const other = {
      ...env,
      VAULT_CACERT: caFile,
      XDG_CONFIG_HOME: home('other/config'),
      XDG_STATE_HOME: home('other/state'),
    };
    const recovered = await lab.run(['profile', 'recover', lab.host(0).address], { env: other });
    expect(recovered, recovered.stderr).toMatchObject({ code: 0 });
    expect(recovered.stderr).not.toContain('No member has the key of the CA');
    const shown = await lab.run(['profile', 'show', 'alone', '--json'], { env: other });
    expect(JSON.parse(shown.stdout)).toMatchObject({
      ca: {
        source: 'vault',
        vault: {
          ...settings({ roleId: 'alone-{host}', renewOnHosts: true }),
          caFile,
        },
      },
    });
    const plan = await lab.run(['plan', 'alone', '--json', '--vault-credentials', file], { env: other });
    const { actions } = JSON.parse(plan.stdout) as { actions: { kind: string; host: string }[] };
    // Only Vault can sign a new one for this machine.
    expect(actions.map(({ kind, host }) => [kind, host])).toEqual([['issue-client', 'controller']]);
  });

  it('has the host renew its certificates by itself, and ends that when the profile no longer asks for it', async () => {
    const host = lab.host(0);
    const own = await write({ roleId: 'alone-{host}', renewOnHosts: true });
    const replay = () => lab.run(['replay', own, '--yes', '--vault-credentials', file], { env });
    const first = await replay();
    expect(first, first.stderr).toMatchObject({ code: 0 });
    expect((await replay()).stdout).toContain('nothing to do');
    const drill = () => lab.run(['drill', own, '--yes'], { env });
    expect(await drill()).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('All certificates can be renewed'),
    });
    expect(await host.sh('systemctl is-active etcd-wizard-renewal.timer')).toBe('active\n');
    expect(await host.sh('stat -c "%a %U" /etc/etcd-wizard/renewal /etc/etcd-wizard/renewal/login')).toBe(
      '700 root\n600 root\n',
    );
    const state = () =>
      host.sh('openssl x509 -in /etc/etcd/ssl/peer.pem -noout -fingerprint; systemctl show -p MainPID --value etcd');
    // Its clock is four years ahead: the certificates live for five.
    const clock = '#!/bin/sh\n[ "$*" != +%s ] || set -- -d "4 years" +%s\nexec /bin/date "$@"\n';
    await host.write('/usr/local/later/date', clock, { mode: 0o755 });
    const dropIn = '/run/systemd/system/etcd-wizard-renewal.service.d/later.conf';
    await host.write(dropIn, '[Service]\nBindReadOnlyPaths=/usr/local/later:/usr/local/sbin\n');
    const renew = () => host.sh('systemctl daemon-reload && systemctl start etcd-wizard-renewal');
    const [fingerprint, pid] = (await state()).split('\n');
    await renew();
    const [renewed, ...rest] = (await state()).split('\n');
    expect(renewed).not.toBe(fingerprint);
    expect(rest[0]).toBe(pid);
    expect(await lab.run(['health', own, '--once'])).toMatchObject({ code: 0 });

    await vault.close(SECURE);
    await expect(renew()).rejects.toThrow();
    expect(await drill()).toMatchObject({ code: 1, stderr: expect.stringContaining('does not answer') });
    await vault.open(SECURE);
    expect((await state()).split('\n')[0]).toBe(renewed);
    expect(await host.sh('journalctl -u etcd-wizard-renewal')).toContain('does not answer');
    for (const command of [['plan'], ['certs', 'list'], ['doctor', '--verbose']]) {
      const { stdout, stderr } = await lab.run([...command, own]);
      expect(stdout + stderr, command.join(' ')).toMatch(
        /(?:alone could not renew its certificates automatically|Automatic certificate renewal failed on alone)[\s\S]*does not\s+answer/,
      );
    }

    profile = await write({ roleId: 'alone-{host}' });
    expect(await replay()).toMatchObject({ code: 0 });
    expect(await host.sh('ls /etc/etcd-wizard /etc/systemd/system')).not.toContain('renewal');
  });

  it('renews with plain tokens of the same policies and changes nothing when a token is wrong', async () => {
    // Another file for the same cluster: only the way in is another.
    const other = await write({ auth: 'token' });
    const token = async (host: string) => {
      const { auth } = await vault.ask('POST', 'auth/token/create', { policies: [`etcd-alone-${host}`], ttl: '10m' });
      return (auth as { client_token: string }).client_token;
    };
    const own = {
      ...env,
      ETCD_WIZARD_VAULT_ALONE_TOKEN: await token('alone'),
      ETCD_WIZARD_VAULT_ROOT_TOKEN: await token('root'),
    };
    const print = () => lab.host(0).sh('openssl x509 -in /etc/etcd/ssl/server.pem -noout -fingerprint');
    const before = await print();
    const wrong = await lab.run(['certs', 'renew', other, '--all', '--yes'], {
      env: { ...own, ETCD_WIZARD_VAULT_ALONE_TOKEN: 'hvs.wrong' },
    });
    expect(wrong.code).toBe(1);
    expect(wrong.stdout + wrong.stderr).toContain('Vault rejected the token');
    expect(await print()).toBe(before);
    const renew = await lab.run(['certs', 'renew', other, '--all', '--yes'], { env: own });
    expect(renew, renew.stderr).toMatchObject({ code: 0 });
    expect(await print()).not.toBe(before);
    expect(await lab.run(['health', other, '--once'])).toMatchObject({ code: 0 });
  });

  it('prints the commands that create the tokens after preparing for token login', async () => {
    const prepare = await lab.run(
      ['vault', 'prepare', await write({ auth: 'token', mount: 'pki-tokens' }, 'tokens'), '--yes'],
      { env: { ...admin(vault.address(SECURE)), VAULT_CACERT: vault.caFile } },
    );
    expect(prepare, prepare.stderr).toMatchObject({ code: 0 });
    expect(prepare.stdout).toContain('vault token create -orphan -policy=etcd-tokens-alone');
  });

  it('names the logins that Vault still has once the cluster is taken down', async () => {
    const own = await write({ roleId: 'alone-{host}' });
    const ended = await lab.run(['uninstall', own, '--confirm', 'alone', '--yes'], { env });
    expect(ended, ended.stderr).toMatchObject({ code: 0 });
    const commands = [...ended.stdout.matchAll(/^ +vault delete (\S+)$/gm)].map(([, path]) => path);
    expect(commands).toHaveLength(2);
    const admins = { ...admin(vault.address(SECURE)), VAULT_CACERT: vault.caFile };
    for (const path of commands) await vault.ask('DELETE', path ?? '');
    const check = await lab.run(['vault', 'check', own, '--vault-credentials', file], { env: { ...env, ...admins } });
    expect(check.stdout + check.stderr).toContain('incorrect role ID or secret ID');
  });
});
