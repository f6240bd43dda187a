/** A user at a terminal, with a cluster on hosts whose sudo asks for a password. */

import { symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { must } from '../setup/process.ts';
import { expectAllWell } from './all-well.ts';
import type { Host } from './host.ts';
import { extraRepository, USERS } from './image.ts';
import type { Lab } from './lab.ts';
import { MEMBER_NET } from './network.ts';
import { Screen } from './screen.ts';
import { askEtcd } from './while-writing.ts';

const { password } = USERS.pat;
export const env = { ETCD_WIZARD_SUDO_PASSWORD: password };

export async function run(lab: Lab, args: readonly string[], code = 0): Promise<string> {
  const { stdout, stderr, code: actual } = await lab.run(args, { env });
  expect(actual, stdout + stderr).toBe(code);
  return code === 1 && !args.includes('--json') ? stdout + stderr : stdout;
}

export async function saveProfile(lab: Lab, overrides = {}): Promise<void> {
  await run(lab, ['profile', 'import', await lab.controller.profile(overrides, { user: 'pat' }), '--yes']);
}

/** Ends with a write by etcdctl on the controller. */
export async function build(lab: Lab): Promise<void> {
  await run(lab, ['replay', 'homelab', '--yes']);
  await run(lab, ['certs', 'export', 'homelab', '--client', 'root', '--out', 'root']);
  expect(await askEtcd(lab, 'put', 'greeting', 'hello')).toBe('OK\n');
}

export async function expectWhole(lab: Lab): Promise<void> {
  await expectAllWell(lab, 'homelab', env);
  expect(await askEtcd(lab, 'get', 'greeting', '--print-value-only')).toBe('hello\n');
}

export async function install(lab: Lab, hosts: readonly Host[], name: string): Promise<void> {
  await symlink(await extraRepository('bookworm', name), join(lab.www, name));
  const script = `sed -i s/debian/${name}/ /etc/apt/sources.list && apt-get -qq update &&
DEBIAN_FRONTEND=noninteractive apt-get -qq -y --no-install-recommends install ${name}`;
  await Promise.all(hosts.map((host) => host.sh(script, { timeoutMs: 240_000 })));
}

/** New leases, in the order of the hosts. SSH has never seen the hosts there. */
export async function renumber(lab: Lab, ends: readonly number[]): Promise<void> {
  for (const [index, end] of ends.entries()) await lab.host(index).renumber(`${MEMBER_NET}.${end}`);
  // DHCP clients announce their new addresses.
  for (const { ns } of [lab, ...lab.hosts]) await must('ip', ['-n', ns, 'neigh', 'flush', 'all']);
}

/** Pastes each printed ssh command into a terminal. @returns how many there were */
export async function pasteCommands(lab: Lab, output: string): Promise<number> {
  const commands = [...output.matchAll(/^[\s$]*(?:change +)?(?:\$ )?(ssh -t (?:.+\\\n)*.+)$/gm)].map(
    ([, line = '']) => line,
  );
  for (const command of commands) {
    const screen = await Screen.shell(lab.controller);
    try {
      // OpenSSH ignores HOME.
      await screen.type('alias ssh="ssh -F none -i .ssh/id_ed25519 -o UserKnownHostsFile=.ssh/known_hosts"');
      await screen.type(`${command}; echo "status $?"`);
      await screen.shows(/password for pat/, 60_000);
      await screen.type(password);
      await screen.shows(/^status 0$/m, 60_000);
    } finally {
      await screen.close();
    }
  }
  return commands.length;
}

/** Waits for a screen of the app, which may ask for the sudo password first. */
export async function reach(screen: Screen, pattern: RegExp): Promise<void> {
  await screen.shows(new RegExp(`sudo password for|${pattern.source}`), 90_000);
  if (!pattern.test(await screen.visible())) await screen.type(password);
  await screen.shows(pattern, 90_000);
}

/** Opens the dashboard, takes these steps to a plan, and applies it. */
export async function moveInApp(lab: Lab, steps: (screen: Screen) => Promise<void>): Promise<void> {
  const screen = await Screen.shell(lab.controller);
  try {
    await screen.type('$EW');
    await screen.shows(/❯ homelab/);
    await screen.press('Enter');
    await reach(screen, /(?:✗ down|▲ unknown)[\s\S]*d diagnose/);
    await steps(screen);
    await reach(screen, /y apply/);
    await screen.press('y');
    await screen.shows(/The member addresses of homelab were updated/, 180_000);
    await screen.press('Enter');
    await screen.shows(/^(?=[\s\S]*3 of 3 up)[\s\S]*⏎ details/);
  } finally {
    await screen.close();
  }
  await expectWhole(lab);
}
