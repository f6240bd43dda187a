/** Hosts that cannot carry a member: told by the plan, with what and why and what next, before anything is changed. */
import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { GO_ARCH, release } from '../setup/release.ts';
import type { ProfileOverrides } from './controller.ts';
import { Lab } from './lab.ts';

const WATCHED = ['/etc', '/usr/local', '/var/lib/etcd', '/var/backups', '/run/etcd-wizard.lock'];

describe('plan and replay of hosts that cannot run a member', () => {
  let lab: Lab;
  const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));

  /** A plan that stops, and a replay that does so with the same words. @returns what stops, without what is only noted */
  async function expectRefusal(overrides: ProfileOverrides = {}): Promise<string> {
    const profile = await lab.controller.profile(overrides);
    const before = await readFileTrees();
    const plan = await lab.run(['plan', profile]);
    expect(plan, plan.stdout).toMatchObject({ code: 1 });
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stdout).toMatchObject({ code: 1 });
    expect(await readFileTrees()).toEqual(before);
    const readError = (stderr: string) => stderr.slice(stderr.lastIndexOf('✗ '));
    expect(readError(replay.stderr).split('\n')[0]).toBe(readError(plan.stderr).split('\n')[0]);
    return readError(plan.stderr);
  }

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, etcd: 'none', init: ['systemd', 'openrc', 'systemd'] });
  });
  afterAll(async () => await lab?.stop());

  it('refuse an unsupported init system', async () => {
    // What is left without it is sysvinit.
    await lab.host(1).sh('mv /run/openrc /run/hidden');
    expect(await expectRefusal()).toContain('pi2 runs neither systemd nor OpenRC.');
    await lab.host(1).sh('mv /run/hidden /run/openrc');
  });

  it('refuse a distribution release without an etcd package', async () => {
    const host = lab.host(0);
    await host.sh(`cp -a /var/lib/apt/lists /root && cd /var/lib/apt/lists && for list in *_Packages; do
      sed -i 's/^Package: etcd/Package: other/' "$list"; done`);
    expect(await expectRefusal()).toMatch(
      /There is no etcd package for pi1.*etcd\.install: archive.*sudo apt-get update/s,
    );
    await host.sh('rm -r /var/lib/apt/lists && mv /root/lists /var/lib/apt');
  });

  it('refuse read-only file systems', async () => {
    const host = lab.host(2);
    const readOnly = 'mount --bind "$1" "$1" && mount -o remount,bind,ro "$1"';
    await host.sh(readOnly, { args: ['/usr'] });
    expect(await expectRefusal()).toMatch(/Cannot write to \/usr on pi3: its file system is read-only\.$/m);
    for (const folder of ['/etc', '/var']) await host.sh(readOnly, { args: [folder] });
    expect(await expectRefusal()).toMatch(
      /Cannot write to \/etc\/etcd, \/var\/lib\/etcd\/homelab and \/usr on pi3: their file systems are read-only/,
    );
    await host.sh('umount -l /var /etc /usr');
  });

  it('refuse etcd versions more than one minor version apart', async () => {
    // As Alpine's package beside Debian's; all that is asked of it here is its version.
    const program = '/usr/bin/etcd';
    await lab.host(1).sh(`printf '#!/bin/sh\necho etcd Version: 3.6.11\n' >${program} && chmod 755 ${program}`);
    expect(await expectRefusal()).toContain('The hosts have different etcd versions: pi1 3.4, pi2 3.6 and pi3 3.4.');
    await lab.host(1).sh(`rm ${program}`);
  });

  it('refuse static pods on a host without a kubelet', async () => {
    const etcd = { version: '3.5.24' };
    expect(await expectRefusal({ topology: 'stacked', etcd })).toMatch(
      /pi2 does not run systemd, which topology: stacked requires[\s\S]*The kubelet is not installed on pi1 and pi3[\s\S]*No container runtime is running on pi1 and pi3[\s\S]*topology to external/,
    );
    expect(await expectRefusal({ runtime: 'static-pod', etcd })).toMatch(
      /which runtime: static-pod requires[\s\S]*not installed on pi1 and pi3[\s\S]*set runtime to systemd/,
    );
  });

  it('refuse to overwrite another cluster’s files in /etc/kubernetes', async () => {
    const host = lab.host(0);
    await host.sh(`mkdir -p /etc/kubernetes/pki/etcd && cd /etc/kubernetes/pki/etcd
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=etcd-ca -keyout ca.key -out ca.crt 2>/dev/null
      for pair in server peer; do cp ca.crt $pair.crt; cp ca.key $pair.key; done`);
    expect(await expectRefusal({ certificates: { directory: '/etc/kubernetes/pki' } })).toMatch(
      /\/etc\/kubernetes\/pki\/etcd\/ca\.crt, \S+ \S+ and 2 more are already on pi1 and not part of this cluster\.\n.*may need them\.\n[\s\S]*etcd-wizard replay \S+ --take-over pi1/,
    );
    await host.sh('rm -r /etc/kubernetes');
  });

  it('refuse a truncated release archive', async () => {
    const { name, folder } = await release('3.5');
    const archives = join(lab.controller.home, 'archives');
    await mkdir(archives);
    await copyFile(join(folder, 'SHA256SUMS'), join(archives, 'SHA256SUMS'));
    const archive = await readFile(join(folder, `${name}.tar.gz`));
    await writeFile(join(archives, `${name}.tar.gz`), archive.subarray(0, archive.length / 2));
    const etcd = { install: 'archive', archives: [{ arch: GO_ARCH, path: `archives/${name}.tar.gz` }] };
    expect(await expectRefusal({ etcd })).toMatch(
      /does not match the expected SHA-256 checksum\.\n +It is truncated\./,
    );
  });
});
