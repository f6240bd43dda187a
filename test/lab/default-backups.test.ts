/** A profile that says nothing about backups gets them: in a new cluster, on hosts that cannot take them, and after 1.7.0. */
import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, expect, it, onTestFinished } from 'vitest';
import type { ClusterHealth } from '../../src/health/types.ts';
import { expectAllWell } from './all-well.ts';
import { extraRepository } from './image.ts';
import { Lab } from './lab.ts';
import { findRelease, VERSION_1_7 } from './releases.ts';
import { MOUNT_POINT, Ssd } from './ssd.ts';

const BACKUPS = '/var/backups/etcd-snapshots/homelab';
const SAVE = '/etc/etcd-wizard/snapshots/save.sh';
const LAST = '/etc/etcd-wizard/snapshots/last';
const released = await findRelease(VERSION_1_7);
let lab: Lab;
afterEach(() => lab?.stop());

async function run(command: string, code = 0, cli?: string): Promise<string> {
  const result = await lab.run([...command.split(' '), '--yes'], { cli });
  expect(result, `${command}\n${result.stdout}${result.stderr}`).toMatchObject({ code });
  return result.stdout;
}

async function build(code = 0, cli?: string): Promise<void> {
  await run(`profile import ${await lab.controller.profile({ snapshots: undefined })}`, 0, cli);
  await run('replay homelab', code, cli);
}

const countBackups = () =>
  Promise.all(lab.hosts.map(async (host) => Number(await host.sh(`ls ${BACKUPS}/*.db 2>/dev/null | wc -l`))));

/** Also expects that `health`, `plan` and the doctor do not exit with 0. */
async function listFailures(): Promise<(string | undefined)[]> {
  const [health] = await Promise.all([
    run('health homelab --once --json', 3),
    run('plan homelab', 2),
    run('doctor homelab', 3),
  ]);
  return (JSON.parse(health) as ClusterHealth).members.map((member) => member.snapshotFailure);
}

/** Runs the command at the end of a failure, as it is printed. */
const follow = (failure = '') => lab.host(0).sh(failure.replace(/.*: (?:sudo )?/, ''));

it('sets up a cluster although one host has no room for backups', async () => {
  lab = await Lab.start({ hosts: 3 });
  await lab.host(1).sh(`mkdir -p ${BACKUPS} && mount -t tmpfs -o size=8m,mode=700 tmpfs ${BACKUPS}`);
  await build(4);
  expect(await countBackups()).toEqual([1, 0, 1]);
  expect(await listFailures()).toEqual([undefined, expect.stringContaining('MiB free'), undefined]);

  await lab.host(1).sh(`mount -o remount,size=256m ${BACKUPS} && systemctl start etcd-wizard-snapshot`);
  expect(await countBackups()).toEqual([1, 1, 1]);
  await expectAllWell(lab, 'homelab');
});

it('keeps its backups through a tight disk, a lost folder and an emptied result', async () => {
  lab = await Lab.start({ hosts: 1 });
  const host = lab.host(0);
  const ssd = await Ssd.attach(host, join(lab.controller.home, '..'));
  onTestFinished(() => ssd.remove().catch(() => undefined));
  await ssd.mount();
  // The data and the backups share the disk.
  await host.sh(`mkdir -m 700 -p ${MOUNT_POINT}/backups ${BACKUPS} && mount --bind ${MOUNT_POINT}/backups ${BACKUPS}`);
  const etcd = { dataDir: `${MOUNT_POINT}/etcd` };
  await run(`profile import ${await lab.controller.profile({ etcd, snapshots: undefined })}`);
  await run('replay homelab');
  await host.sh(`for run in 1 2 3 4 5 6; do sleep 1; ${SAVE} now; done`);
  const leaveFree = (kB: number) =>
    host.sh(`cd ${MOUNT_POINT} && rm -f filling && sync -f . &&
      fallocate -l $(($(df -k --output=avail . | tail -n 1) - ${kB}))K filling`);

  await leaveFree(400 * 1024);
  await host.sh(`! ${SAVE} now`);
  expect(await countBackups()).toEqual([7]);
  expect(await listFailures()).toEqual([expect.stringContaining('MiB free')]);
  await run('replay homelab', 4);
  expect(await countBackups()).toEqual([7]);

  await leaveFree(512 * 1024);
  const before = (await host.sh(`ls ${BACKUPS}`)).trim().split('\n');
  await run('replay homelab');
  const after = await host.sh(`ls ${BACKUPS}`);
  const deleted = before.filter((name) => !after.includes(name));
  expect(deleted.length).toBeGreaterThan(1);
  // The oldest one was due anyway.
  expect(await host.read(LAST)).toContain(deleted.slice(1).join(', '));
  expect(await run('health homelab --once')).toContain('short of disk space');

  await host.sh(`umount ${BACKUPS} && rmdir ${BACKUPS} && ! ${SAVE} now`);
  await follow((await listFailures())[0]);
  await run('replay homelab');

  await host.sh(`: >${LAST}`);
  expect(JSON.parse(await run('health homelab --once --json')).unmet).toBeUndefined();
  await host.sh('sleep 1; systemctl start etcd-wizard-snapshot');
  expect(await countBackups()).toEqual([2]);
  await expectAllWell(lab, 'homelab');
}, 300_000);

it('sets up a cluster under OpenRC without cron', async () => {
  lab = await Lab.start({ hosts: 1, init: 'openrc' });
  await build(4);
  const [failure] = await listFailures();
  await run('snapshot schedule homelab', 4);

  await symlink(await extraRepository('bookworm', 'cron'), join(lab.www, 'cron'));
  await lab.host(0).sh(`sed -i s/debian/cron/ /etc/apt/sources.list && apt-get update
    echo 'APT::Get::Assume-Yes "true";' >/etc/apt/apt.conf.d/yes`);
  await follow(failure);
  await run('replay homelab');
  expect(await countBackups()).toEqual([1]);
  await run('snapshot schedule homelab --off');
  await expectAllWell(lab, 'homelab');
});

it.skipIf(released === undefined)('gives a cluster of 1.7.0 backups, and keeps one after a new start', async () => {
  lab = await Lab.start({ hosts: 1 });
  await build(0, released);
  await run('health homelab --once', 3);
  await run('certs renew homelab --all');
  expect(await countBackups()).toEqual([0]);
  expect(await run('plan homelab --json', 2)).toContain('"host-snapshots:pi1"');
  await run('replay homelab');
  await expectAllWell(lab, 'homelab');
  const earlier = (await lab.host(0).sh(`ls ${BACKUPS}/*.db`)).trim();

  await run('uninstall homelab --confirm homelab');
  await run('replay homelab');
  await run('snapshot schedule homelab --keep 1');
  await lab.host(0).sh(`for run in 1 2; do sleep 1; ${SAVE} now; done`);
  expect(await lab.host(0).exists(earlier)).toBe(true);
  expect(await countBackups()).toEqual([3]);
});
