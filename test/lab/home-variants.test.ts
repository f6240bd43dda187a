/** More firewalls and more ways for addresses to change. */

import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { Finding } from '../../src/doctor/types.ts';
import {
  build,
  env,
  expectWhole,
  install,
  moveInApp,
  pasteCommands,
  reach,
  renumber,
  run,
  saveProfile,
} from './home-network.ts';
import { runUntil } from './interruption.ts';
import { Lab } from './lab.ts';
import { formatMove, listPrinted, plugCable } from './outside-events.ts';

let lab: Lab;
const follow = (output: string) => run(lab, [...(listPrinted(output)[0] ?? []), '--yes']);

describe('new addresses', { timeout: 400_000 }, () => {
  beforeAll(async () => {
    lab = await Lab.start({ etcd: '3.6', changesAddresses: true });
    await saveProfile(lab);
    await build(lab);
  });
  afterAll(() => lab?.stop());

  it('of one host are asked for by a replay, before a replacement', async () => {
    await renumber(lab, [21]);
    expect(await run(lab, ['doctor', 'homelab'], 5)).toMatch(/member\s+update/);
    expect(await run(lab, ['plan', 'homelab'], 1)).toMatch(/member update[\s\S]*member replace/);
    await moveInApp(lab, async (screen) => {
      await screen.press('o');
      await reach(screen, /Apply settings/);
      await screen.press('a');
      await reach(screen, /Has its address changed\? +c[\s\S]*Replace pi1/);
      await screen.press('c');
      await reach(screen, /❯ pi1/);
      await screen.type(lab.host(0).address);
    });
  });

  it('that two hosts swapped at a reboot are taken from the doctor, and survive an interruption', async () => {
    await lab.powerCut();
    await renumber(lab, [12, 21]);
    await lab.boot();
    const report = await run(lab, ['doctor', 'homelab'], 5);
    // From here on both keys are known at their new addresses, and only the members' names tell the hosts apart.
    const [move = []] = listPrinted(report);
    expect(move.slice(0, 2), report).toEqual(['member', 'update']);
    await run(lab, [...move, '--dry-run'], 2);
    const { findings } = JSON.parse((await lab.run(['doctor', 'homelab', '--json'], { env })).stdout);
    // pi3 may still be in its start check, which is reported as a consequence.
    const causes = (findings as Finding[]).filter(({ under }) => under === undefined);
    expect(causes).toMatchObject([{ id: 'former-address', hosts: ['pi1', 'pi2'] }]);
    expect(await runUntil(lab.controller, [...move, '--yes', '--json'], 5, 'SIGKILL', { env })).toMatchObject({
      sent: true,
    });
    await follow(await run(lab, ['plan', 'homelab'], 1));
    await expectWhole(lab);
  });

  it('that overlap with the old ones are corrected if the user mixes them up', async () => {
    await renumber(lab, [21, 32, 33]);
    const flags = ['pi1=10.77.0.21', 'pi2=10.77.0.33', 'pi3=10.77.0.32'].flatMap((each) => ['--address', each]);
    await follow(await run(lab, ['member', 'update', 'homelab', ...flags, '--yes'], 1));
    await expectWhole(lab);
  });

  it('of one cable are taken from the doctor', async () => {
    await plugCable(lab, lab.host(2));
    await follow(await run(lab, ['doctor', 'homelab'], 5));
    await expectWhole(lab);
  });
});

const NFTABLES = `flush ruleset
table inet home {
  chain incoming {
    type filter hook input priority 0;
    iif lo accept
    ct state established,related accept
    tcp dport 22 accept
    drop
  }
}`;

const IPTABLES = `iptables -A INPUT -i lo -j ACCEPT
iptables -A INPUT -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
iptables -A INPUT -p tcp --dport 22 -j ACCEPT
iptables -P INPUT DROP
netfilter-persistent save`;

describe('other clusters', { timeout: 600_000 }, () => {
  afterEach(() => lab?.stop());

  it('two of five members swap addresses while the rest keep quorum', async () => {
    lab = await Lab.start({ hosts: 5, changesAddresses: true });
    await saveProfile(lab);
    await build(lab);
    await renumber(lab, [12, 11]);
    await run(lab, [...formatMove(lab.hosts), '--yes']);
    await expectWhole(lab);
  });

  it('a client is let through a firewall, and follows the members to new addresses', async () => {
    lab = await Lab.start({ hosts: ['pi1', 'pi2', 'pi3', 'nas'], etcd: '3.6', changesAddresses: true });
    const members = lab.hosts.slice(0, 3);
    await saveProfile(lab, { hosts: members.map(({ name, address }) => ({ name, address, ssh: { user: 'pat' } })) });
    await install(lab, [lab.host(0)], 'ufw');
    await lab.host(0).sh('ufw allow 22/tcp && ufw --force enable');
    await pasteCommands(lab, await run(lab, ['plan', 'homelab'], 1));
    await build(lab);
    const connect = ['handoff', 'etcdctl', 'homelab', '--hosts', `pi2,${lab.host(3).address}`, '--yes'];
    const { stderr } = await lab.run(connect, { env });
    expect(await pasteCommands(lab, stderr), stderr).toBe(1);
    await run(lab, connect);

    await lab.host(0).sh('ufw disable');
    await renumber(lab, [21, 22, 23]);
    await run(lab, [...formatMove(members), '--yes']);
    for (const index of [1, 3]) await lab.host(index).sh('su - pat -c "etcdctl endpoint health"');

    await lab.host(3).kill();
    expect(await run(lab, ['certs', 'renew', 'homelab', '--all', '--yes', '--json'], 4)).toContain('"client-outdated"');
  });

  it('firewalls of three kinds admit members and clients, also after a reboot', async () => {
    lab = await Lab.start({ hosts: ['pi1', 'pi2', 'pi3', 'nas'], etcd: '3.6', changesAddresses: true });
    const members = lab.hosts.slice(0, 3);
    await saveProfile(lab, {
      hosts: members.map(({ name, address }) => ({ name, address, ssh: { user: 'pat' } })),
      consumers: [{ kind: 'etcdctl', hosts: [{ address: 'nas.lan', ssh: { user: 'pat' } }] }],
    });
    await Promise.all(
      ['nftables', 'iptables-persistent', 'ufw'].map((name, index) => install(lab, [lab.host(index)], name)),
    );
    await lab.host(0).write('/etc/nftables.conf', NFTABLES);
    await lab.host(0).sh('systemctl enable --now nftables');
    await lab.host(1).sh(IPTABLES);
    expect(await pasteCommands(lab, await run(lab, ['plan', 'homelab'], 1))).toBe(2);
    await build(lab);

    await lab.host(2).sh('ufw allow 22/tcp && ufw --force enable');
    // A warning while the members' open connections last, and a stop after that.
    expect((await lab.run(['plan', 'homelab'], { env })).stdout).toContain('ufw prepend allow');
    expect(await pasteCommands(lab, await run(lab, ['doctor', 'homelab', '--verbose'], 5))).toBe(1);

    // Rules live in the network namespace, which outlives a lab host's reboot.
    await lab.host(0).sh('nft flush ruleset');
    for (const host of members.slice(1)) await host.sh('iptables -F && iptables -X');
    await lab.powerCut();
    await lab.boot();
    for (const host of members) {
      await host.settled();
      const dial = (port: number) => lab.host(3).exec(`timeout 3 bash -c ': </dev/tcp/${host.address}/${port}'`);
      expect([(await dial(2379)).code, (await dial(2380)).code], host.name).toEqual([0, 124]);
    }
    await expectWhole(lab);
  });
});
