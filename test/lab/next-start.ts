/** Every operation that restarts a saved cluster's member, tried on a member that would come back with force-new-cluster. */
import { mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { EtcdVersion } from '../setup/etcd.ts';
import { GO_ARCH, release } from '../setup/release.ts';
import type { Host } from './host.ts';
import { USERS } from './image.ts';
import type { Lab } from './lab.ts';
import { buildCluster, pasteAll, runWizard } from './paste.ts';

export interface Trap {
  /** The file that the wizard has to name. */
  path: string;
  set(host: Host): Promise<unknown>;
  /** The file is the wizard's own, so a replay rewrites it and then restarts safely. */
  isOwnFile?: true;
}

const ENV = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
const WATCHED = ['/etc/etcd', '/etc/kubernetes', '/etc/systemd/system', '/etc/init.d', '/etc/conf.d', '/opt/etcd'];

/** @returns the archive's path, and the profile's settings that install it */
export async function provideRelease({ controller }: Lab, minor: EtcdVersion) {
  const { version, folder, name } = await release(minor);
  await mkdir(join(controller.home, 'archives'), { recursive: true });
  await symlink(folder, join(controller.home, 'archives', version));
  const path = join(controller.home, 'archives', version, `${name}.tar.gz`);
  return { path, version, etcd: { install: 'archive', version, archives: [{ arch: GO_ARCH, path }] } };
}

export const listPids = ({ hosts }: Lab) => Promise.all(hosts.map((host) => host.sh('pgrep -x etcd || true')));

export async function expectThreeMembers(lab: Lab, message = ''): Promise<void> {
  expect((await lab.run(['health', 'homelab', '--once'])).stdout, message).toContain('3 of 3');
}

/** Builds `homelab` and saves a snapshot. @returns the command lines that apply an edited profile */
export async function prepareCluster(lab: Lab, fields: { etcd: object; runtime?: string }): Promise<string[]> {
  await buildCluster(lab, fields);
  await runWizard(lab, 'snapshot save homelab --to snapshots');
  const write = (file: string, more: object, dns = false) =>
    lab.controller.profile({ ...fields, ...more }, { file, user: 'pat', dns });
  return [
    `replay ${await write('tuned.yaml', { etcd: { ...fields.etcd, extraArgs: { 'snapshot-count': '5000' } } })}`,
    `member update ${await write('names.yaml', { addressing: 'dns' }, true)}`,
  ];
}

/** @param more further command lines */
export function describeRestarts(getLab: () => Lab, trap: Trap, more: () => string[]): void {
  it('has a warning in the plan and from the doctor', async () => {
    const lab = getLab();
    await trap.set(lab.host(1));
    for (const command of ['plan', 'doctor'])
      expect((await lab.run([command, 'homelab', '--verbose'], { env: ENV })).stdout).toMatch(
        new RegExp(`force-new-cluster.*${trap.path}:\\d+`),
      );
  });

  it('is not started by any operation', { timeout: 900_000 }, async () => {
    const lab = getLab();
    const snapshot = (await lab.controller.exec('sh', ['-c', 'ls snapshots/*.db'])).stdout.trim();
    const read = async () => [await listPids(lab), await Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)))];
    const before = await read();
    const restarts = ['restart homelab', 'drill homelab'];
    // These rewrite the wizard's own files first.
    const rewrites = [
      'member replace homelab pi2',
      'certs rotate-ca homelab',
      'certs revoke homelab root',
      `snapshot restore homelab ${snapshot} --over homelab`,
      ...more(),
    ];
    for (const line of trap.isOwnFile ? restarts : [...restarts, ...rewrites]) {
      const { code, stdout, stderr } = await lab.run([...line.split(' '), '--yes'], { env: ENV, timeoutMs: 300_000 });
      expect({ code, output: stdout + stderr }, line).toEqual({ code: 1, output: expect.stringContaining(trap.path) });
      expect(await read(), line).toEqual(before);
    }
    // Whether these restart the member depends on the runtime.
    for (const line of [
      'certs renew homelab --all',
      'replay homelab',
      'doctor homelab --fix',
      ...(trap.isOwnFile ? rewrites.toReversed() : []),
    ]) {
      if (trap.isOwnFile) await trap.set(lab.host(1));
      const { stdout, stderr } = await lab.run([...line.split(' '), '--yes'], { env: ENV, timeoutMs: 300_000 });
      await expectThreeMembers(lab, `${line}\n${stdout}${stderr}`);
    }
  });

  it.skipIf(trap.isOwnFile)('restarts once the printed command has been run', { timeout: 400_000 }, async () => {
    const lab = getLab();
    const { stdout, stderr } = await lab.run(['restart', 'homelab', '--yes'], { env: ENV });
    await pasteAll(lab, stdout + stderr);
    await runWizard(lab, 'restart homelab --yes');
    await expectThreeMembers(lab);
  });
}
