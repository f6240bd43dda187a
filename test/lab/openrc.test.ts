/**
 * Guide 004: members under OpenRC with /etc/init.d/etcd, /etc/conf.d/etcd and /etc/etcd/conf.yml, etcd from a release
 * archive: 3.4, whose gateway is off with a configuration file unless it says otherwise, then 3.5. The hosts are Debian with
 * OpenRC: rc-service, rc-update, openrc-run and supervise-daemon are real; Alpine's apk, musl and busybox are not there.
 */
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { GO_ARCH, type Release, release } from '../setup/release.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { expectOldKeysDeleted } from './old-keys.ts';
import { expectHealthy, expectNothingToDo } from './outcome.ts';
import { expectRevocable } from './revocable.ts';

const OURS = ['/etc/etcd', '/etc/init.d', '/etc/conf.d', '/etc/runlevels', '/etc/systemd/system', '/var/backups'];

describe('guide 004 on hosts with OpenRC', () => {
  let lab: Lab;
  let profile: string;
  let text: string;
  let old: Release;
  let next: Release;
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout + result.stderr;
  };
  const readFileTrees = () => Promise.all(lab.hosts.map((host) => host.tree(...OURS)));
  const pids = () => Promise.all(lab.hosts.map((host) => host.sh('pgrep -x etcd')));
  /** The program that runs on each host. */
  const programs = () => Promise.all(lab.hosts.map((host) => host.sh('readlink "/proc/$(pgrep -x etcd)/exe"')));
  const status = (host: Host) => host.exec('rc-service etcd status');

  beforeAll(async () => {
    [old, next] = await Promise.all([release('3.4'), release('3.5')]);
    lab = await Lab.start({ hosts: ['x-k3s-m-1', 'x-k3s-m-2', 'x-k3s-m-3'], etcd: 'none', init: 'openrc' });
    await mkdir(join(lab.controller.home, 'archives'));
    for (const { version, folder } of [old, next])
      await symlink(folder, join(lab.controller.home, 'archives', version));
    const example = await readFile(join(import.meta.dirname, '../../profiles/guide-004-k3s-alpine.yaml'), 'utf8');
    text = example
      .replace('3.5.2', old.version)
      .replace(
        /- arch: arm64\n {6}url: .*/,
        `- arch: ${GO_ARCH}\n      path: archives/${old.version}/${old.name}.tar.gz`,
      )
      .replace(/dnsNames: \[(x-k3s-m-\d)\.edge\.home\]/g, 'dnsNames: [$1.lan]\n    ssh: { user: pi }');
    lab.hosts.forEach(({ address }, index) => {
      text = text.replace(`192.168.7.${11 + index}`, address);
    });
    profile = join(lab.controller.home, 'k3s-edge.yaml');
    await writeFile(profile, text);
  });
  afterAll(async () => await lab?.stop());

  it('plans without a change and builds a healthy cluster', async () => {
    const before = await readFileTrees();
    const plan = await lab.run(['plan', profile]);
    expect(plan, plan.stdout + plan.stderr).toMatchObject({ code: 2 });
    expect(plan.stdout).toContain('/etc/init.d/etcd');
    expect(await readFileTrees()).toEqual(before);
    await run('replay', profile, '--yes');
    await expectHealthy(lab, profile);
  });

  it('installs the guide’s files with the modes used under systemd and certificates for ten years', async () => {
    for (const host of lab.hosts) {
      const files = await host.sh(
        'stat -L -c "%n %a %U:%G" /etc/init.d/etcd /etc/conf.d/etcd /etc/etcd/conf.yml /etc/etcd/ssl /etc/etcd/ssl/*.pem /var/log/etcd /var/lib/etcd/k3s-edge',
      );
      expect(files.trim().split('\n')).toEqual([
        '/etc/init.d/etcd 755 root:root',
        '/etc/conf.d/etcd 644 root:root',
        '/etc/etcd/conf.yml 644 root:root',
        '/etc/etcd/ssl 750 root:etcd',
        ...['ca', 'client-key', 'client', 'peer-ca', 'peer-key', 'peer', 'server-key', 'server'].map(
          (name) => `/etc/etcd/ssl/${name}.pem 400 etcd:etcd`,
        ),
        '/var/log/etcd 750 etcd:etcd',
        '/var/lib/etcd/k3s-edge 700 etcd:etcd',
      ]);
      expect(await host.sh('ps -o user:20= -C etcd')).toBe('etcd\n');
      expect(await host.read('/etc/etcd/conf.yml')).toMatch(/^enable-grpc-gateway: true$/m);
      expect(await host.sh('rc-update show default')).toMatch(/^ *etcd \| +default$/m);
      expect((await status(host)).stdout).toMatch(/status: started/);
      await host.sh('openssl x509 -noout -checkend $((3649 * 86400)) -in /etc/etcd/ssl/server.pem');
      expect(await host.sh('openssl x509 -noout -ext subjectAltName -in /etc/etcd/ssl/server.pem')).toContain(
        'DNS:etcd.edge.home',
      );
      expect(await host.sh('tail -n 5 /var/log/etcd/etcd.log')).toContain('{"level":');
    }
  });

  it('has nothing to do afterwards and writes nothing', async () => {
    const [before, running] = [await readFileTrees(), await pids()];
    await expectNothingToDo(lab, profile, '--yes');
    expect([await readFileTrees(), await pids()]).toEqual([before, running]);
  });

  it('upgrades to the next minor version one member at a time', async () => {
    const folder = '/usr/local/lib/etcd-wizard/etcd-v';
    expect(await programs()).toEqual(Array(3).fill(`${folder}${old.version}/etcd\n`));
    text = text.replaceAll(old.name, next.name).replaceAll(old.version, next.version);
    await writeFile(profile, text);
    const output = await run('replay', profile, '--yes');
    expect(output).toContain(`etcd ${old.version} → ${next.version}`);
    expect(output).toContain('k3s-edge is healthy: 3 of 3 up');
    expect(await programs()).toEqual(Array(3).fill(`${folder}${next.version}/etcd\n`));
    expect(await lab.host(0).read('/etc/etcd/conf.yml')).not.toContain('gateway');
    await expectNothingToDo(lab, profile, '--yes');
  });

  it('restarts members for a changed setting and for a process that runs with old settings', async () => {
    const before = await pids();
    text = text.replace('etcd:\n', 'etcd:\n  extraArgs: { heartbeat-interval: 150, election-timeout: 1500 }\n');
    await writeFile(profile, text);
    const plan = await lab.run(['plan', profile]);
    expect(plan.stdout).toMatch(/restart the member/);
    await run('replay', profile, '--yes');
    expect(await lab.host(0).read('/etc/etcd/conf.yml')).toMatch(/^election-timeout: 1500\nheartbeat-interval: 150$/m);
    const after = await pids();
    expect(after.filter((pid, index) => pid === before[index])).toEqual([]);
    // The file is right again, the process is not.
    await lab.host(1).sh(`cp -p /etc/etcd/conf.yml /root && sed -i 's/: 150$/: 140/' /etc/etcd/conf.yml
      rc-service etcd restart && mv /root/conf.yml /etc/etcd/conf.yml`);
    const again = await lab.run(['plan', profile]);
    expect(again.stdout).toContain('its files have changed since it was started');
    expect(again.stdout.match(/restart the member/g)).toHaveLength(1);
    await run('replay', profile, '--yes');
    await expectNothingToDo(lab, profile, '--yes');
  });

  it('reports why etcd does not start and recovers it with the next replay', async () => {
    await writeFile(
      profile,
      text.replace('heartbeat-interval: 150', 'auto-compaction-retention: 9999999h, heartbeat-interval: 150'),
    );
    const failed = await lab.run(['replay', profile, '--yes']);
    expect(failed, failed.stdout + failed.stderr).toMatchObject({ code: 4 });
    expect(failed.stderr).toMatch(/etcd did not start\.[\s\S]*OpenRC starts etcd, but it exits immediately\./);
    expect(failed.stderr).toContain('9999999h');
    await writeFile(profile, text);
    await run('replay', profile, '--yes');
    await expectHealthy(lab, profile);
  });

  it('recovers after a crash, the end of its supervisor and a power cut', async () => {
    const [first] = await pids();
    await lab.host(0).sh('kill -KILL "$(pgrep -x etcd)"');
    await waitFor('etcd is started again', async () => {
      const { stdout } = await lab.host(0).exec('pgrep -x etcd');
      return stdout !== '' && stdout !== first;
    });
    await lab.host(1).sh('pkill -KILL -x supervise-daemo; pkill -KILL -x etcd; sleep 0.3');
    expect((await status(lab.host(1))).code).not.toBe(0);
    await run('replay', profile, '--yes');
    await expectHealthy(lab, profile);
    await lab.powerCut();
    await lab.boot();
    await waitFor('health', async () => (await lab.run(['health', profile])).code === 0, 60_000, 500);
    await expectNothingToDo(lab, profile, '--yes');
  });
});

