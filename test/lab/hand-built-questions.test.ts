/** Repairs in a terminal, by a user whose sudo asks for a password: the questions, Ctrl-C, and the saved scripts. */
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { waitFor } from '../setup/process.ts';
import type { HandBuiltCluster } from './hand-built/cluster.ts';
import { LAYOUTS } from './hand-built/layouts.ts';
import {
  buildBroken,
  type Case,
  expectRepaired,
  listDoctorArguments,
  readSteps,
  startLab,
} from './hand-built/repair.ts';
import type { Host } from './host.ts';
import { USERS } from './image.ts';
import type { Lab } from './lab.ts';
import { pasteCommand, runWizard } from './paste.ts';
import { Screen } from './screen.ts';

const layout = { ...LAYOUTS.variables, version: '3.6' as const };
const NO_SANS: Case = { faults: [['no SANs', 'peer']] };
let lab: Lab;
let outsider: Host;
beforeAll(async () => {
  lab = await startLab(layout, 4);
  // Every host in the list becomes a member.
  outsider = (lab.hosts as Host[]).pop() as Host;
});
afterAll(async () => {
  (lab.hosts as Host[]).push(outsider);
  await lab.stop();
});

const formatDoctor = (given: Case) => listDoctorArguments(lab, given, 'pat').join(' ');

async function startFix(given: Case): Promise<Screen> {
  const screen = await Screen.shell(lab.controller, { env: { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password } });
  onTestFinished(() => screen.close());
  await screen.type(`$EW ${formatDoctor(given)} --fix; echo "status $?"`);
  return screen;
}

async function answer(screen: Screen, question: RegExp, text: string): Promise<void> {
  await screen.shows(question, 60_000);
  await screen.type(text);
}

/** With the lab's keys and known hosts, which OpenSSH does not look for in HOME. */
const runInTerminal = (command: string) => pasteCommand(lab, `PATH=~/bin:$PATH; ${command}`, 200_000);

const listFiles = ({ lab: { hosts } }: HandBuiltCluster) =>
  Promise.all(hosts.map((host) => host.sh('stat -c "%n %U:%G %a" /etc/etcd/ssl/*; cat /etc/etcd/ssl/*')));

it('moves to one new CA after a blank answer, also if Ctrl-C interrupts the steps', { timeout: 400_000 }, async () => {
  const given: Case = { ...NO_SANS, caKey: 'lost' };
  await expectRepaired(await buildBroken(lab, layout, given), async (transcript) => {
    const first = await startFix(given);
    await answer(first, /leave blank if it is lost/, '');
    await answer(first, /Repair the cluster\?/, 'y');
    await first.shows(/\[3\/\d+]/);
    await first.press('C-c');
    await first.shows(/status 130/);
    const second = await startFix(given);
    await answer(second, /leave blank if it is lost/, '');
    await answer(second, /Repair the cluster\?/, 'y');
    await second.shows(/status \d+/, 200_000);
    transcript.push(await first.text(), await second.text());
    expect(await second.text()).toContain('status 0');
  });
  expect((await lab.controller.exec('sh', ['-c', 'ls -d etcd-ca-* | wc -l'])).stdout.trim()).toBe('1');
});

it('replaces a shared CA file after a question of its own', { timeout: 400_000 }, async () => {
  const shared = '/etc/kubernetes/ssl/ca.pem';
  const cluster = await buildBroken(lab, layout, { faults: [] });
  const { certificate } = await cluster.issue({ name: 'etcd-ca', key: cluster.root.key, isExpired: true });
  for (const host of lab.hosts) {
    await host.write(shared, certificate);
    await host.sh(`rm ${cluster.certificate('ca')}`);
    Object.assign(cluster.settings(host), { 'trusted-ca-file': shared, 'peer-trusted-ca-file': shared });
  }
  await cluster.restart(lab.hosts);
  await expectRepaired(cluster, async () => {
    const screen = await startFix({ faults: [] });
    await answer(screen, /Replace \/etc\/kubernetes\/ssl\/ca.pem\?/, 'y');
    await answer(screen, /Repair the cluster\?/, 'y');
    await screen.shows(/status 0/, 200_000);
  });
  expect(await lab.host(0).read(shared)).not.toBe(certificate);
});

it('signs on a host that is no member, and is undone by the printed command', { timeout: 400_000 }, async () => {
  const given: Case = { ...NO_SANS, caKey: 'lost' };
  const cluster = await buildBroken(lab, layout, given);
  await outsider.write('/home/pi/signing.pem', cluster.root.key, { mode: 0o600 });
  await outsider.sh('chown pi /home/pi/signing.pem');
  const before = await listFiles(cluster);
  let output = '';
  await expectRepaired(cluster, async () => {
    output = await runWizard(lab, `${formatDoctor(given)} --ca-key pi@${outsider.address}:signing.pem --fix --yes`);
  });
  await runWizard(lab, `${/doctor --undo \S+/.exec(output)?.[0]} --yes`);
  expect(await listFiles(cluster)).toEqual(before);
});

it('repairs with the saved script', { timeout: 400_000 }, async () => {
  const cluster = await buildBroken(lab, layout, NO_SANS);
  await runWizard(lab, `${formatDoctor(NO_SANS)} --script repair.sh`, 5);
  await expectRepaired(cluster, async (transcript) => {
    transcript.push(await runInTerminal('sh repair.sh'));
  });
});

it('repairs with the printed steps', { timeout: 400_000 }, async () => {
  const given: Case = { faults: [['key of root', 'server', 1]] };
  const cluster = await buildBroken(lab, layout, given);
  const report = await runWizard(lab, `${formatDoctor(given)} --verbose`, 5);
  await expectRepaired(cluster, async () => {
    for (const step of readSteps(report)) await pasteCommand(lab, step.trim());
    await waitFor('all members', async () => (await cluster.countHealthy()) === 3, 20_000);
  });
});
