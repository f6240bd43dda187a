/** Lets the fake hosts reboot. They live in memory and run no command. */
import { randomUUID } from 'node:crypto';
import { onTestFinished } from 'vitest';
import { record } from '../../hosts/discovery/report.ts';
import { type FakeCluster, type Name, START } from '../../support/fake-cluster.ts';

const MEMBERS = ['pi1', 'pi2', 'pi3'] as const;

type Reply = { stdout?: string; stderr?: string; code?: number };

/** As busctl prints logind's locks. @param rows what, who, why, mode, user id and process id */
export const formatLocks = (...rows: string[]): Reply => ({
  stdout: `Welcome!\n${['a(ssssuu)', rows.length, ...rows].join(' ')}\n`,
});

export interface FakeReboots {
  behaviors: Map<Name, 'refuses' | 'ignores' | 'stays-off' | 'boots-slowly' | 'hides-boot-id'>;
  /** Answers each reading of a host's locks. Default: none. */
  locks: Map<Name, () => Reply | Promise<Reply>>;
  pendingUpdates: Set<Name>;
  reboots: Name[];
  leadersAtReboot: Name[];
}

/** Lasts until the current test ends. */
export function fakeReboots(cluster: FakeCluster): FakeReboots {
  const fake: FakeReboots = {
    behaviors: new Map(),
    locks: new Map(),
    pendingUpdates: new Set(),
    reboots: [],
    leadersAtReboot: [],
  };
  for (const name of MEMBERS) makeRebootable(cluster, name, fake);
  onTestFinished(() => {
    for (const name of MEMBERS) cluster.hosts[name].bootRecords = [];
  });
  return fake;
}

/** Gives a fake host a boot id, and the answers to the scripts of a reboot. */
function makeRebootable(
  cluster: FakeCluster,
  name: Name,
  { behaviors, locks, pendingUpdates, reboots, leadersAtReboot }: FakeReboots,
): void {
  const host = cluster.hosts[name];
  const { answer } = host;
  let bootId = randomUUID();
  host.bootRecords = [record('bootid', [bootId])];
  const reboot = async () => {
    const behavior = behaviors.get(name);
    if (behavior === 'refuses') return { code: 1, stderr: 'Call to Reboot failed: Access denied\n' };
    if (behavior === 'ignores' || behavior === 'hides-boot-id') return {};
    reboots.push(name);
    if (cluster.etcd.members.some((each) => each.name === name && each.id === cluster.etcd.leader))
      leadersAtReboot.push(name);
    await answer({ script: `${START} -- "$2"`, args: ['restart'], input: Buffer.alloc(0) });
    bootId = randomUUID();
    host.bootRecords = [record('bootid', [bootId])];
    await host.stop();
    if (behavior === 'stays-off') return {};
    const bootedAt = host.connections + (behavior === 'boots-slowly' ? 3 : 0);
    host.acceptsLogin = () => host.connections >= bootedAt;
    await host.start(host.address, host.port);
    return {};
  };
  host.answer = (request) => {
    if (request.script.endsWith('systemctl reboot')) return reboot();
    if (request.script.endsWith('/boot_id'))
      return behaviors.get(name) === 'hides-boot-id' ? { code: 1 } : { stdout: `Welcome!\n${bootId}\n` };
    if (request.script.includes('ListInhibitors')) return (locks.get(name) ?? formatLocks)();
    if (request.script.includes('needs_reboot')) return { code: pendingUpdates.has(name) ? 10 : 0 };
    return answer(request);
  };
}
