/** What the dashboard, the home screen and the doctor say while work goes on, and after it has failed. */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { parse, stringify } from 'yaml';
import { sleep } from '../setup/process.ts';
import { ageClient, ageHost } from './expire.ts';
import { cable } from './faults.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { dropPackets } from './pane-events/scene.ts';
import { buildCluster, pasteCommand, runWizard } from './paste.ts';
import { Screen } from './screen.ts';

const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
const RUNNING = /"restart"\s+is\s+running/;
const FINISH = /Press\s+F\s+to\s+finish/;

let lab: Lab;
beforeAll(async () => {
  lab = await Lab.start({ etcd: '3.5' });
  await buildCluster(lab);
});
afterAll(() => lab?.stop());

async function openTerminal(line: string, columns = 80, rows = 24): Promise<Screen> {
  const screen = await Screen.shell(lab.controller, { columns, rows, env });
  onTestFinished(() => screen.close());
  await screen.type(line);
  return screen;
}

async function openDashboard(columns?: number, rows?: number): Promise<Screen> {
  const screen = await openTerminal('$EW', columns, rows);
  await screen.shows(/❯ .*homelab.*healthy/);
  await screen.press('Enter');
  await screen.shows(/leader/);
  return screen;
}

it('shows a restart as running while its process lives, and offers F once that is killed', async () => {
  const screens = [await openDashboard(60, 20), await openTerminal('$EW')];
  const restart = await openTerminal('$EW restart homelab --yes --plain');
  await restart.shows(/Plan for/, 60_000);
  const pid = await restart.commandPid();
  await screens[0]?.shows(RUNNING);
  // The home screen looks only every ten seconds, and the run might end before.
  process.kill(pid, 'SIGSTOP');
  try {
    for (const screen of screens) {
      await screen.shows(RUNNING);
      expect(await screen.visible()).not.toMatch(/finish/);
    }
  } finally {
    process.kill(pid, 'SIGKILL');
  }
  for (const screen of screens) await screen.shows(FINISH);
  await pasteCommand(lab, '$EW restart homelab');
  expect(await runWizard(lab, 'health homelab --once --json')).not.toMatch(/"running"|"unfinished"/);
});

it('does not call a cluster healthy again that a firewall has closed', async () => {
  const pane = await openDashboard(120, 40);
  const undos = await Promise.all(lab.hosts.map((host) => dropPackets(host, 'iif != lo tcp dport 2379')));
  try {
    await pane.shows(/healthy over SSH only/, 60_000);
    expect(await pane.visible()).not.toMatch(/again/);
    expect(await runWizard(lab, 'health homelab --once')).toContain('over SSH only');
  } finally {
    for (const undo of undos) await undo();
  }
  await pane.shows(/The cluster is healthy again/, 60_000);
});

it('shows a rotation between its phases until the last one is done', async () => {
  const screens = [await openDashboard(60, 20), await openTerminal('$EW', 60, 20)];
  for (const phase of [1, 2]) {
    await pasteCommand(lab, '$EW certs rotate-ca homelab');
    const waiting = new RegExp(`waiting\\s+after\\s+phase\\s+${phase}`);
    for (const screen of screens) await screen.shows(waiting);
    for (const line of ['health homelab --once', 'doctor homelab']) expect(await runWizard(lab, line)).toMatch(waiting);
  }
  await pasteCommand(lab, '$EW certs rotate-ca homelab');
  expect(await runWizard(lab, 'health homelab --once')).not.toContain('rotation');
});

it('calls no host fixed that is off, and does not exit with 0 after the verification has failed', async () => {
  const { home } = lab.controller;
  const state = join(home, '.local/state/etcd-wizard/homelab');
  const age = { days: 30, past: 31 };
  await cable(lab.host(2), 'down');
  // The other members log that they cannot reach it.
  await sleep(45_000);
  for (const host of lab.hosts.slice(0, 2)) await ageHost(host, state, age);
  await ageClient('root', state, age);
  const path = join(home, '.config/etcd-wizard/profiles/homelab.yaml');
  const profile = parse(await readFile(path, 'utf8'));
  await writeFile(path, stringify({ ...profile, hosts: profile.hosts.slice(0, 2) }));

  const { code, stdout, stderr } = await lab.run(['doctor', 'homelab', '--fix', '--yes'], { env, timeoutMs: 300_000 });
  expect(stdout).toMatch(/✓ fixed.*expired/);
  expect(stdout).toMatch(/not confirmed.*unreachable/);
  expect(code, stdout + stderr).toBe(1);
});
