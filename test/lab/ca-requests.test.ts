/**
 * A CA whose key is somebody else's: requests are written, the run ends or waits, what comes back is put in place. openssl is
 * the desk; it works in a folder of its own, which the wizard never sees.
 */

import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { Desk, type DeskCa, toDer } from '../state/requests/desk.ts';
import { expectQuietDoctor } from './all-well.ts';
import { Lab } from './lab.ts';
import { expectHealthy, expectNothingToDo } from './outcome.ts';
import { Screen } from './screen.ts';

const IDS = ['pi1', 'pi2', 'pi3'].flatMap((host) => ['server', 'peer', 'client'].map((role) => `${host}-${role}`));
const FILES = [...IDS, 'client@root'].map((name) => `${name}.csr`);

let lab: Lab;
let desks: string;
let desk: Desk;
let root: DeskCa;
let issuing: DeskCa;
let profile: string;
let screen: Screen | undefined;

beforeAll(async () => {
  desks = await mkdtemp(join(tmpdir(), 'desk-'));
  desk = new Desk(desks);
  root = desk.ca('CorporateRoot');
  issuing = desk.ca('IssuingCA', root);
  lab = await Lab.start({ hosts: 3 });
  await writeFile(join(lab.controller.home, 'corp.pem'), root.pem);
  profile = await lab.controller.profile({
    ca: { source: 'existing', dedicated: true, existing: { certFile: 'corp.pem' } },
    certificates: { validityDays: 365 },
  });
});
afterAll(async () => {
  await screen?.close();
  await lab?.stop();
  await rm(desks, { recursive: true, force: true });
});

const state = (...parts: string[]) => join(lab.controller.home, '.local/state/etcd-wizard/homelab', ...parts);
const folder = (...parts: string[]) => state('requests', ...parts);
const replay = () => lab.run(['replay', profile, '--yes']);
const csr = (name: string) => readFile(folder(name), 'utf8');
const signed = async (names: readonly string[]) =>
  Promise.all(names.map(async (name) => desk.sign(await csr(name), issuing)));
/** Everything below /etc, and whatever a run leaves elsewhere. */
const readFileTrees = () =>
  Promise.all(
    lab.hosts.map((host) =>
      host.tree('/etc/etcd', '/etc/systemd/system', '/var/lib/etcd', '/var/backups', '/run/etcd-wizard.lock'),
    ),
  );
const each = (script: string) => Promise.all(lab.hosts.map((host) => host.sh(script)));
const PENDING = "cd /etc/etcd/ssl.pending && stat -c '%n %a %U:%G' . * && sha256sum *";

/** Files of the controller's whole home that hold a private key, without the person's own SSH key. */
async function listFilesWithKeys(): Promise<string[]> {
  const { stdout } = await lab.controller.exec('grep', ['-rl', 'PRIVATE KEY', lab.controller.home]);
  return stdout
    .split('\n')
    .filter((path) => path !== '' && !path.includes('/.ssh/'))
    .map((path) => path.slice(state().length + 1));
}

