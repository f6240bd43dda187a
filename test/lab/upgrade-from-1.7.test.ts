/** A cluster that 1.7.0 built and left in a CA rotation, taken through the changelog's upgrade steps as they are written. */
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseDocument } from 'yaml';
import { expectAllWell } from './all-well.ts';
import { runUntil } from './interruption.ts';
import { Lab } from './lab.ts';
import { findRelease, VERSION_1_7 } from './releases.ts';

const released = await findRelease(VERSION_1_7);
const changelog = await readFile(new URL('../../CHANGELOG.md', import.meta.url), 'utf8');
const K3S = '/etc/rancher/k3s/etcd';
const getFolder = (client: string) => `/etc/etcd-clients/homelab-${client}`;
let lab: Lab;

async function run(line: string, { code = 0, cli }: { code?: number; cli?: string } = {}): Promise<string> {
  const result = await lab.run([...line.split(' '), '--yes'], { cli, timeoutMs: 400_000 });
  expect(result, `${line}\n${result.stdout}${result.stderr}`).toMatchObject({ code });
  return result.stdout + result.stderr;
}

/** Runs a command that the changelog has. */
function follow(command: string, { code = 0, flags = '' } = {}): Promise<string> {
  expect(changelog).toContain(`${command}\``);
  return run(`${command.replace('NAME', 'homelab').replace('CLIENT', 'former')}${flags}`, { code });
}

const etcdctl = (folder: string, command: string) =>
  lab.host(0).exec(
    `ETCDCTL_API=3 etcdctl --cacert=${folder}/ca.pem --cert=${folder}/client.pem --key=${folder}/client-key.pem \\
--endpoints=https://${lab.host(1).address}:2379 ${command}`,
  );

const listProcesses = () => Promise.all(lab.hosts.map((host) => host.sh('pgrep -x etcd')));
const listBackups = () => Promise.all(lab.hosts.map((host) => host.sh('ls /var/backups/etcd-snapshots/homelab')));

async function removeClient(name: string): Promise<void> {
  const path = join(lab.controller.home, '.config/etcd-wizard/profiles/homelab.yaml');
  const profile = parseDocument(await readFile(path, 'utf8'));
  const clients: { commonName: string }[] = profile.toJS().certificates.clients;
  profile.deleteIn(['certificates', 'clients', clients.findIndex(({ commonName }) => commonName === name)]);
  await writeFile(path, profile.toString());
}

async function buildWithRelease(): Promise<void> {
  await writeFile(join(lab.controller.home, 'passphrase'), 'a long passphrase for the kit', { mode: 0o600 });
  for (const line of [
    `profile import ${await lab.controller.profile({ snapshots: {} })}`,
    'replay homelab',
    'handoff k3s homelab --hosts pi1',
    'handoff program homelab --client app --prefix /app/ --host pi1',
    'snapshot schedule homelab --off',
    'snapshot save homelab --to old-kit --with-state --passphrase-file passphrase',
  ])
    await run(line, { cli: released });
  expect(await etcdctl(K3S, 'put /registry/a kept')).toMatchObject({ code: 0 });
}

beforeAll(async () => {
  lab = await Lab.start({ hosts: 3 });
});
afterAll(() => lab?.stop());

describe.skipIf(released === undefined)('a cluster of 1.7.0', { timeout: 900_000 }, () => {
  let backups: string[];

  it('finishes its interrupted rotation with the command that the plan prints', async () => {
    await buildWithRelease();
    backups = await listBackups();
    const rotate = ['certs', 'rotate-ca', 'homelab', '--all-phases', '--yes', '--json'];
    expect(await runUntil(lab.controller, rotate, 7, 'SIGKILL', { cli: released })).toMatchObject({ sent: true });

    for (let phase = 1; phase <= 3; phase++) {
      const { stdout, stderr } = await lab.run(['plan', 'homelab']);
      const [, command] = /^ +etcd-wizard (certs rotate-ca .+)$/m.exec(stdout + stderr) ?? [];
      expect(command, stdout + stderr).toBeDefined();
      const result = await run(`${command}`);
      // The files of a program of the user's own are not updated automatically.
      for (const [, again] of result.matchAll(/^ +etcd-wizard (handoff program .+)$/gm)) await run(`${again}`);
    }
  });

  it('stays without backups', async () => {
    await follow('snapshot schedule NAME --off');
    await follow('replay NAME');
    await follow('plan NAME');
    expect(await listBackups()).toEqual(backups);
    for (const host of lab.hosts) expect(await host.exists('/etc/etcd-wizard/snapshots/save.sh')).toBe(false);
    await expectAllWell(lab, 'homelab');
  });

  it('keeps its programs and their limits', async () => {
    expect((await etcdctl(K3S, 'get /registry/a')).stdout).toContain('kept');
    expect(await etcdctl(getFolder('app'), 'put /app/a 1')).toMatchObject({ code: 0 });
    expect((await etcdctl(getFolder('app'), 'get /registry/a')).stderr).toMatch(/permission denied/);
  });

  it('saves a new kit, which restores', async () => {
    await follow('snapshot save NAME --with-state', { flags: ' --to kit --passphrase-file passphrase' });
    const [kit] = await readdir(join(lab.controller.home, 'kit'));
    await etcdctl(K3S, 'del /registry/a');
    await run(`snapshot restore homelab kit/${kit} --over homelab --passphrase-file passphrase`);
    expect((await etcdctl(K3S, 'get /registry/a')).stdout).toContain('kept');
    expect((await etcdctl(getFolder('app'), 'get /registry/a')).stderr).toMatch(/permission denied/);
  });
});

describe.skipIf(released === undefined)('another cluster of 1.7.0', { timeout: 900_000 }, () => {
  it('gets backups and the start check without a restart', async () => {
    await lab.stop();
    lab = await Lab.start({ hosts: 3 });
    await run(`profile import ${await lab.controller.profile({ snapshots: undefined })}`, { cli: released });
    await run('replay homelab', { cli: released });
    await run('handoff program homelab --client former --host pi1', { cli: released });
    await removeClient('former');
    await run('replay homelab', { cli: released });

    const processes = await listProcesses();
    await follow('plan NAME', { code: 2 });
    await follow('replay NAME');
    await follow('plan NAME');
    expect(await listProcesses()).toEqual(processes);
    expect(await listBackups()).toEqual(lab.hosts.map(() => expect.stringContaining('.db')));
  });

  it('revokes a client that 1.7.0 removed from the profile', async () => {
    expect(await etcdctl(getFolder('former'), 'get a')).toMatchObject({ code: 0 });
    await follow('certs revoke NAME CLIENT');
    expect((await etcdctl(getFolder('former'), 'get a')).stderr).toMatch(/deadline exceeded/);
  });
});
