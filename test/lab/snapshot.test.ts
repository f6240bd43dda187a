/** Snapshots on real hosts, while somebody writes: saved, restored over a running cluster and into a new one. */
import { cp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { MemberHealth } from '../../src/health/types.ts';
import { etcdBinaries } from '../setup/etcd.ts';
import type { Host } from './host.ts';
import { actionsOf, errorOf, runUntil } from './interruption.ts';
import { Lab } from './lab.ts';
import { expectComesBack } from './reboot.ts';
import { askEtcd, whileWriting } from './while-writing.ts';

describe('snapshot', () => {
  let lab: Lab;
  let file: string;
  /** One that a host has saved by itself. */
  let fromHost: string;

  const keys = async () => (await askEtcd(lab, 'get', 'kept/', '--prefix', '--keys-only')).split('\n').filter(Boolean);
  const put = async (from: number, to: number) => {
    for (let n = from; n <= to; n += 1) await askEtcd(lab, 'put', `kept/${n}`, 'x'.repeat(1000));
  };

  beforeAll(async () => {
    // Debian 12 has etcd 3.4, where etcdctl restores; Debian 13 has 3.5 with etcdutl.
    lab = await Lab.start({ hosts: 3, release: ['bookworm', 'bookworm', 'trixie'] });
    const hosts = lab.hosts.map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } }));
    for (const [name, members] of [
      ['homelab', hosts.slice(0, 2)],
      ['another', hosts.slice(2)],
    ] as const) {
      // The log of the first one lies apart.
      const etcd = name === 'homelab' ? { walDir: '/var/lib/log/wal' } : {};
      const path = await lab.controller.profile({ name, hosts: members, etcd }, { file: `${name}.yaml` });
      expect(await lab.run(['profile', 'import', path, '--yes'])).toMatchObject({ code: 0 });
    }
    expect(await lab.run(['replay', 'homelab', '--yes'])).toMatchObject({ code: 0 });
    const exported = await lab.run(['certs', 'export', 'homelab', '--client', 'root', '--out', 'root']);
    expect(exported).toMatchObject({ code: 0 });
  });
  afterAll(async () => await lab?.stop());

  it('is saved and tried out on a host, without a lost write', async () => {
    await put(1, 20);
    await lab.controller.exec('sh', ['-c', 'umask 077; echo correct horse >passphrase']);
    const state = ['--with-state', '--passphrase-file', 'passphrase'];
    const saved = await whileWriting(lab, () =>
      lab.run(['snapshot', 'save', 'homelab', '--to', 'backups', ...state, '--json']),
    );
    expect(saved, saved.stdout + saved.stderr).toMatchObject({ code: 0 });
    const events = saved.stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const event = events.find(({ type }) => type === 'snapshot');
    expect(event).toMatchObject({ cluster: 'homelab', verified: true });
    file = event.file;
    expect(file.startsWith(join(lab.controller.home, 'backups/homelab-'))).toBe(true);
    expect(events.at(-1)).toEqual({ path: file });
    for (const host of lab.hosts.slice(0, 2)) {
      expect(await host.sh('ls -A /var/tmp')).not.toContain('etcd-wizard');
      expect(await host.sh('pgrep -xc etcd')).toBe('1\n');
    }
  }, 120_000);

  it('is saved by each host in time, and a host that fails to is reported', async () => {
    const [first, second] = lab.hosts as [Host, Host];
    const folder = '/var/backups/etcd-snapshots/homelab';
    const checkHealth = async () => {
      const { code, stdout } = await lab.run(['health', 'homelab', '--once', '--json']);
      return { code, failures: JSON.parse(stdout).members.map((each: MemberHealth) => each.snapshotFailure) };
    };
    const scheduled = await lab.run(['snapshot', 'schedule', 'homelab', '--every', '1h', '--keep', '2', '--yes']);
    expect(scheduled, scheduled.stdout + scheduled.stderr).toMatchObject({ code: 0 });
    expect(await lab.run(['plan', 'homelab'])).toMatchObject({ code: 0 });
    for (const host of [first, second]) {
      expect(await host.sh(`ls ${folder}`)).toMatch(/^homelab-pi\d-\S+\.db\n$/);
      expect(await host.sh('systemctl is-active etcd-wizard-snapshot.timer')).toBe('active\n');
    }
    expect(await checkHealth()).toEqual({ code: 0, failures: [undefined, undefined] });

    const before = await first.sh(`ls ${folder}`);
    // As if it were hours ago. The service is what the timer starts.
    for (let count = 0; count < 2; count += 1)
      await first.sh(`sleep 1; sed -i 's/^saved [0-9]*/saved 1/' /etc/etcd-wizard/snapshots/last
        systemctl start etcd-wizard-snapshot`);
    const kept = await first.sh(`ls ${folder}`);
    expect(kept.trim().split('\n')).toHaveLength(2);
    expect(kept).not.toContain(before.trim());

    await second.sh(`mv ${folder} /root/unmounted; ! /etc/etcd-wizard/snapshots/save.sh now`);
    expect(await checkHealth()).toEqual({ code: 3, failures: [undefined, expect.stringContaining('is not there')] });
    await second.sh(`mv /root/unmounted ${folder}; /etc/etcd-wizard/snapshots/save.sh now`);

    const listed = await lab.run(['snapshot', 'list', 'homelab']);
    expect(listed, listed.stdout + listed.stderr).toMatchObject({ code: 0 });
    const [name = ''] = /^homelab-pi\S+/m.exec(listed.stdout) ?? [];
    expect(await lab.run(['snapshot', 'show', name])).toMatchObject({ code: 0 });
    fromHost = join(lab.controller.home, name);
    const holder = name.includes('-pi1-') ? first : second;
    await writeFile(fromHost, await holder.sh(`base64 ${folder}/${name}`), { encoding: 'base64', flag: 'wx' });
  }, 120_000);

  it('is restored over a running cluster only if that is named, and after an interruption', async () => {
    await put(21, 25);
    const restore = ['snapshot', 'restore', 'homelab', file, '--passphrase-file', 'passphrase', '--yes', '--json'];
    const refused = await lab.run(restore);
    expect(refused.code).toBe(1);
    expect(errorOf(refused).next.join('\n')).toContain('--over homelab');
    expect(await keys()).toHaveLength(25);

    const args = [...restore, '--over', 'homelab'];
    // Both members are stopped, and their data is moved aside.
    const ended = await runUntil(lab.controller, args, 12, 'SIGKILL');
    expect(ended.sent).toBe(true);
    const replayed = await lab.run(['replay', 'homelab', '--yes', '--json']);
    expect(errorOf(replayed).next.join('\n')).toContain('etcd-wizard snapshot restore homelab');
    const restored = await lab.run(restore);
    expect(restored, restored.stdout + restored.stderr).toMatchObject({ code: 0 });
    expect(actionsOf(restored).length).toBeGreaterThan(0);
    expect(await keys()).toHaveLength(20);
    expect(await lab.host(0).sh('ls /var/lib/etcd')).toMatch(/homelab\.before-/);
    // A leader that knows its follower to be gone fails the transfer at once, with another error.
    for (const host of lab.hosts.slice(0, 2))
      expect(await host.journal('etcd')).not.toContain('leader transfer took too long');
    expect(await lab.host(0).sh('ls /var/lib/log')).toMatch(/^wal\nwal\.before-/);
    expect(await lab.run(['plan', 'homelab'])).toMatchObject({ code: 0 });
  }, 300_000);

  it('brings a cluster back of which most hosts were set up anew', async () => {
    await put(21, 22);
    await lab
      .host(1)
      .sh(
        'systemctl disable --now etcd; rm -rf /var/lib/etcd/* /var/lib/log /etc/etcd /etc/systemd/system/etcd.service',
      );
    await lab.host(1).sh('systemctl daemon-reload');
    const { findings } = JSON.parse((await lab.run(['doctor', 'homelab', '--json'])).stdout);
    expect(findings[0]).toMatchObject({ id: 'host-reinstalled', certainty: 'proved', hosts: ['pi2'] });
    expect(findings[0].fix.commands).toContain('etcd-wizard rescue homelab');
    expect((await lab.run(['plan', 'homelab'])).stderr).toContain('etcd-wizard rescue homelab');
    const rescued = await lab.run(['rescue', 'homelab', '--yes']);
    expect(rescued, rescued.stdout + rescued.stderr).toMatchObject({ code: 0 });
    await expectComesBack(lab, 'homelab', lab.hosts.slice(0, 2));
    expect(await keys()).toHaveLength(22);
  }, 240_000);

  it('is restored into a new cluster with a later etcd', async () => {
    const restored = await lab.run(['snapshot', 'restore', 'another', fromHost, '--yes']);
    expect(restored, restored.stdout + restored.stderr).toMatchObject({ code: 0 });
    await lab.run(['certs', 'export', 'another', '--client', 'root', '--out', 'another']);
    const { etcdctl } = await etcdBinaries('3.5');
    const tls = ['--cacert', 'another/ca.pem', '--cert', 'another/root.pem', '--key', 'another/root-key.pem'];
    const endpoint = ['--endpoints', `https://${lab.host(2).address}:2379`];
    const found = await lab.controller.exec(etcdctl, [...endpoint, ...tls, 'get', 'kept/', '--prefix', '--keys-only']);
    expect(found.stdout.split('\n').filter(Boolean)).toHaveLength(20);
  }, 120_000);

  it('is refused by the next cluster on the same host, unless that is asked for', async () => {
    const saved = await lab.run(['snapshot', 'save', 'another', '--to', 'another', '--json']);
    const [, old = ''] = /"file":"([^"]+)"/.exec(saved.stdout) ?? [];
    const ended = await lab.run(['uninstall', 'another', '--confirm', 'another', '--yes']);
    expect(ended, ended.stdout + ended.stderr).toMatchObject({ code: 0 });
    const built = await lab.run(['replay', 'another', '--yes']);
    expect(built, built.stdout + built.stderr).toMatchObject({ code: 0 });
    const args = ['snapshot', 'restore', 'another', old, '--over', 'another', '--yes'];
    const refused = await lab.run([...args, '--json']);
    expect(refused.code).toBe(65);
    expect(errorOf(refused).next.join('\n')).toContain(`${old} --over another --other-cluster`);
    // From then on that data is this cluster's own.
    for (const more of [['--other-cluster'], []]) {
      const restored = await lab.run([...args, ...more]);
      expect(restored, restored.stdout + restored.stderr).toMatchObject({ code: 0 });
    }
  }, 240_000);

  it('is restored from a second computer without failing the health on the first', async () => {
    const { home } = lab.controller;
    const saved = await lab.run(['snapshot', 'save', 'homelab', '--to', 'backups', '--json']);
    const [, path = ''] = /"file":"([^"]+)"/.exec(saved.stdout) ?? [];
    const env = { XDG_CONFIG_HOME: join(home, 'second/config'), XDG_STATE_HOME: join(home, 'second/state') };
    await cp(join(home, '.config'), env.XDG_CONFIG_HOME, { recursive: true });
    await cp(join(home, '.local/state'), env.XDG_STATE_HOME, { recursive: true });
    const readRevision = async () => {
      const { code, stdout } = await lab.run(['health', 'homelab', '--once', '--json']);
      expect(code, stdout).toBe(0);
      return JSON.parse(stdout).members[0].sample.revision;
    };
    await put(1, 30);
    const before = await readRevision();
    const restored = await lab.run(['snapshot', 'restore', 'homelab', path, '--over', 'homelab', '--yes'], { env });
    expect(restored, restored.stdout + restored.stderr).toMatchObject({ code: 0 });
    expect(await readRevision()).toBeLessThan(before);
  }, 240_000);

  it('tells a watcher of each restore, also of the same file', async () => {
    expect(await lab.run(['replay', 'another', '--yes'])).toMatchObject({ code: 0 });
    const saved = await lab.run(['snapshot', 'save', 'another', '--to', 'another', '--json']);
    const [, path = ''] = /"file":"([^"]+)"/.exec(saved.stdout) ?? [];
    await lab.run(['certs', 'export', 'another', '--client', 'root', '--out', 'watcher']);
    const { etcdctl } = await etcdBinaries('3.5');
    const tls = ['--cacert', 'watcher/ca.pem', '--cert', 'watcher/root.pem', '--key', 'watcher/root-key.pem'];
    const ask = (...args: string[]) =>
      lab.controller.exec(etcdctl, ['--endpoints', `https://${lab.host(2).address}:2379`, ...tls, ...args], {
        timeoutMs: 100_000,
      });
    for (const value of ['first', 'second']) {
      const watch = ask('watch', 'watched');
      for (let count = 0; count < 10; count += 1) await ask('put', 'watched', value);
      const restored = await lab.run(['snapshot', 'restore', 'another', path, '--over', 'another', '--yes']);
      expect(restored, restored.stdout + restored.stderr).toMatchObject({ code: 0 });
      expect(restored.stdout).not.toMatch(/\d{4} revisions/);
      const { stdout, stderr } = await watch;
      expect(stdout).toContain(value);
      expect(stderr).toContain('required revision has been compacted');
    }
    expect(await lab.run(['defrag', 'another', '--yes'])).toMatchObject({ code: 0 });
    expect(await lab.run(['snapshot', 'save', 'another', '--to', 'another'])).toMatchObject({ code: 0 });
  }, 300_000);
});
