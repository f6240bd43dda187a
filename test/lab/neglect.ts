/** A cluster that was left alone for years, and a user who does only what the first next step on each screen says. */
import { appendFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { must, waitFor } from '../setup/process.ts';
import type { Controller, ProfileOverrides } from './controller.ts';
import { ageCas, ageClient, ageHost } from './expire.ts';
import type { Host } from './host.ts';
import { USERS } from './image.ts';
import { Lab, type LabOptions } from './lab.ts';

const HOSTS = ['all there', 'one off', 'one reflashed', 'one off and one stopped'] as const;
const CERTIFICATES = ['valid', 'expired', 'CA expired'] as const;
export const COMPUTERS = ['the same', 'new, with a pack', 'new, without'] as const;

export interface Case {
  hosts: (typeof HOSTS)[number];
  certificates: (typeof CERTIFICATES)[number];
  computer: (typeof COMPUTERS)[number];
}

export const CASES: Case[] = HOSTS.flatMap((hosts) =>
  CERTIFICATES.flatMap((certificates) => COMPUTERS.map((computer) => ({ hosts, certificates, computer }))),
);

export const WORST: Case = { hosts: 'one off and one stopped', certificates: 'CA expired', computer: 'new, without' };

export const env = { ETCD_WIZARD_SUDO_PASSWORD: USERS.pat.password };
const MAX_COMMANDS = 5;
export const EXPIRED = { days: 1825, past: 1900 };

interface Setup {
  /** Of another release, which builds the cluster. */
  cli?: string | undefined;
  profile?: ProfileOverrides;
  lab?: LabOptions;
}

/** Builds a cluster with one key, and lets the years pass. @returns the user's computer */
export async function neglect(lab: Lab, given: Case, { cli, profile }: Setup = {}): Promise<Controller> {
  const { hosts, certificates, computer } = given;
  const run = async (...args: string[]) => {
    const result = await lab.run([...args, '--yes'], { env, cli });
    expect(result.code, result.stdout + result.stderr).toBe(0);
  };
  await run(
    'profile',
    'import',
    await lab.controller.profile({ ...(cli && { snapshots: undefined }), ...profile }, { user: 'pat' }),
  );
  await run('replay', 'homelab');
  expect(await askMember(lab.host(0), 'put earlier kept')).toContain('OK');

  if (certificates !== 'valid') {
    const state = join(lab.controller.home, '.local/state/etcd-wizard/homelab');
    for (const host of lab.hosts) await ageHost(host, state, EXPIRED);
    await ageClient('root', state, EXPIRED);
    if (certificates === 'CA expired') await ageCas(lab, state, { days: 3650, past: 3700 });
  }
  const next = computer === 'the same' ? lab.controller : await lab.newController('next');
  if (computer === 'new, with a pack') {
    const passphrase = join(next.home, 'passphrase');
    await writeFile(passphrase, 'correct horse battery staple\n', { mode: 0o600 });
    await run('profile', 'export', 'homelab', join(next.home, 'pack'), '--with-state', '--passphrase-file', passphrase);
  }

  // Open connections outlive their certificates, but not the next power cut.
  if (certificates !== 'valid') {
    await lab.powerCut();
    await lab.boot();
  }
  if (hosts === 'one reflashed') await lab.host(2).reflash();
  if (hosts.startsWith('one off')) await switchOff(lab.host(1));
  if (hosts.endsWith('stopped')) await lab.host(2).sh('systemctl stop etcd');
  return next;
}

export async function switchOff(host: Host): Promise<void> {
  await host.kill();
  await must('ip', ['-n', host.ns, 'link', 'set', 'eth0', 'down']);
}

export async function switchOn(host: Host): Promise<void> {
  await must('ip', ['-n', host.ns, 'link', 'set', 'eth0', 'up']);
  await host.boot();
}

/** Boots lost hosts while the survivor's cable is pulled, so that their start check gets no answer. */
export async function switchOnWithoutAnswer(hosts: readonly Host[], survivor: Host): Promise<void> {
  await must('ip', ['-n', survivor.ns, 'link', 'set', 'eth0', 'down']);
  await Promise.all(hosts.map(switchOn));
  for (const host of hosts)
    await waitFor('its etcd', async () => (await host.exec('pgrep -x etcd')).code === 0, 60_000);
  await must('ip', ['-n', survivor.ns, 'link', 'set', 'eth0', 'up']);
}

/** The real etcdctl, with the host's own certificate. */
export async function askMember(host: Host, request: string): Promise<string> {
  const tls = '--cacert ca.pem --cert client.pem --key client-key.pem';
  const etcdctl = `etcdctl --endpoints https://${host.address}:2379 ${tls} --command-timeout 3s`;
  return (await host.exec(`cd /etc/etcd/ssl && ${etcdctl} ${request}`)).stdout;
}

/** A read needs a quorum. */
export const servesEarlierKey = async (host: Host): Promise<boolean> =>
  (await askMember(host, 'get earlier')).includes('kept');

/** The first command after the result's headline. A plan above it has been confirmed already. */
function findNextStep(output: string): string | undefined {
  const lines = output.split('\n');
  const verdict = lines.findLastIndex((line) => /^[✓✗] (?!done|failed|connected|checked)/.test(line));
  // The headline of a partial result has the mark that warnings have, too.
  const start = verdict >= 0 ? verdict : lines.findIndex((line) => line.startsWith('▲ '));
  const after = lines.slice(Math.max(0, start)).join('\n');
  const command = /^ +(?:Fix: +)?etcd-wizard (.+)$/m.exec(after)?.[1];
  // These are no part of the recovery.
  return /^(?:doctor --client|certs (?:export|list)|upgrade)/.test(command ?? '') ? undefined : command;
}

export class User {
  transcript = '';
  next: string | undefined;
  readonly #computer: Controller;

  constructor(computer: Controller, first: string) {
    this.#computer = computer;
    this.next = first;
  }

  /** Where a screen has no next step and something is still wrong, a user asks the doctor. */
  async followUntil(isDone: () => Promise<boolean>): Promise<string[]> {
    const typed: string[] = [];
    do {
      const command = this.next ?? 'doctor homelab';
      expect(typed, `the same advice twice\n${this.transcript}`).not.toContain(command);
      expect(typed.length, `too many commands\n${this.transcript}`).toBeLessThan(MAX_COMMANDS);
      expect(command, `a placeholder\n${this.transcript}`).not.toMatch(/[A-Z]{4}/);
      typed.push(command);
      const { code, stdout, stderr } = await this.#computer.run([...command.split(' '), '--yes'], { env });
      this.transcript += `\n$ etcd-wizard ${command}\n${stdout}${stderr}[exit ${code}]\n`;
      this.next = findNextStep(stdout + stderr);
    } while (!(await isDone()));
    return typed;
  }

  succeeds = async (...args: string[]): Promise<boolean> => (await this.#computer.run(args, { env })).code === 0;
}

export const FIRST_COMMANDS: Record<Case['computer'], (lab: Lab) => string> = {
  'the same': () => 'doctor homelab',
  'new, with a pack': () => 'profile import pack --passphrase-file passphrase',
  'new, without': (lab) => `doctor --ssh pat@${lab.host(0).address}`,
};

export const describeCase = ({ hosts, certificates, computer }: Case): string =>
  `hosts: ${hosts}; certificates: ${certificates}; computer: ${computer}`;

/** Reaches a quorum with the hosts that are there, and then a whole cluster. */
export async function recover(given: Case, setup: Setup = {}): Promise<void> {
  const lab = await Lab.start({ etcd: '3.6', ...setup.lab });
  let user: User | undefined;
  let result = 'failed';
  try {
    const computer = await neglect(lab, given, setup);
    const walker = new User(computer, FIRST_COMMANDS[given.computer](lab));
    user = walker;
    const hasProfile = () => walker.succeeds('profile', 'path', 'homelab');
    const toQuorum = await walker.followUntil(async () => (await hasProfile()) && servesEarlierKey(lab.host(0)));

    if (given.hosts.startsWith('one off')) {
      await switchOn(lab.host(1));
      // That step is for a host that is gone for good.
      if (walker.next?.startsWith('member ')) walker.next = undefined;
    }
    const isWhole = async () => {
      const serving = await Promise.all(lab.hosts.map(servesEarlierKey));
      return serving.every(Boolean) && walker.succeeds('plan', 'homelab');
    };
    const toWhole = (await isWhole()) ? [] : await walker.followUntil(isWhole);
    result = `${toQuorum.length} commands to a quorum, ${toWhole.length} more to a whole cluster`;
  } finally {
    const log = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
    if (log) appendFileSync(log, `\n### ${describeCase(given)}: ${result}\n${user?.transcript ?? ''}`);
    await lab.stop();
  }
}