describe('new cluster with an external CA', () => {
  let pending: string[];

  it('plans the certificate signing requests and changes no host', async () => {
    const before = await readFileTrees();
    const plan = await lab.run(['plan', profile]);
    expect(plan, plan.stderr).toMatchObject({ code: 2 });
    expect(plan.stdout).toContain('10 certificates need to be signed by the external CA');
    expect(plan.stdout).toContain(
      'create CSRs for server, peer and client; their keys are held in /etc/etcd/ssl.pending',
    );
    expect(plan.stdout).not.toContain('start the member');
    expect(await readFileTrees()).toEqual(before);
  });

  it('creates keys on the hosts, writes the signing requests and exits with 4', async () => {
    const { code, stdout, stderr } = await replay();
    expect(code, stderr).toBe(4);
    expect(stdout).toContain('waiting for certificates');
    expect(stderr).toContain('✗ 10 of 10 certificates are still missing.');
    expect(stderr).toContain(folder('README.txt'));
    expect(stderr).toContain(`etcd-wizard certs import ${profile} FILE...`);
    expect(stderr).not.toContain('partly');
    pending = await each(PENDING);
    for (const text of pending)
      expect(text).toMatch(
        /^\. 700 root:root\nclient-key\.pem 600 root:root\npeer-key\.pem 600 root:root\nserver-key\.pem 600 root:root\n/,
      );
    expect((await readdir(folder())).sort()).toEqual(['README.txt', ...FILES, 'index.json'].sort());
    expect(await listFilesWithKeys()).toEqual(['clients/root.pending']);
    expect((await stat(state('clients/root.pending'))).mode & 0o777).toBe(0o600);
    expect(
      new Set(
        await each(
          'ls /etc/etcd; ls /run/etcd-wizard.lock /etc/systemd/system/etcd.service /var/lib/etcd/homelab 2>/dev/null; true',
        ),
      ),
    ).toEqual(new Set(['ssl.pending\n']));
  });

  it('changes nothing on another replay while no certificate has come back', async () => {
    const before = [await readFileTrees(), await Promise.all(FILES.map(csr))];
    expect(await replay()).toMatchObject({ code: 4 });
    expect([await readFileTrees(), await Promise.all(FILES.map(csr))]).toEqual(before);
    const json = await lab.run(['replay', profile, '--yes', '--json']);
    expect(json.code).toBe(4);
    const lines = json.stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    expect(lines.find(({ type }) => type === 'finished')).toMatchObject({ outcome: 'waiting' });
    expect(await each(PENDING)).toEqual(pending);
  });

  it('counts the returned certificates, names unusable files and does not start with 6 of 10', async () => {
    const before = await readFileTrees();
    for (const [index, pem] of (await signed(FILES.slice(0, 6))).entries())
      await writeFile(folder(`RE Ticket #${4711 + index}.cer`), index % 2 ? toDer(pem) : pem.replaceAll('\n', '\r\n'));
    await writeFile(folder('intermediate.crt'), issuing.pem);
    await writeFile(folder('wrong.pem'), desk.sign(await csr('pi3-server.csr'), desk.ca('Other')));
    const { code, stdout, stderr } = await replay();
    expect(code, stderr).toBe(4);
    expect(stderr).toContain('4 of 10 certificates are still missing.');
    expect(stdout).toContain('Returned file wrong.pem: The certificate for pi3/server cannot be used');
    expect(await readFileTrees()).toEqual(before);
    const listed = await lab.run(['certs', 'requests', profile]);
    expect(listed.code).toBe(0);
    expect(listed.stdout.match(/ here /g)).toHaveLength(6);
    expect(listed.stdout.match(/ missing /g)).toHaveLength(4);
    await rm(folder('wrong.pem'));
  });

  it('refuses to import a private key or an unsigned request', async () => {
    await mkdir(join(desks, 'out'));
    const [pem = ''] = await signed(FILES.slice(6, 7));
    await writeFile(join(desks, 'out/with-key.pem'), pem + (await readFile(root.key, 'utf8')));
    const before = await readdir(folder());
    const withKey = await lab.run(['certs', 'import', profile, join(desks, 'out/with-key.pem')]);
    expect(withKey.code).toBe(65);
    expect(withKey.stderr).toContain('Found a private key in');
    const [request] = FILES;
    await writeFile(join(desks, 'out/still.csr'), await csr(request ?? ''));
    const unsigned = await lab.run(['certs', 'import', profile, join(desks, 'out/still.csr')]);
    expect(unsigned.code).toBe(65);
    expect(unsigned.stderr).toContain('This is still an unsigned CSR');
    expect(await readdir(folder())).toEqual(before);
  });

  it('imports the remaining certificates from one PKCS #7 bundle and builds a healthy cluster', async () => {
    const bundle = join(desks, 'out/Fwd_ Re_ certs (final) (2).p7b');
    await writeFile(bundle, desk.pkcs7([...(await signed(FILES.slice(6))), issuing.pem, root.pem], 'DER'));
    const imported = await lab.run(['certs', 'import', profile, bundle]);
    expect(imported, imported.stderr).toMatchObject({ code: 0 });
    expect(imported.stdout).toContain('All 10 certificates have arrived.');
    const done = await replay();
    expect(done, done.stderr).toMatchObject({ code: 0 });
    await expectHealthy(lab, profile);
  });

  it('uses the pending keys with safe file modes and writes every certificate with its chain', async () => {
    const sums = pending.map((text) => text.match(/^[0-9a-f]{64}/gm));
    expect(
      (await each('cd /etc/etcd/ssl && sha256sum client-key.pem peer-key.pem server-key.pem')).map((text) =>
        text.match(/^[0-9a-f]{64}/gm),
      ),
    ).toEqual(sums);
    expect(
      new Set(await each("find -L /etc/etcd/ssl -name '*-key.pem' -exec stat -L -c '%a %U:%G' {} + | sort -u")),
    ).toEqual(new Set(['400 etcd:etcd\n']));
    expect(new Set(await each('ls -d /etc/etcd/ssl.pending 2>&1; true'))).toEqual(
      new Set(["ls: cannot access '/etc/etcd/ssl.pending': No such file or directory\n"]),
    );
    expect(new Set(await each('grep -c BEGIN /etc/etcd/ssl/server.pem'))).toEqual(new Set(['2\n']));
    expect(new Set(await each('openssl x509 -in /etc/etcd/ssl/ca.pem -noout -subject'))).toEqual(
      new Set(['subject=CN = CorporateRoot\n']),
    );
    expect(await listFilesWithKeys()).toEqual(['clients/root.pem']);
    expect((await readdir(folder())).sort()).toEqual(['done', 'index.json']);
  });

  it('leaves the doctor nothing to report', () => expectQuietDoctor(lab, profile, 1));

  it('has nothing to do on another replay and writes nothing', async () => {
    const before = await readFileTrees();
    await expectNothingToDo(lab, profile, '--yes');
    expect(await readFileTrees()).toEqual(before);
  });
});