describe('replay of hosts with systemd and OpenRC', () => {
  let lab: Lab;
  let profile: string;
  beforeAll(async () => {
    lab = await Lab.start({
      hosts: 3,
      etcd: ['none', 'none', 'package-default'],
      init: ['systemd', 'openrc', 'openrc'],
    });
    profile = await lab.controller.profile();
  });
  afterAll(async () => await lab?.stop());

  it('installs the package, replaces its default member and has nothing to do afterwards', async () => {
    // As Debian has it: the package starts a member of its own.
    await waitFor('the package’s own member', async () => (await lab.host(2).exec('pgrep -x etcd')).code === 0);
    const replay = await lab.run(['replay', profile, '--yes']);
    expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
    expect(replay.stdout).toContain('stop the existing etcd');
    await expectHealthy(lab, profile);
    expect(await Promise.all(lab.hosts.map((host) => host.exists('/var/lib/etcd/default/member')))).toEqual([
      false,
      false,
      true,
    ]);
    expect(await Promise.all(lab.hosts.map((host) => host.exists('/etc/etcd/conf.yml')))).toEqual([false, true, true]);
    expect(await lab.host(1).exists('/usr/sbin/policy-rc.d')).toBe(false);
    await expectNothingToDo(lab, profile, '--yes');
  });

  it('restarts each member with the service manager of its host', async () => {
    const changed = await lab.controller.profile({
      etcd: { extraArgs: { 'heartbeat-interval': 150, 'election-timeout': 1500 } },
    });
    const pids = () => Promise.all(lab.hosts.map((host) => host.sh('pgrep -x etcd')));
    const before = await pids();
    const replay = await lab.run(['replay', changed, '--yes']);
    expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
    expect((await pids()).filter((pid, index) => pid === before[index])).toEqual([]);
  });

  it(
    'deletes private keys that were replaced long ago',
    () =>
      expectOldKeysDeleted(lab, profile, {
        index: 1,
        settings: '/etc/etcd/conf.yml',
        key: '/etc/etcd/ssl/server-key.pem',
      }),
    180_000,
  );

  it('refuses a revoked client, although etcd takes no such list from a configuration file', async () => {
    await expectRevocable(lab, profile, [2379]);
  }, 180_000);
});
