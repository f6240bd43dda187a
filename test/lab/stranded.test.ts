/** Changes that meet other changes, and clusters that version 1.0.0 left halfway. The way out is what the screen prints. */
import { afterEach, describe, expect, it } from 'vitest';
import type { Plan } from '../../src/plan/types.ts';
import { expectAllWell } from './all-well.ts';
import { USERS } from './image.ts';
import { runUntil } from './interruption.ts';
import { Lab, type LabOptions } from './lab.ts';
import { serveReleases } from './mirror.ts';
import { changeLease, formatMove, listPrinted, loseData, plugCable, upgradePackage } from './outside-events.ts';
import { findRelease, VERSION_1_0 } from './releases.ts';
import { askEtcd } from './while-writing.ts';

const released = await findRelease(VERSION_1_0);
const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
const REPLACE = ['member', 'replace', 'homelab', 'pi3'];

let lab: Lab;
afterEach(() => lab?.stop());

/** @returns the commands that it prints */
async function run(args: readonly string[] = [], code = 0, cli?: string): Promise<string[][]> {
  const result = await lab.run(args[0] === 'plan' ? args : [...args, '--yes'], { env, cli });
  expect(result.code, `${args.join(' ')}\n${result.stdout}${result.stderr}`).toBe(code);
  return listPrinted(result.stdout + result.stderr);
}

async function build(options: LabOptions = { etcd: '3.6' }, cli?: string, profile = {}): Promise<void> {
  lab = await Lab.start({ ...options, changesAddresses: true });
  await run(
    ['profile', 'import', await lab.controller.profile({ snapshots: undefined, ...profile }, { user: 'pat' })],
    0,
    cli,
  );
  await run(['replay', 'homelab'], 0, cli);
  await lab.run(['certs', 'export', 'homelab', '--client', 'root', '--out', 'root'], { cli });
  await askEtcd(lab, 'put', 'before', 'the change');
}

async function resume(): Promise<void> {
  const { stdout, stderr } = await lab.run(['plan', 'homelab'], { env });
  await run(listPrinted(stdout + stderr)[0]);
}

/** They are all that is left to do, and only a replay gives them to existing members. */
async function addDefaultBackups(): Promise<void> {
  const plan: Plan = JSON.parse((await lab.run(['plan', 'homelab', '--json'], { env })).stdout);
  expect(new Set(plan.actions.map(({ kind }) => kind))).toEqual(new Set(['host-snapshots']));
  await run(['replay', 'homelab']);
}

async function killAt(event: number, args: readonly string[]): Promise<void> {
  const result = await runUntil(lab.controller, [...args, '--yes', '--json'], event, 'SIGKILL', { env });
  expect(result.sent, result.stdout).toBe(true);
}

async function expectWhole(): Promise<void> {
  const health = await expectAllWell(lab, 'homelab', env);
  expect(health.unfinished).toBeUndefined();
  expect(health.members).toHaveLength(lab.hosts.length);
  expect(await askEtcd(lab, 'get', 'before')).toContain('the change');
}

describe.skipIf(released === undefined)('left by version 1.0.0', { timeout: 400_000 }, () => {
  it('a move from Wi-Fi to cable is finished', async () => {
    await build({ etcd: '3.6' }, released);
    for (const host of lab.hosts) await plugCable(lab, host);
    await run(formatMove(lab.hosts), 4, released);
    await resume();
    await addDefaultBackups();
    await expectWhole();
  });

  it('a replacement after a package upgrade on another host is finished', async () => {
    await build({ etcd: 'present' }, released);
    await upgradePackage(lab.host(1));
    await loseData(lab.host(2));
    await run(REPLACE, 4, released);
    await resume();
    await addDefaultBackups();
    await expectWhole();
  });
});

describe('a way out', { timeout: 400_000 }, () => {
  it('for members that reject each other after cables and a reboot, without SSH forwarding', async () => {
    await build();
    for (const host of lab.hosts) {
      await host.write('/etc/ssh/sshd_config.d/closed.conf', 'AllowTcpForwarding no\n');
      await plugCable(lab, host);
    }
    await lab.powerCut();
    await lab.boot();
    await resume();
    for (const host of lab.hosts) await host.sh('rm /etc/ssh/sshd_config.d/closed.conf; systemctl reload ssh');
    await expectWhole();
  });

  it('for a member that loses its data during a move to a VPN', async () => {
    await build();
    for (const host of lab.hosts) await plugCable(lab, host, '10.79.0');
    // One member has moved, and the next is listed at its new address.
    await killAt(14, formatMove(lab.hosts));
    await loseData(lab.host(2));
    const [replace] = await run(formatMove(lab.hosts), 1);
    // The other members get the revocation list with the rest of the move.
    await run(replace, 4);
    await resume();
    await expectWhole();
  });

  it('for a host that gets another address during a replacement', async () => {
    await build();
    await loseData(lab.host(2));
    await killAt(2, REPLACE);
    await changeLease(lab, lab.host(1));
    await run(formatMove([lab.host(1)]));
    await resume();
    await expectWhole();
  });

  it('for a move to cable in kubeadm’s layout, where certificates change only with a restart', async () => {
    await build({ etcd: '3.6' }, undefined, { runtime: 'systemd', certificates: { directory: '/etc/kubernetes/pki' } });
    for (const host of lab.hosts) await plugCable(lab, host);
    await resume();
    await expectWhole();
  });

  it('for two of five members that are down at once', async () => {
    await build({ etcd: '3.6', hosts: 5 });
    await lab.host(1).sh('systemctl stop etcd');
    await changeLease(lab, lab.host(3));
    await run(formatMove([lab.host(3)]));
    await expectWhole();
  });

  it('for a host whose etcd is too old to join', async () => {
    await build({ etcd: 'present' });
    Object.assign(env, await serveReleases(lab, '3.5-latest'));
    for (const host of lab.hosts.slice(0, 2)) await upgradePackage(host);
    await loseData(lab.host(2));
    const [, ...toRelease] = await run(REPLACE, 1);
    expect(await askEtcd(lab, 'member', 'list')).toContain('pi3');
    for (const command of toRelease.slice(0, 3)) await run(command);
    await expectWhole();
  });
});
