/** A first cluster on hosts like today's Raspberry Pi OS, by names that only /etc/hosts has. */
import { appendFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { waitFor } from '../setup/process.ts';
import { expectPrompt, REPORT_END } from './after-command.ts';
import { holdLock } from './faults.ts';
import type { Host } from './host.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { Screen } from './screen.ts';

const TEMPLATE = '/etc/cloud/templates/hosts.debian.tmpl';
const NAMES = ['etcd1', 'etcd2', 'etcd3'];

let lab: Lab;
let screen: Screen;
let template: string;
beforeAll(async () => {
  lab = await Lab.start({ etcd: 'raspberry-pi', packageLists: false });
  template = await lab.host(0).read(TEMPLATE);
  const lines = lab.hosts.map(({ address }, index) => `${address} ${NAMES[index]}.test\n`).join('');
  await appendFile(`/etc/netns/${lab.ns}/hosts`, lines);
  for (const host of lab.hosts) await host.sh('cat >>/etc/hosts', { input: lines });
});
afterAll(async () => {
  await screen?.close();
  await lab?.stop();
});

const run = (...args: string[]) => lab.run(args, { env: { ETCD_WIZARD_SUDO_PASSWORD: USERS.pi.password } });

async function reboot(host: Host): Promise<void> {
  await host.shutdown();
  await host.boot();
  await host.settled();
}

async function expectHealthy(): Promise<void> {
  await waitFor('a healthy cluster', async () => (await run('health', 'homelab', '--once')).code === 0, 90_000);
  const plan = await run('plan', 'homelab');
  expect(plan.stdout, plan.stderr).toContain('nothing to do');
  expect(plan.stdout).not.toContain('cloud-init');
}

it('the app builds a cluster that is healthy after a reboot of all hosts', async () => {
  screen = await Screen.shell(lab.controller);
  await screen.type(`$EW${REPORT_END}`);
  await screen.shows(/❯ New cluster/);
  await screen.press('Enter');
  await screen.shows(/Which hosts will run etcd/);
  for (const name of NAMES) {
    await screen.type(`pi@${name}.test`);
    await screen.shows(new RegExp(`${name} +pi@10`));
  }
  await screen.shows(/needs a password: press Enter/);
  await screen.press('Enter');
  await screen.shows(/sudo password for pi/);
  await screen.type(USERS.pi.password);
  await screen.shows(/on its own or inside Kubernetes/);
  await screen.press('Enter');
  await screen.shows(/Which CA signs the certificates/);
  await screen.press('Enter');

  await screen.shows(/After a reboot, [\s\S]*w {2}write the names[\s\S]*⏎ check again/);
  await screen.press('w');

  await screen.shows(/install etcd-server and etcd-client[\s\S]*y apply/);
  // At the first boot cloud-init fetches the lists.
  const release = await holdLock(lab.host(1), '/var/lib/apt/lists/lock');
  await screen.press('y');
  await screen.shows(/etcd2 .*apt is in use by perl/, 60_000);
  await release();
  await screen.shows(/first steps are done[\s\S]*y apply/, 120_000);
  await screen.press('y');
  await screen.shows(/✓ \S+ is healthy: /, 120_000);
  await screen.press('Enter');
  await screen.shows(/homelab +● healthy +3 of 3 up/);
  await screen.press('q');
  await expectPrompt(screen, 0);
  expect(await lab.host(0).read('/etc/etcd/etcd.conf')).toContain('https://etcd2.test:2380');

  await Promise.all(lab.hosts.map(reboot));
  await expectHealthy();
});

it('doctor --fix restores lost names for good', async () => {
  const host = lab.host(1);
  // An upgrade of cloud-init can bring its template back. The host's own name is then on 127.0.1.1.
  await host.write(TEMPLATE, template);
  await host.sh("sed -i 's/^hostname: .*/fqdn: etcd2.test/' /boot/firmware/user-data; cloud-init clean");
  const plan = await run('plan', 'homelab');
  expect(plan, plan.stderr).toMatchObject({ code: 0 });
  expect(plan.stdout).toContain('After a reboot, etcd2 would no longer resolve');

  await reboot(host);
  expect(await host.read('/etc/hosts')).toMatch(/^127\.0\.1\.1 etcd2\.test/m);
  const fix = await run('doctor', 'homelab', '--fix', '--yes');
  expect(fix, fix.stdout + fix.stderr).toMatchObject({ code: 0 });
  await reboot(host);
  await expectHealthy();
  expect((await run('handoff', 'dns', 'homelab', '--install-hosts')).stderr).toContain('etcd3: nothing to do');

  expect(await run('handoff', 'dns', 'homelab', '--install-hosts', '--remove', '--yes')).toMatchObject({ code: 0 });
  expect(await host.read(TEMPLATE)).toBe(template);
});
