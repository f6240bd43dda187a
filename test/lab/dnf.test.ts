/**
 * Hosts on which dnf installs etcd: Debian with dnf and a package made by the tests (see rpm.ts); Fedora itself, with
 * SELinux and firewalld, is not to be had here.
 */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { expectHealthy, expectNothingToDo } from './outcome.ts';
import { RPM_BUILD, rpmSources } from './rpm.ts';

const WATCHED = ['/etc', '/var/lib/etcd', '/var/lib/dnf', '/usr/lib/sysimage', '/var/backups', '/run/systemd/system'];

/** Turns one into a host of a distribution that has no package of etcd. */
const removePackage = (host: Host) =>
  host.sh(`cp -p /etc/os-release /etc/yum.repos.d/lab.repo /root
    printf 'ID=rocky\\nID_LIKE="rhel centos fedora"\\nPRETTY_NAME="Rocky Linux 9.6"\\n' >/etc/os-release
    sed -i s#/srv/lab#/srv/empty# /etc/yum.repos.d/lab.repo; dnf clean all`);
const restorePackage = (host: Host) =>
  host.sh('mv /root/os-release /etc; mv /root/lab.repo /etc/yum.repos.d; dnf clean all');

describe('replay of three hosts with dnf', () => {
  let lab: Lab;
  let profile: string;
  const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...WATCHED)));

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 3, etcd: 'rpm' });
    profile = await lab.controller.profile();
    // One that has looked at its repositories, one that never did, and one that has the package.
    await lab.host(0).sh('dnf makecache');
    await lab.host(2).sh('dnf -y install etcd; systemctl disable etcd');
  });
  afterAll(async () => await lab?.stop());

  it('names the host without an etcd package, or with unknown packages, and the remedy', async () => {
    await removePackage(lab.host(1));
    const before = await readFileTrees();
    const unknown = await lab.run(['plan', profile]);
    expect(unknown).toMatchObject({ code: 1 });
    expect(unknown.stderr).toMatch(
      /Cannot determine whether there is an etcd package for pi2, which runs Rocky Linux 9\.6\.[\s\S]*etcd\.install: archive[\s\S]*sudo dnf makecache/,
    );
    await lab.host(1).sh('dnf makecache');
    const none = await lab.run(['replay', profile, '--yes']);
    expect(none).toMatchObject({ code: 1 });
    expect(none.stderr).toMatch(
      /There is no etcd package for pi2, which runs Rocky Linux 9\.6\.[\s\S]*It is not in the host’s dnf repositories\.[\s\S]*etcd\.install: archive/,
    );
    expect(await readFileTrees()).toEqual(before);
    await restorePackage(lab.host(1));
  });

  it('installs the package, builds a healthy cluster and backs up the package’s configuration', async () => {
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
    expect(replay.stdout).toMatch(/pi2 +fetch dnf’s metadata and install etcd\n[\s\S]*pi1 +install etcd 3\.5/);
    await expectHealthy(lab, profile);
    for (const host of lab.hosts) {
      expect(await host.sh('rpm -q etcd')).toMatch(/^etcd-3\.5\.\d+-1\.fc42/);
      expect(await host.sh("find /var/backups -name etcd.conf -exec grep -l 'default.etcd' {} +")).toContain(
        '/etc/etcd',
      );
      expect(await host.sh('stat -c "%a %U:%G" /var/lib/etcd/homelab')).toBe('700 etcd:etcd\n');
      expect(await host.sh('ps -o user:20= -C etcd')).toBe('etcd\n');
    }
  });

  it('never starts the package’s default member and leaves no unit masked', async () => {
    // The presets there would have started it at the next boot.
    for (const host of lab.hosts.slice(0, 2))
      expect(await host.sh('dnf history info last')).toMatch(/Failed to preset unit: .*etcd\.service is masked/);
    for (const host of lab.hosts) {
      const journal = await host.journal('etcd.service');
      expect(journal.split('\n')[0], host.name).toBe('Starting etcd.service - etcd member of homelab...');
      expect(await host.exists('/var/lib/etcd/default.etcd')).toBe(false);
      expect(await host.sh('systemctl is-enabled etcd')).toBe('enabled\n');
      expect(await host.exists('/run/systemd/system/etcd.service')).toBe(false);
    }
  });

  it('has nothing to do afterwards', async () => {
    const before = await readFileTrees();
    await expectNothingToDo(lab, profile, '--yes');
    expect(await readFileTrees()).toEqual(before);
  });

  it('upgrades to a later package', async () => {
    const host = lab.host(0);
    const [, version = ''] = /(\d\S+)-1/.exec(await host.sh('rpm -q etcd')) ?? [];
    for (const [name, content] of Object.entries(rpmSources(version, 2))) await host.write(`/build/${name}`, content);
    await host.sh(`cp /usr/bin/etcd /usr/bin/etcdctl /build\n${RPM_BUILD}dnf makecache`);
    const upgrade = await lab.run(['upgrade', profile, '--yes']);
    expect(upgrade, upgrade.stdout + upgrade.stderr).toMatchObject({ code: 0 });
    expect(await host.sh('rpm -q etcd')).toMatch(`etcd-${version}-2.fc42`);
  });
});