describe('certificate renewal with an external CA', () => {
  it('creates the missing keys after a killed run so that every request matches its key', async () => {
    const killed = lab.controller.start(['certs', 'renew', profile, '--all', '--yes']);
    const begun = async () =>
      (await Promise.all(lab.hosts.map((host) => host.exists('/etc/etcd/ssl.pending')))).some(Boolean);
    await waitFor('a pending key', begun, 30_000, 10);
    killed.child.kill('SIGKILL');
    await killed.done;
    const again = await lab.run(['certs', 'renew', profile, '--all', '--yes']);
    expect(again.code, again.stderr).toBe(4);
    for (const host of lab.hosts)
      for (const role of ['server', 'peer', 'client']) {
        const key = await host.sh(`openssl pkey -in /etc/etcd/ssl.pending/${role}-key.pem -pubout`);
        const { stdout } = await lab.controller.exec('openssl', [
          'req',
          '-in',
          folder(`${host.name}-${role}.csr`),
          '-noout',
          '-pubkey',
        ]);
        expect(stdout, `${host.name} ${role}`).toBe(key);
      }
  });

  it('keeps the old keys in use while it waits and recreates only a lost pending key', async () => {
    const serving = await each('sha256sum /etc/etcd/ssl/*.pem; systemctl show -p MainPID --value etcd');
    const renew = await lab.run(['certs', 'renew', profile, '--all', '--yes']);
    expect(renew.code, renew.stderr).toBe(4);
    expect(renew.stderr).toContain('10 of 10 certificates are still missing');
    expect(await each('sha256sum /etc/etcd/ssl/*.pem; systemctl show -p MainPID --value etcd')).toEqual(serving);
    expect(await lab.run(['health', profile, '--once'])).toMatchObject({ code: 0 });

    const [peer, server] = [await csr('pi2-peer.csr'), await csr('pi2-server.csr')];
    await lab.host(1).sh('rm /etc/etcd/ssl.pending/peer-key.pem');
    expect(await replay()).toMatchObject({ code: 4 });
    expect(await csr('pi2-peer.csr')).not.toBe(peer);
    expect(await csr('pi2-server.csr')).toBe(server);
  });

  it('renews a host whose certificates are complete and leaves the others unchanged', async () => {
    const prints = () => each('openssl x509 -in /etc/etcd/ssl/server.pem -noout -fingerprint');
    const before = await prints();
    for (const pem of await signed(FILES.filter((name) => name.startsWith('pi3-'))))
      await writeFile(folder(`${Math.random()}`), pem + issuing.pem);
    const { code, stderr } = await replay();
    expect(code, stderr).toBe(4);
    expect(stderr).toContain('7 of 10 certificates are still missing');
    expect(stderr).toContain('3 of 3 up');
    expect((await prints()).map((print, index) => print === before[index])).toEqual([true, true, false]);
  });

  it('waits for certificates in the terminal, continues when they arrive and can be interrupted', async () => {
    screen = await Screen.shell(lab.controller, { columns: 110, rows: 45 });
    const start = `$EW replay ${profile} --yes; echo status $?`;
    await screen.type(start);
    await screen.shows(/0 of 7 certificates are ready/);
    await screen.press('C-c');
    await screen.until(/^status 130$/m);
    expect(await screen.text()).toContain('7 of 7 certificates are still missing.');

    await screen.type(`clear; ${start}`);
    await screen.shows(/0 of 7 certificates are ready/);
    const rest = FILES.filter((name) => !name.startsWith('pi3-'));
    const pems = await signed(rest);
    await writeFile(folder('first.pem'), pems.slice(0, 2).join('') + issuing.pem);
    await screen.shows(/2 of 7 certificates are ready/);
    await writeFile(folder('second.pem'), pems.slice(2).join(''));
    await screen.until(/^status 0$/m, 60_000);
    expect(await screen.visible()).toContain('homelab is healthy: 3 of 3 up');
    await expectNothingToDo(lab, profile, '--yes');
    expect(await listFilesWithKeys()).toEqual(['clients/root.pem']);
  });
});
