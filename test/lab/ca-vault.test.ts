/** Guide 000: certificates from a Vault with a role and a user for each host. */

import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { describeVault } from '../ca/vault/under-test.ts';
import { must } from '../setup/process.ts';
import { expectQuietDoctor } from './all-well.ts';
import { type Host, REINSTALL } from './host.ts';
import { Lab } from './lab.ts';
import { MEMBER_NET } from './network.ts';
import { expectNothingToDo } from './outcome.ts';
import { LabVault, VAULT_NAME } from './vault.ts';
import { findFiles, findHostFiles, lines, listSentTokens, readSecrets, watchProcesses } from './vault-secrets.ts';

const NAMES = ['etcd-az1', 'etcd-az2', 'etcd-az3'];
const MOUNT = 'k8s_pki_intermediate_ca';
const PLAIN = { port: 8200, tls: false };
const WATCHED = ['/etc/etcd', '/etc/systemd/system', '/var/lib/etcd', '/var/backups', '/run/etcd-wizard.lock', '/tmp'];

let lab: Lab;
let vault: LabVault;
const home = (...parts: string[]) => join(lab.controller.home, ...parts);
/** What the person has in the environment who prepares it. */
const admin = (address: string) => ({ VAULT_ADDR: address, VAULT_TOKEN: vault.rootToken });
const readFileTrees = (hosts: readonly Host[]) => Promise.all(hosts.map((host) => host.tree(...WATCHED)));

/** Temporary files since the lab began that hold one of the texts; the one by which they are looked for shows that they are found. */
async function findTemporaryFiles(texts: readonly string[]): Promise<string> {
  const script =
    'f=$(mktemp); cat >"$f"; echo "$f"; find /tmp /var/tmp /dev/shm -xdev -type f -newer "$1" -print0 2>/dev/null | xargs -0r grep -lF -f "$f" 2>/dev/null; rm "$f"';
  const found = await must('sh', ['-c', script, 'sh', home('.ssh/known_hosts')], { input: lines(texts) });
  const [own, ...paths] = found.trim().split('\n');
  expect(paths).toContain(own);
  return paths.filter((path) => path !== own).join('\n');
}

const bodyOf = (pem: string) => pem.split('\n').filter((line) => line !== '' && !line.startsWith('-----'))[1] ?? '';

beforeAll(async () => {
  const zones = [1, 2, 3].map((zone) => [`etcd.master.az${zone}.k8s.cluster.home`, `${MEMBER_NET}.${10 + zone}`]);
  lab = await Lab.start({ hosts: NAMES, names: { ...Object.fromEntries(zones), [VAULT_NAME]: `${MEMBER_NET}.1` } });
  await writeFile(home('.ssh/config'), 'Host *\n  User pi\n', { mode: 0o600 });
  vault = await LabVault.start(lab);
  await vault.open(PLAIN);
});
afterAll(async () => {
  await vault?.stop();
  await lab?.stop();
});

