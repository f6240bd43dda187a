/** A profile that says nothing about backups gets them: in a new cluster, on hosts that cannot take them, and after 1.7.0. */
import { afterEach, expect, it } from 'vitest';
import { expectAllWell } from './all-well.ts';
import { Lab } from './lab.ts';
import { findRelease, VERSION_1_7 } from './releases.ts';

const BACKUPS = '/var/backups/etcd-snapshots/homelab';
const SAVE = '/etc/etcd-wizard/snapshots/save.sh';
const released = await findRelease(VERSION_1_7);
let lab: Lab;
afterEach(() => lab?.stop());

async function run(command: string, code = 0, cli?: string): Promise<string> {
  const result = await lab.run([...command.split(' '), '--yes'], { cli });
  expect(result, `${command}\n${result.stdout}${result.stderr}`).toMatchObject({ code });
  return result.stdout;
}

async function build(cli?: string): Promise<void> {
  await run(`profile import ${await lab.controller.profile({ snapshots: undefined })}`, 0, cli);
  await run('replay homelab', 0, cli);
}

const countBackups = () =>
  Promise.all(lab.hosts.map(async (host) => Number(await host.sh(`ls ${BACKUPS}/*.db 2>/dev/null | wc -l`))));

async function listFailures(): Promise<(string | undefined)[]> {
  const { members } = await expectAllWell(lab, 'homelab');
  return members.map((member) => Reflect.get(member, 'snapshotFailure'));
}

it('sets up a cluster although one host has no room for backups', async () => {
  lab = await Lab.start({ hosts: 3 });
  await lab.host(1).sh(`mkdir -p ${BACKUPS} && mount -t tmpfs -o size=8m,mode=700 tmpfs ${BACKUPS}`);
  await build();
  expect(await countBackups()).toEqual([1, 0, 1]);
  expect(await listFailures()).toEqual([undefined, expect.stringContaining('MiB free'), undefined]);

  await lab.host(1).sh(`mount -o remount,size=256m ${BACKUPS} && systemctl start etcd-wizard-snapshot`);
  expect(await countBackups()).toEqual([1, 1, 1]);
  expect(await listFailures()).toEqual([undefined, undefined, undefined]);
});

it('sets up a cluster under OpenRC without cron', async () => {
  lab = await Lab.start({ hosts: 1, init: 'openrc' });
  await build();
  expect(await listFailures()).toEqual([expect.stringContaining('No cron')]);
  await run('snapshot schedule homelab', 4);
  await run('snapshot schedule homelab --off');
  expect(await listFailures()).toEqual([undefined]);
});

it.skipIf(released === undefined)('gives a cluster of 1.7.0 backups, and keeps one after a new start', async () => {
  lab = await Lab.start({ hosts: 1 });
  await build(released);
  await run('health homelab --once');
  await run('certs renew homelab --all');
  expect(await countBackups()).toEqual([0]);
  expect(await run('plan homelab --json', 2)).toContain('"host-snapshots:pi1"');
  await run('replay homelab');
  expect(await listFailures()).toEqual([undefined]);
  const earlier = (await lab.host(0).sh(`ls ${BACKUPS}/*.db`)).trim();

  await run('uninstall homelab --confirm homelab');
  await run('replay homelab');
  await run('snapshot schedule homelab --keep 1');
  await lab.host(0).sh(`for run in 1 2; do sleep 1; ${SAVE} now; done`);
  expect(await lab.host(0).exists(earlier)).toBe(true);
  expect(await countBackups()).toEqual([3]);
});
