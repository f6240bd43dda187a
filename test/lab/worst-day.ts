/** Most hosts of a cluster are lost, and the user does only what the first next step on each screen says. */
import { appendFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Controller } from './controller.ts';
import { ageClient, ageHost } from './expire.ts';
import type { Host } from './host.ts';
import { Lab } from './lab.ts';
import { askMember, COMPUTERS, EXPIRED, env, FIRST_COMMANDS, switchOff, User } from './neglect.ts';

export interface Disaster {
  lost: 'dead' | 'reflashed';
  survivor: 'running' | 'rebooted';
  certificates: 'valid' | 'expired';
  computer: (typeof COMPUTERS)[number];
}

export const DISASTERS: Disaster[] = (['dead', 'reflashed'] as const).flatMap((lost) =>
  (['running', 'rebooted'] as const).flatMap((survivor) =>
    (['valid', 'expired'] as const).flatMap((certificates) =>
      COMPUTERS.map((computer) => ({ lost, survivor, certificates, computer })),
    ),
  ),
);

export const WORST: Disaster = {
  lost: 'dead',
  survivor: 'rebooted',
  certificates: 'expired',
  computer: 'new, without',
};

const WRITES = 20;

export async function runOn(computer: Controller, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await computer.run([...args, '--yes'], { env, timeoutMs: 400_000 });
  expect(code, stdout + stderr).toBe(0);
  return stdout + stderr;
}

/** Through the survivor, which has then applied each one. */
export async function write(host: Host, prefix = 'kept'): Promise<void> {
  for (let index = 0; index < WRITES; index++)
    expect(await askMember(host, `put ${prefix}/${index} x`)).toContain('OK');
  // A later entry makes it record the last one as committed.
  await askMember(host, 'put marker x');
}

/** A read needs a quorum. */
export const servesAll = async (host: Host, prefix = 'kept'): Promise<boolean> =>
  (await askMember(host, `get ${prefix}/ --prefix --keys-only`)).split(`${prefix}/`).length === WRITES + 1;

/** @returns the user's computer */
export async function strike(lab: Lab, { lost, survivor, certificates, computer }: Disaster): Promise<Controller> {
  const { controller } = lab;
  await runOn(controller, 'profile', 'import', await controller.profile({}, { user: 'pat' }));
  await runOn(controller, 'replay', 'homelab');
  const next = computer === 'the same' ? controller : await lab.newController('next');
  await write(lab.host(0));
  if (certificates === 'expired') {
    const state = join(controller.home, '.local/state/etcd-wizard/homelab');
    for (const host of lab.hosts) await ageHost(host, state, EXPIRED);
    await ageClient('root', state, EXPIRED);
  }
  if (computer === 'new, with a pack') {
    const passphrase = join(next.home, 'passphrase');
    await writeFile(passphrase, 'correct horse battery staple\n', { mode: 0o600 });
    await runOn(
      controller,
      'profile',
      'export',
      'homelab',
      join(next.home, 'pack'),
      '--with-state',
      '--passphrase-file',
      passphrase,
    );
  }
  await Promise.all(lab.hosts.slice(1).map((host) => (lost === 'dead' ? switchOff(host) : host.reflash())));
  if (survivor === 'rebooted') {
    await lab.host(0).kill();
    await lab.host(0).boot();
  }
  return next;
}

/** @param afterward runs on the rescued cluster */
export async function survive(
  given: Disaster,
  afterward?: (lab: Lab, computer: Controller) => Promise<void>,
): Promise<void> {
  const lab = await Lab.start({ etcd: '3.6' });
  let user: User | undefined;
  let result = 'failed';
  try {
    const computer = await strike(lab, given);
    user = new User(computer, FIRST_COMMANDS[given.computer](lab));
    const typed = await user.followUntil(() => servesAll(lab.host(0)));
    const members = given.lost === 'dead' ? [lab.host(0)] : lab.hosts;
    for (const host of members) expect(await servesAll(host), user.transcript).toBe(true);
    expect(await user.succeeds('plan', 'homelab'), user.transcript).toBe(true);
    await afterward?.(lab, computer);
    result = `${typed.length} commands`;
  } finally {
    const log = process.env.ETCD_WIZARD_TEST_TRANSCRIPT;
    if (log) appendFileSync(log, `\n### ${JSON.stringify(given)}: ${result}\n${user?.transcript ?? ''}`);
    await lab.stop();
  }
}