describeVault('guide 000: Vault with one role and one user per host', () => {
  const profile = './guide-000-vault-dns.yaml';
  const file = 'k8s-cluster-home-vault-credentials.env';
  const credentialArgs = ['--vault-credentials', file];
  let members: readonly Host[];
  const fingerprints = () =>
    Promise.all(
      members.map((host) =>
        host.sh('for f in server peer client; do openssl x509 -in /etc/etcd/ssl/$f.pem -noout -fingerprint; done'),
      ),
    );
  const pids = () => Promise.all(members.map((host) => host.sh('systemctl show -p MainPID --value etcd')));

  /** A replay that Vault stops: nothing was touched on any host. @returns what it said */
  const expectRefusal = async (): Promise<string> => {
    const before = await readFileTrees(members);
    const replay = await lab.run(['replay', profile, '--yes', ...credentialArgs], {
      env: { VAULT_ADDR: vault.address(PLAIN) },
    });
    expect(replay, replay.stdout).toMatchObject({ code: 1 });
    expect(await readFileTrees(members)).toEqual(before);
    return replay.stderr;
  };

  beforeAll(async () => {
    members = lab.hosts;
    // The example as it is shipped; only its addresses are others here.
    const example = parseDocument(
      await readFile(join(import.meta.dirname, '../../profiles/guide-000-vault-dns.yaml'), 'utf8'),
    );
    for (const [index, host] of members.entries()) example.setIn(['hosts', index, 'address'], host.address);
    await writeFile(home(profile), String(example));
  });

  it('prepares the Vault once after a dry run and writes the credentials to a file with mode 0600', async () => {
    const env = admin(vault.address(PLAIN));
    const dry = await lab.run(['vault', 'prepare', profile, '--dry-run'], { env });
    expect(dry).toMatchObject({ code: 2 });
    expect(dry.stdout).toContain(`vault secrets enable -path=${MOUNT} `);
    const prepare = await lab.run(['vault', 'prepare', profile, '--yes'], { env });
    expect(prepare, prepare.stderr).toMatchObject({ code: 0 });
    expect((await stat(home(file))).mode & 0o777).toBe(0o600);
    expect(await readSecrets(home(file))).toHaveLength(4);
    for (const secret of [...(await readSecrets(home(file))), vault.rootToken])
      expect(prepare.stdout + prepare.stderr).not.toContain(secret);
    const again = await lab.run(['vault', 'prepare', profile, '--yes'], { env });
    expect(again.stdout).toContain('Nothing to do: everything already exists.');
  });

  it('sends no credentials to Vault before its address is confirmed', async () => {
    const before = vault.passed().length;
    const replay = await lab.run(['vault', 'check', profile, ...credentialArgs]);
    expect(replay.stdout + replay.stderr).toContain(`VAULT_ADDR=${vault.address(PLAIN)}`);
    const sent = vault.passed().slice(before);
    for (const secret of await readSecrets(home(file))) expect(JSON.stringify(sent)).not.toContain(secret);
  });

  it('passes the live check of the Vault for every host', async () => {
    const check = await lab.run(['vault', 'check', profile, ...credentialArgs], {
      env: { VAULT_ADDR: vault.address(PLAIN) },
    });
    expect(check, check.stdout).toMatchObject({ code: 0 });
    for (const host of members) expect(check.stdout).toContain(host.name);
  });

  it('changes no host when a role refuses a name or the Vault is sealed', async () => {
    await vault.ask('POST', `${MOUNT}/roles/etcd-az2`, {
      allowed_domains: 'web.home',
      allow_bare_domains: true,
      key_type: 'ec',
      max_ttl: '43800h',
    });
    expect(await expectRefusal()).toMatch(/Role etcd-az2[\s\S]*etcd\.master\.az2\.k8s\.cluster\.home/);
    const check = await lab.run(['vault', 'check', profile, ...credentialArgs], {
      env: { VAULT_ADDR: vault.address(PLAIN) },
    });
    expect(check).toMatchObject({ code: 1 });
    // What prepared it mends it, once that is agreed to.
    const fix = await lab.run(['vault', 'prepare', profile, '--yes', '--change-existing'], {
      env: admin(vault.address(PLAIN)),
    });
    expect(fix, fix.stderr).toMatchObject({ code: 0 });
    expect(fix.stdout).toContain(
      'allowed_domains: currently web.home, would be etcd-az2, etcd.master.az2.k8s.cluster.home',
    );
    await vault.seal();
    expect(await expectRefusal()).toContain('is sealed');
    await vault.unseal();
  });

  it('builds a healthy cluster and shows no secret in any process', async () => {
    const stopWatching = watchProcesses(lab, [...(await readSecrets(home(file))), vault.rootToken]);
    const env = { VAULT_ADDR: vault.address(PLAIN) };
    const replay = await lab.run(['replay', profile, '--yes', ...credentialArgs, '--log-file', 'log', '--verbose'], {
      env,
    });
    expect(await stopWatching()).toBe('');
    expect(replay, replay.stderr).toMatchObject({ code: 0 });
    expect(replay.stdout).toContain('k8s-cluster-home is healthy: 3 of 3 up, tolerates 1 failure');
    expect(await lab.run(['health', profile, '--once', '--json'])).toMatchObject({ code: 0 });
  });

  it('signs with the role of each host and makes members trust only the etcd CA', async () => {
    const signed = vault.passed().filter(({ path, status }) => path.includes('/sign/') && status === 200);
    expect([...new Set(signed.map(({ path }) => path))].sort()).toEqual(
      ['etcd-az1', 'etcd-az2', 'etcd-az3', 'root'].map((role) => `${MOUNT}/sign/${role}`),
    );
    for (const host of members) {
      const ca = await host.sh('openssl x509 -in /etc/etcd/ssl/ca.pem -noout -subject -ext basicConstraints');
      expect(ca).toMatch(/CN = k8s-cluster-home etcd CA[\s\S]*CA:TRUE, pathlen:0/);
    }
  });

  it('leaves the doctor nothing to report', () => expectQuietDoctor(lab, profile, 1));

  it('needs no Vault when there is nothing to do', async () => {
    await vault.close(PLAIN);
    const before = await readFileTrees(members);
    await expectNothingToDo(lab, profile);
    expect(await readFileTrees(members)).toEqual(before);
    await vault.open(PLAIN);
  });

  it('renews all certificates without restarting a member', async () => {
    const [before, running] = [await fingerprints(), await pids()];
    const env = { VAULT_ADDR: vault.address(PLAIN) };
    const renew = await lab.run(['certs', 'renew', profile, '--all', '--yes', ...credentialArgs], { env });
    expect(renew, renew.stderr).toMatchObject({ code: 0 });
    expect((await fingerprints()).filter((prints, index) => prints === before[index])).toEqual([]);
    expect(await pids()).toEqual(running);
    expect(await lab.run(['health', profile, '--once', '--json'])).toMatchObject({ code: 0 });
    expect(await lab.run(['replay', profile])).toMatchObject({ code: 0 });
  });

  it('signs for a host that was installed again and comes back as a new member', async () => {
    await lab.host(2).sh(REINSTALL);
    const env = { VAULT_ADDR: vault.address(PLAIN) };
    const replace = await lab.run(['member', 'replace', profile, 'etcd-az3', '--yes', ...credentialArgs], { env });
    expect(replace, replace.stdout + replace.stderr).toMatchObject({ code: 0 });
    expect(await lab.run(['replay', profile])).toMatchObject({ code: 0 });
  });

  it('sends no private key to Vault and keeps member keys off the controller', async () => {
    const requests = JSON.stringify(vault.passed());
    expect(requests).toContain('BEGIN CERTIFICATE REQUEST');
    expect(requests).not.toContain('PRIVATE KEY');
    const paths = ['server', 'peer', 'client'].map((role) => `/etc/etcd/ssl/${role}-key.pem`);
    const keys = (await Promise.all(members.flatMap((host) => paths.map((path) => host.read(path))))).map(bodyOf);
    expect(keys.every((key) => key.length > 30 && !requests.includes(key))).toBe(true);
    expect(await findFiles(keys, lab.controller.home)).toBe('');
    expect(await findTemporaryFiles(keys)).toBe('');
    const files = await must('sh', ['-c', 'grep -rlF "PRIVATE KEY" "$1" || true', 'sh', home('.local')]);
    expect(files).toBe(`${home('.local/state/etcd-wizard/k8s-cluster-home/clients/root.pem')}\n`);
  });

  it('writes no Vault token or password to a file, log or journal', async () => {
    const secrets = [...(await readSecrets(home(file))), ...listSentTokens(vault)];
    expect(secrets.length).toBeGreaterThan(8);
    expect(await findFiles(secrets, lab.controller.home)).toBe(`${home(file)}\n`);
    expect(await findTemporaryFiles(secrets)).toBe('');
    const folders = ['/etc', '/var', '/home', '/root', '/run', '/tmp', '/opt'];
    expect(await Promise.all(lab.hosts.map((host) => findHostFiles(host, secrets, ...folders)))).toEqual(['', '', '']);
    const journals = (await Promise.all(lab.hosts.map((host) => host.journal()))).join('\n');
    expect(secrets.filter((secret) => journals.includes(secret))).toEqual([]);
  });
});
