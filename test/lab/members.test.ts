/** Members that join, leave and are replaced on real hosts, while somebody writes all the time. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Result } from '../setup/process.ts';
import { changeHostKey } from './faults.ts';
import { actionsOf, expectNamed, runUntil } from './interruption.ts';
import { Lab } from './lab.ts';
import { dropAddresses } from './network.ts';
import { expectComesBack } from './reboot.ts';
import { Screen } from './screen.ts';
import { askEtcd, whileWriting as whileWritingIn } from './while-writing.ts';

describe('members of a running cluster', () => {
  let lab: Lab;

  const whileWriting = (work: () => Promise<Result>) => whileWritingIn(lab, work);
  const member = (...args: string[]) => lab.run(['member', ...args, '--yes']);
  async function expectWell(names: string[]): Promise<void> {
    const health = JSON.parse((await lab.run(['health', 'homelab', '--once', '--json'])).stdout);
    expect(health).toMatchObject({ state: 'healthy', members: names.map((name) => ({ name, up: true })) });
    const again = await lab.run(['plan', 'homelab']);
    expect(again, again.stdout).toMatchObject({ code: 0 });
  }

  beforeAll(async () => {
    lab = await Lab.start({ hosts: 4 });
    const [first] = lab.hosts;
    const path = await lab.controller.profile({
      hosts: [{ name: 'pi1', address: first?.address ?? '', ssh: { user: 'pi' } }],
    });
    expect(await lab.run(['profile', 'import', path, '--yes'])).toMatchObject({ code: 0 });
    expect(await lab.run(['replay', 'homelab', '--yes'])).toMatchObject({ code: 0 });
    const exported = await lab.run(['certs', 'export', 'homelab', '--client', 'root', '--out', 'root']);
    expect(exported).toMatchObject({ code: 0 });
  });
  afterAll(async () => await lab?.stop());

  it('grow from one to three, without a lost write', async () => {
    await lab.host(0).sh("mkdir -p /etc/patroni; echo 'hosts: 10.77.0.11:2379' >/etc/patroni/config.yml");
    const added = await whileWriting(() => member('add', 'homelab', 'pi2=10.77.0.12', 'pi3=pi@10.77.0.13'));
    expect(added, added.stdout + added.stderr).toMatchObject({ code: 0 });
    expect(added.stdout).toContain('pi1: /etc/patroni/config.yml');
    await expectWell(['pi1', 'pi2', 'pi3']);
    expect(await askEtcd(lab, 'member', 'list')).not.toContain('true');
  }, 300_000);

  it('replaces one whose data is gone, under its old name', async () => {
    await lab.host(2).sh('systemctl stop etcd; rm -rf /var/lib/etcd/homelab/member');
    const plan = await lab.run(['plan', 'homelab']);
    expect(plan.stderr).toContain('etcd-wizard member replace homelab pi3');
    const replaced = await whileWriting(() => member('replace', 'homelab', 'pi3'));
    expect(replaced, replaced.stdout + replaced.stderr).toMatchObject({ code: 0 });
    await expectWell(['pi1', 'pi2', 'pi3']);
  }, 300_000);

  it('guides from a reflashed host with a new key to its replacement, in the app', async () => {
    await lab.host(2).reflash();
    await changeHostKey(lab.host(2));
    const screen = await Screen.open(lab.controller, []);
    try {
      await screen.shows(/homelab .*degraded/);
      await screen.press('d');
      await screen.shows(/The host key for pi3 has changed/);
      await screen.type('trust');
      await screen.shows(/pi3 looks reinstalled[\s\S]*Replace pi3/, 60_000);
      await screen.press('m');
      await screen.shows(/y apply/);
      await screen.press('y');
      await screen.shows(/pi3 rejoined homelab/, 120_000);
    } finally {
      await screen.close();
    }
    await expectWell(['pi1', 'pi2', 'pi3']);
  }, 300_000);

  // etcd 3.4 applies the removal at once, but answers only after its streams to the silent peer have timed out.
  it('replaces a host that has just lost its link by another one', async () => {
    await dropAddresses(lab.host(1).ns, lab.host(1));
    const replaced = await whileWriting(() =>
      member('replace', 'homelab', 'pi2', '--name', 'pi4', '--address', '10.77.0.14'),
    );
    await lab.host(1).kill();
    expect(replaced, replaced.stdout + replaced.stderr).toMatchObject({ code: 0 });
    await expectWell(['pi1', 'pi4', 'pi3']);
    const profile = await lab.run(['profile', 'show', 'homelab']);
    expect(profile.stdout).not.toContain('pi2');
  }, 300_000);

  it('refuses to lose the majority', async () => {
    await lab.host(2).sh('systemctl stop etcd');
    const refused = await member('remove', 'homelab', 'pi4');
    expect(refused.code).not.toBe(0);
    expect(refused.stderr).toMatch(/would lose quorum[\s\S]*pi3 does not serve/);
    await lab.host(2).sh('systemctl start etcd');
  });

  it('removes one, and takes it down on its host', async () => {
    const removed = await whileWriting(() => member('remove', 'homelab', 'pi4'));
    expect(removed, removed.stdout + removed.stderr).toMatchObject({ code: 0 });
    await expectWell(['pi1', 'pi3']);
    expect(await lab.host(3).sh('systemctl is-active etcd || true')).toContain('inactive');
    expect(await lab.host(3).exists('/etc/etcd/etcd.conf')).toBe(false);
  }, 300_000);

  it('takes a host back that was removed while it was off', async () => {
    const host = lab.host(1);
    await host.boot();
    await host.settled();
    const added = await whileWriting(() => member('add', 'homelab', 'pi2', '--address', host.address));
    expect(added, added.stdout + added.stderr).toMatchObject({ code: 0 });
    await expectWell(['pi1', 'pi3', 'pi2']);
    expect(await host.sh('systemctl is-enabled etcd')).toBe('enabled\n');
  }, 300_000);

  it('come back after restarts of their hosts, also one that has left and joined again', async () => {
    const host = lab.host(1);
    expect(await member('remove', 'homelab', 'pi2')).toMatchObject({ code: 0 });
    expect(await member('add', 'homelab', 'pi2', '--address', host.address)).toMatchObject({ code: 0 });
    await expectComesBack(lab, 'homelab', lab.hosts.slice(0, 3));
    // systemd itself goes on reporting it as enabled.
    await host.sh('systemctl --no-reload disable etcd');
    const plan = await lab.run(['plan', 'homelab']);
    expect(plan.stdout).toContain('pi2 does not start etcd at boot');
    expect(await lab.run(['replay', 'homelab', '--yes'])).toMatchObject({ code: 0 });
    expect(await host.sh('systemctl is-enabled etcd')).toBe('enabled\n');
    expect(await member('remove', 'homelab', 'pi2')).toMatchObject({ code: 0 });
  }, 300_000);

  it('can be continued after an interruption at any step', async () => {
    const args = ['member', 'add', 'homelab', 'pi4', '--address', '10.77.0.14', '--yes', '--json'];
    const whole = await lab.run(args);
    expect(whole, whole.stdout).toMatchObject({ code: 0 });
    const steps = actionsOf(whole).length;
    // The steps of its host, its announcement, its start, its promotion; LAB_EVERY_STEP=1 tries each.
    const all = Array.from({ length: steps }, (_, index) => index + 1);
    for (const n of process.env.LAB_EVERY_STEP === '1' ? all : all.slice(-5).filter((each) => each % 2 === 1)) {
      expect(await member('remove', 'homelab', 'pi4')).toMatchObject({ code: 0 });
      const ended = await runUntil(lab.controller, args, n, n % 2 === 0 ? 'SIGINT' : 'SIGKILL');
      await expectNamed(lab, 'homelab', 'member add homelab pi4 --address 10.77.0.14');
      const next = await lab.run(args);
      expect(next, `after event ${n}:\n${ended.stdout}\n${next.stdout}`).toMatchObject({ code: 0 });
      await expectWell(['pi1', 'pi3', 'pi4']);
    }
  }, 900_000);

  it('takes down the former host of a member whose replacement was killed, although the profile has forgotten it', async () => {
    const command = 'member replace homelab pi4 --address 10.77.0.12';
    const args = [...command.split(' '), '--yes', '--json'];
    expect(await runUntil(lab.controller, args, 1, 'SIGKILL')).toMatchObject({ sent: true });
    expect((await lab.run(['profile', 'show', 'homelab'])).stdout).not.toContain('10.77.0.14');
    expect(await lab.host(3).exists('/etc/etcd/etcd.conf')).toBe(true);
    await expectNamed(lab, 'homelab', command);
    const next = await lab.run(args);
    expect(next, next.stdout).toMatchObject({ code: 0 });
    await expectWell(['pi1', 'pi3', 'pi4']);
    expect(await lab.host(3).exists('/etc/etcd/etcd.conf')).toBe(false);
    expect(await lab.host(3).sh('systemctl is-active etcd || true')).toBe('inactive\n');
  }, 300_000);
});
