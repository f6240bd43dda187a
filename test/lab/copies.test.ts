/** Snapshots that hosts copy out of the cluster, with the package of restic: over SSH to another host, and to a disk. */
import { readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findRestic } from '../setup/restic.ts';
import { fullDisk, ownDisk } from './disks.ts';
import type { Host } from './host.ts';
import { extraRepository } from './image.ts';
import { Lab } from './lab.ts';
import { askEtcd } from './while-writing.ts';

describe('copies of snapshots', () => {
  let lab: Lab;
  let members: readonly Host[];
  let nas: Host;
  const undo: (() => Promise<void>)[] = [];
  const run = async (...args: string[]) => {
    const result = await lab.run(args);
    expect(result, result.stdout + result.stderr).toMatchObject({ code: 0 });
    return result.stdout + result.stderr;
  };
  const checkHealth = async () => {
    const { stdout } = await lab.run(['health', 'homelab', '--once', '--json']);
    const { remarks, lastWorked } = JSON.parse(stdout);
    return { remarks: remarks.join('\n'), copiedAt: lastWorked?.copy };
  };
  /** Later, as the timer does it. */
  const copyNow = (host: Host) => host.sh('/etc/etcd-wizard/snapshots/copy.sh now 2>&1');

  beforeAll(async () => {
    lab = await Lab.start({ hosts: ['pi1', 'pi2', 'nas'] });
    await symlink(await extraRepository('bookworm', 'restic'), join(lab.www, 'restic'));
    members = lab.hosts.slice(0, 2);
    nas = lab.host(2);
    for (const host of members)
      await host.sh('sed s/debian/restic/ /etc/apt/sources.list >/root/list; cat /root/list >>/etc/apt/sources.list');
    const hosts = members.map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } }));
    await run('profile', 'import', await lab.controller.profile({ name: 'homelab', hosts }), '--yes');
    await run('replay', 'homelab', '--yes');
    await run('certs', 'export', 'homelab', '--client', 'root', '--out', 'root');
    await askEtcd(lab, 'put', 'kept', 'outside');
  });
  afterAll(async () => {
    for (const each of undo) await each().catch(() => undefined);
    await lab?.stop();
  });

  it('go to another host over SSH, from the first host that has saved', async () => {
    const said = await run(
      'snapshot',
      'schedule',
      'homelab',
      '--every',
      '1h',
      '--copy-to',
      'guest@nas:/home/guest/copies',
      '--yes',
    );
    expect(said).toContain('copies/password');
    expect(await nas.sh('ls /home/guest/copies/homelab/snapshots | wc -l')).toBe('1\n');
    expect(await nas.sh('cat /home/guest/.ssh/authorized_keys')).toContain(
      'restrict,command="internal-sftp" ssh-ed25519',
    );
    for (const host of members) {
      expect(
        await host.sh('stat -c "%a %U" /etc/etcd-wizard/snapshots/copies /etc/etcd-wizard/snapshots/copies/*'),
      ).toMatch(/^700 root\n(600 root\n)+$/);
      expect(await host.sh('cat /etc/etcd-wizard/snapshots/copied')).toMatch(/^copies: ok /);
    }
    expect(await lab.run(['plan', 'homelab'])).toMatchObject({ code: 0 });
    const { remarks, copiedAt } = await checkHealth();
    expect(remarks).toBe('');
    expect(Date.now() - copiedAt).toBeLessThan(10 * 60_000);
  }, 240_000);

  it('are listed and restored, also on a new computer while no host is there', async () => {
    const listed = await run('snapshot', 'list', 'homelab');
    const [, name = ''] = /^(homelab-\S+\.db) .*off-site/m.exec(listed) ?? [];
    // The host's own file is damaged, so only the copy can serve.
    for (const host of members) await host.sh(`truncate -c -s 4096 /var/backups/etcd-snapshots/homelab/${name}`);
    await askEtcd(lab, 'put', 'kept', 'changed');
    await run('snapshot', 'restore', 'homelab', name, '--over', 'homelab', '--yes');
    expect(await askEtcd(lab, 'get', 'kept', '--print-value-only')).toBe('outside\n');

    await lab.controller.exec('sh', ['-c', 'umask 077; echo correct horse >passphrase; mkdir new']);
    const passphrase = ['--passphrase-file', 'passphrase'];
    await run('profile', 'export', 'homelab', './homelab.packed', '--with-state', ...passphrase);
    const folder = join(lab.controller.home, 'new');
    const env = {
      PATH: `${await findRestic('bookworm')}:${process.env.PATH}`,
      XDG_CONFIG_HOME: join(folder, 'config'),
      XDG_STATE_HOME: join(folder, 'state'),
    };
    const runThere = (...args: string[]) => lab.controller.run(args, { env });
    const imported = await runThere('profile', 'import', './homelab.packed', '--yes', ...passphrase);
    expect(imported, imported.stderr).toMatchObject({ code: 0 });
    // Without that file a host gives the password back.
    const bare = { XDG_CONFIG_HOME: join(folder, 'bare'), XDG_STATE_HOME: join(folder, 'bare') };
    const recover = ['profile', 'recover', `pi@${members[0]?.address}`, '--accept-new-host-keys'];
    const recovered = await lab.controller.run(recover, { env: bare });
    expect(recovered, recovered.stderr).toMatchObject({ code: 0 });
    const password = (at: string) => readFile(join(at, 'etcd-wizard/homelab/copies/password'), 'utf8');
    expect(await password(bare.XDG_STATE_HOME)).toBe(await password(env.XDG_STATE_HOME));
    for (const host of members) await host.sh('systemctl stop ssh.socket ssh 2>/dev/null; pkill sshd; true');
    const found = await runThere('snapshot', 'list', 'homelab', '--from', 'guest@nas:/home/guest/copies', '--json');
    expect(JSON.parse(found.stdout).copies[0].file, found.stderr).toBe(name);
    const restored = await runThere('snapshot', 'restore', 'homelab', name, '--yes');
    expect(restored.code).not.toBe(0);
    const shown = await runThere('snapshot', 'show', name);
    expect(shown, shown.stderr).toMatchObject({ code: 0 });
    expect((await lab.controller.exec('test', ['-e', name])).code).toBe(1);
    for (const host of members) await host.sh('systemctl start ssh');
  }, 240_000);

  it('go on after a run that was killed, and after a time without the other host', async () => {
    const [first, second] = members as [Host, Host];
    await first.sh(`/etc/etcd-wizard/snapshots/copy.sh now >/dev/null 2>&1 &
      while ! pgrep -f 'restic.* [b]ackup'; do sleep 0.01; done; pkill -9 restic; wait`);
    expect(await copyNow(first)).toContain('Copied homelab-pi1-');
    await nas.sh('systemctl stop ssh.socket ssh 2>/dev/null; pkill sshd; true');
    // As if the last copy were days old.
    for (const host of members) {
      expect(await host.sh('! /etc/etcd-wizard/snapshots/copy.sh now 2>&1')).toContain('Connection refused');
      await host.sh("sed -i 's/^copied: [0-9]*/copied: 1700000000/' /etc/etcd-wizard/snapshots/copied");
    }
    expect((await checkHealth()).remarks).toContain('no recent off-site copy');
    expect((await lab.run(['plan', 'homelab'])).stdout).toContain('Connection refused');
    await nas.sh('systemctl start ssh');
    expect(await copyNow(second)).toContain('Copied homelab-pi2-');
    expect((await checkHealth()).remarks).toBe('');
  }, 240_000);

  it('go to a disk that one host has, and say when it is full or gone', async () => {
    const [first] = members as [Host, Host];
    const scratch = join(lab.controller.home, '..');
    const unmount = await ownDisk(first, '/mnt/usb', scratch);
    await run('snapshot', 'schedule', 'homelab', '--copy-to', '/mnt/usb', '--keep-copies', '2', '--yes');
    expect(await first.sh('ls /mnt/usb/homelab/snapshots | wc -l')).toBe('1\n');
    expect(await members[1]?.sh('cat /etc/etcd-wizard/snapshots/copied; ls /mnt')).toMatch(/^copies: absent [^\n]*\n$/);
    expect(await lab.run(['plan', 'homelab'])).toMatchObject({ code: 0 });
    await unmount();
    expect(await first.sh('! /etc/etcd-wizard/snapshots/copy.sh now 2>&1')).toContain('Mount it again');

    const disk = await fullDisk(first, '/mnt/usb', { bytes: 64 * 2 ** 20, free: 8192, scratch });
    undo.push(() => disk.remove());
    expect(await first.sh('! /etc/etcd-wizard/snapshots/copy.sh begin 2>&1')).toContain('no space left on device');
    await disk.makeRoom();
    await first.sh('rm -rf /mnt/usb/homelab; /etc/etcd-wizard/snapshots/copy.sh begin');
    expect(await copyNow(first)).toContain('Copied homelab-pi1-');
  }, 240_000);
});
