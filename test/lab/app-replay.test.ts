/** A replay in a terminal, as its user sees it: prompts, interruptions, and the prompt that is left. */

import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { sleep, waitFor } from '../setup/process.ts';
import { expectPrompt, listLockedHosts, REPORT_END } from './after-command.ts';
import type { Controller } from './controller.ts';
import { hang } from './faults.ts';
import { USERS } from './image.ts';
import { Lab } from './lab.ts';
import { Screen } from './screen.ts';

/** A run under way: the share in the title, and what a host does. */
const RESTARTING = /\d %[\s\S]*pi\d +restart the member/;
const TOKEN = 'homelab-token';

let lab: Lab;
let screen: Screen;
beforeAll(async () => {
  lab = await Lab.start({ hosts: 3 });
  const profile = await lab.controller.profile({ etcd: { token: TOKEN } });
  const replay = await lab.run(['replay', profile, '--yes']);
  expect(replay, replay.stdout + replay.stderr).toMatchObject({ code: 0 });
});
afterAll(async () => await lab?.stop());
afterEach(async () => await screen?.close());

describe('replay in a terminal', () => {
  let otherMachine: Controller;
  let quota = 2;
  beforeAll(async () => {
    // Another person's machine that was given the cluster's folder; it knows no host.
    otherMachine = await lab.newController('person', { knownHosts: false });
    const state = '.local/state/etcd-wizard/homelab';
    await cp(join(lab.controller.home, state), join(otherMachine.home, state), { recursive: true });
  });

  /** The profile with something to do: another quota restarts each member. */
  async function writeChangedProfile(user = 'pi'): Promise<void> {
    const hosts = lab.hosts.map(({ name, address }) => ({ name, address, ssh: { user } }));
    const etcd = { token: TOKEN, extraArgs: { 'quota-backend-bytes': String(++quota * 1_000_000_000) } };
    await writeFile(
      join(otherMachine.home, 'cluster.yaml'),
      JSON.stringify({ schemaVersion: 1, name: 'homelab', hosts, etcd }),
    );
  }

  async function startRollingRestart(): Promise<void> {
    // An interrupted run may have left a member that is still starting, which the plan would name.
    const isWell = async () => (await lab.run(['health', 'homelab.yaml', '--once'])).code === 0;
    await waitFor('every member is up', isWell, 30_000);
    await writeChangedProfile();
    screen = await Screen.shell(otherMachine);
    await screen.type(`$EW replay cluster.yaml${REPORT_END}`);
    await screen.shows(/y apply/);
    await screen.press('y');
    await screen.shows(RESTARTING);
  }

  it('prompts for host keys and a masked password without colours and redraws in every window size', async () => {
    await writeChangedProfile('pat');
    screen = await Screen.shell(otherMachine, { env: { NO_COLOR: '1' } });
    await screen.type(`$EW replay cluster.yaml${REPORT_END}`);
    // One page, with the key that agrees once it has been on the screen for a moment.
    await screen.shows(/First connection to 3 hosts[\s\S]*y they match/);
    for (const host of lab.hosts) {
      const printed = await host.sh('ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub');
      expect(await screen.visible()).toContain(`${host.name}  ${/SHA256:\S+/.exec(printed)?.[0]}`);
    }
    await screen.press('y');
    // One password for all of them.
    await screen.shows(/sudo password for pat on pi\d[\s\S]*\[x\] also try it on the other hosts/);
    await screen.type(USERS.pat.password);
    await screen.shows(/Plan for homelab[\s\S]*y apply/);
    for (const [columns, rows, words] of [
      [60, 20, /y apply/],
      [20, 5, /window too small/],
      [80, 24, /y apply/],
    ] as const) {
      await screen.resize(columns, rows);
      await screen.shows(words);
    }
    expect(await screen.styled()).not.toMatch(/\x1b\[[0-9;]*3[0-7]m/);
    await screen.press('y');
    await screen.shows(RESTARTING);
    await screen.resize(60, 20);
    await screen.shows(/x stop cleanly/);
    await screen.resize(80, 24);
    await expectPrompt(screen, 0);
    expect(await screen.text()).toContain('homelab is healthy: 3 of 3 up');
    expect(await screen.text()).not.toContain(USERS.pat.password);
  });

  it('exits without a prompt when there is nothing to do', async () => {
    screen = await Screen.shell(otherMachine);
    await writeFile(
      join(otherMachine.home, 'cluster.yaml'),
      (await readFile(join(otherMachine.home, 'cluster.yaml'), 'utf8')).replaceAll('"pat"', '"pi"'),
    );
    await screen.type(`$EW replay cluster.yaml${REPORT_END}`);
    await expectPrompt(screen, 0);
    expect(await screen.text()).toContain('✓ Nothing to do');
  });

  it('releases the locks, prints the command to resume and exits with 130 on Ctrl-C', async () => {
    await startRollingRestart();
    await screen.press('C-c');
    await expectPrompt(screen, 130);
    expect(await screen.text()).toContain('etcd-wizard replay cluster.yaml');
    expect(await listLockedHosts(lab)).toEqual([]);
  });

  it.each([
    ['SIGTERM', 1],
    ['SIGHUP', 1],
    // As a closed terminal sends it: from the kernel and from the shell.
    ['SIGHUP', 2],
  ] as const)('stops cleanly on %s, sent %d times', async (signal, times) => {
    await startRollingRestart();
    const pid = await screen.commandPid();
    for (let sent = 0; sent < times; sent += 1) {
      process.kill(pid, signal);
      await sleep(50);
    }
    await expectPrompt(screen, 130);
    expect(await listLockedHosts(lab)).toEqual([]);
  });

  it('stops cleanly when the terminal is closed', async () => {
    await startRollingRestart();
    const pid = await screen.commandPid();
    await screen.close();
    await expect.poll(() => processRuns(pid), { timeout: 20_000 }).toBe(false);
    expect(await listLockedHosts(lab)).toEqual([]);
  });

  it('exits at once on a second Ctrl-C, even when a host hangs', async () => {
    await startRollingRestart();
    const resume = await hang(lab.host(2), 'sshd');
    await screen.press('C-c');
    await screen.shows(/Stopping: letting current steps/);
    await screen.press('C-c');
    await expectPrompt(screen, 130);
    await resume();
  });

  it('finishes the interrupted change with the next replay', async () => {
    const end = await otherMachine.run(['replay', 'cluster.yaml', '--yes'], { cwd: otherMachine.home });
    expect(end, end.stderr).toMatchObject({ code: 0 });
  });
});

const processRuns = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};
