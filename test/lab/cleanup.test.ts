/** Debian's package is removed from hosts whose members have moved on to the official release. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { GUARD_FILE } from '../../src/plan/package-guard.ts';
import { release } from '../setup/release.ts';
import { expectAllWell } from './all-well.ts';
import { giveAwayIds, listFilesOfFormerIds, purgePackage } from './cleanup.ts';
import { startFakeCron } from './fake-cron.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { serveReleases } from './mirror.ts';
import { findRelease, VERSION_1_1 } from './releases.ts';
import { askEtcd } from './while-writing.ts';

const DATA = '/var/lib/etcd-data/homelab';

describe('a cluster that a released version upgraded from the package', () => {
  let lab: Lab;
  let env: Record<string, string>;

  async function run(command: string, code = 0, cli?: string): Promise<string> {
    const result = await lab.run([...command.split(' '), '--yes'], { env, cli });
    expect(result, result.stdout + result.stderr).toMatchObject({ code });
    return result.stdout;
  }
  const onAll = <T>(work: (host: Host) => Promise<T>) => Promise.all(lab.hosts.map(work));

  beforeAll(async () => {
    lab = await Lab.start({ init: ['systemd', 'systemd', 'openrc'] });
    await startFakeCron(lab.host(2));
    env = await serveReleases(lab, '3.5');
    await lab.controller.profile({ etcd: { install: 'package', dataDir: DATA }, snapshots: undefined });
    await run('profile import homelab.yaml');
    await run('replay homelab');
    await run('certs export homelab --client root --out root');
    await askEtcd(lab, 'put', 'first', 'kept');
    await run(`upgrade homelab --to ${(await release('3.5')).version}`, 0, await findRelease(VERSION_1_1));
  });
  afterAll(() => lab?.stop());

  it('has its package protected by the next replay, without a restart', async () => {
    const before = await onAll((host) => host.sh('pgrep -x etcd'));
    await run('replay homelab');
    expect(await onAll(purgePackage)).toEqual([false, false, false]);
    expect(await onAll((host) => host.sh('pgrep -x etcd'))).toEqual(before);
    await expectAllWell(lab, 'homelab');
  });

  it('comes back after a forced purge gave the IDs of the user etcd to another service', async () => {
    await onAll(async (host) => {
      await host.sh(`cp -a ${DATA} ${DATA}.before-20260101T000000Z`);
      await host.sh(`mkdir /root/mine && touch /root/mine/file && ln -s /root/mine ${DATA}/link`);
      await host.sh('DEBIAN_FRONTEND=noninteractive apt-get -y --allow-remove-essential purge etcd-server');
      await giveAwayIds(host, DATA);
    });
    await run('replay homelab');
    expect(await askEtcd(lab, 'get', 'first', '--print-value-only')).toBe('kept\n');
    expect(await onAll(listFilesOfFormerIds)).toEqual(['', '', '']);
    expect(await onAll((host) => host.sh('find /root/mine ! -user root'))).toEqual(['', '', '']);
    expect(await onAll((host) => host.exists(GUARD_FILE))).toEqual([false, false, false]);
    await run('plan homelab');
  });

  it('lifts the protection when a member leaves and with the uninstall, and keeps a hold', async () => {
    const [first, second] = [lab.host(0), lab.host(1)];
    for (const host of [first, second]) await host.sh('apt-get -y --no-install-recommends install etcd-server');
    await first.sh('apt-mark hold etcd-server');
    await run('replay homelab');
    expect(await purgePackage(second)).toBe(false);
    await run('member remove homelab pi2');
    expect(await purgePackage(second)).toBe(true);
    await run('uninstall homelab --confirm homelab');
    expect(await first.sh('apt-mark showhold')).toBe('etcd-server\n');
    expect(await purgePackage(first)).toBe(true);
  });
});

describe('a new cluster with its data in /var/lib/etcd, after a forced purge', () => {
  let lab: Lab;

  async function run(command: string, code = 0): Promise<string> {
    const result = await lab.run([...command.split(' '), '--yes'], { env: await serveReleases(lab, '3.5') });
    expect(result, result.stdout + result.stderr).toMatchObject({ code });
    return result.stdout + result.stderr;
  }
  async function purge(host: Host): Promise<void> {
    await host.sh('apt-get -y --allow-remove-essential purge etcd-server');
    await giveAwayIds(host, '/etc/etcd/ssl/.current/ca.pem');
  }

  beforeAll(async () => {
    lab = await Lab.start();
    const hosts = lab.hosts.map(({ address }) => `pi@${address}`).join(',');
    const { version } = await release('3.5');
    await run(`new --name homelab --hosts ${hosts} --install archive --archives ${version} --save-only`);
    await lab.controller.exec('sed', ['-i', '/dataDir:/d', '.config/etcd-wizard/profiles/homelab.yaml']);
    await run('replay homelab');
    await run('certs export homelab --client root --out root');
    await askEtcd(lab, 'put', 'first', 'kept');
    await run('snapshot save homelab --to saved');
  });
  afterAll(() => lab?.stop());

  it('replaces one member with the command that a replay prints', async () => {
    await purge(lab.host(2));
    const [command = ''] = /(?<=etcd-wizard )member replace .*/.exec(await run('replay homelab', 1)) ?? [];
    await run(command);
    await run('plan homelab');
  });

  it('restores all members from a snapshot', async () => {
    for (const host of [lab.host(0), lab.host(1)]) await purge(host);
    await lab.host(2).sh('systemctl stop etcd && rm -r /var/lib/etcd');
    expect(await run('replay homelab', 1)).toContain('etcd-wizard snapshot restore homelab FILE');
    const [file] = await readdir(join(lab.controller.home, 'saved'));
    await run(`snapshot restore homelab saved/${file}`);
    expect(await askEtcd(lab, 'get', 'first', '--print-value-only')).toBe('kept\n');
    await run('plan homelab');
  });
});
