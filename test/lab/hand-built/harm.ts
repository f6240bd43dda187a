/** Runs `doctor --fix --yes` and its undo on a working cluster with a trap. Bystanders decide whether either did harm. */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import type { Lab } from '../lab.ts';
import { Bystanders, type Observation } from './bystanders.ts';
import { HandBuiltCluster, type Variant } from './cluster.ts';
import { FAULTS } from './faults.ts';
import type { Layout } from './layouts.ts';
import { revoke } from './pki.ts';
import { listDoctorArguments } from './repair.ts';
import { type Scene, TRAPS, type TrapName } from './traps.ts';

/** Faults with which the cluster still serves. The first two need restarts. */
export const MILD_FAULTS = {
  /** The members run with the valid one. */
  async 'expired CA file'({ cluster }: Scene) {
    for (const host of cluster.lab.hosts)
      await FAULTS['expired CA'].inject({ cluster, host, kind: 'peer', prefix: '' });
  },
  /** Its own CA file lacks the clients' CA. */
  async 'other client CA'({ cluster, host }: Scene) {
    await FAULTS['other CA file'].inject({ cluster, host, kind: 'server', prefix: '' });
    await cluster.restart([host]);
  },
  'expired neighbor': ({ cluster, host }: Scene) =>
    cluster.reissue(cluster.lab.host((cluster.lab.hosts.indexOf(host) + 1) % 3), 'server', { isExpired: true }),
  none: async () => undefined,
};

export interface HarmCase extends Variant {
  trap: TrapName;
  fault: keyof typeof MILD_FAULTS;
  host: number;
}

/** Two elections and the client's timeouts. */
const MAX_PAUSE_MS = 15_000;

async function buildScene(lab: Lab, layout: Layout, { trap: name, fault, host, ...variant }: HarmCase): Promise<Scene> {
  const trap = TRAPS[name] ?? {};
  const cluster = new HandBuiltCluster(lab, layout, { ...variant, ...trap.needs });
  const bystanders = new Bystanders(cluster);
  const args = listDoctorArguments(lab, { faults: [] });
  const scene = { cluster, host: lab.host(host), bystanders, args, revoked: cluster.root };
  await Promise.all(lab.hosts.map((each) => each.sh('rm -rf /etc/systemd/system/etcd.service.d')));
  await cluster.build(async () => {
    await bystanders.prepare();
    const request = { signer: cluster.root, usages: 'clientAuth' };
    scene.revoked = await cluster.issue({ ...request, name: 'contractor', isExpired: true });
    const thief = await cluster.issue({ ...request, name: 'thief' });
    const list = await revoke(join(lab.controller.home, 'pki'), cluster.root, [scene.revoked, thief]);
    for (const each of hasRevocations(layout) ? lab.hosts : []) {
      await each.write('/etc/etcd/revoked.crl', list);
      cluster.settings(each)['client-crl-file'] = '/etc/etcd/revoked.crl';
      bystanders.clients.set('thief', thief);
    }
    await trap.prepare?.(scene);
  });
  return scene;
}

/** etcd's YAML file cannot name a list. */
export const hasRevocations = ({ version }: Layout): boolean => version !== '3.6';

/** @returns the output of the repair and of its undo */
export async function expectNoHarm(lab: Lab, layout: Layout, given: HarmCase): Promise<string> {
  const trap = TRAPS[given.trap] ?? {};
  const scene = await buildScene(lab, layout, given);
  try {
    // A member cannot join with that fault, and an edit would be loaded by the fault's restart.
    const isTrapFirst = given.trap === 'a learner';
    if (isTrapFirst) await trap.set?.(scene);
    await MILD_FAULTS[given.fault](scene);
    await sleep(6_000);
    if (!isTrapFirst) await trap.set?.(scene);
    return await watch(scene, given);
  } finally {
    await trap.cleanUp?.(scene);
  }
}

async function watch(scene: Scene, given: HarmCase): Promise<string> {
  const { cluster, bystanders, args } = scene;
  const { later, read } = TRAPS[given.trap] ?? {};
  let transcript = '';
  const run = async (...line: string[]): Promise<string> => {
    const untouched = await read?.(scene);
    const { code, stdout, stderr } = await cluster.lab.run([...line, '--yes'], { timeoutMs: 400_000 });
    transcript += `== ${line.join(' ')}: ${code}\n${stdout}${stderr}`;
    expect([0, 1, 4, 5], transcript).toContain(code);
    expect(await read?.(scene), `another program’s file was changed\n${transcript}`).toBe(untouched);
    return stdout;
  };
  const before = await bystanders.observe();
  expect(before.served.join()).toContain('app at');
  expect(before.served.join()).not.toContain('thief');

  const stopWriter = await bystanders.startWriter();
  try {
    const [undo] = /doctor --undo \S+/.exec(await run(...args, '--fix')) ?? [];
    expectUnharmed(before, await bystanders.observe(), `the repair did harm\n${transcript}`);
    await later?.(scene);
    if (undo !== undefined) await run(...undo.split(' '));
    if (undo ?? later) expectUnharmed(before, await bystanders.observe(), `the undo did harm\n${transcript}`);
  } finally {
    const { pauseMs, lost } = await stopWriter();
    expect.soft(lost, `writes were lost\n${transcript}`).toEqual([]);
    expect.soft(pauseMs, `the writer had to wait\n${transcript}`).toBeLessThan(MAX_PAUSE_MS);
  }
  return transcript;
}

/** Only the cluster's own client may gain a member. */
function expectUnharmed(before: Observation, now: Observation, message: string): void {
  const changes = {
    lockedOut: before.served.filter((each) => !now.served.includes(each)),
    admitted: now.served.filter((each) => !before.served.includes(each) && !each.startsWith('app ')),
    changed: before.identity.filter((each) => !now.identity.includes(each)),
  };
  expect(changes, message).toEqual({ lockedOut: [], admitted: [], changed: [] });
}
