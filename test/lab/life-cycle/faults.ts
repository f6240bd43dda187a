/** Runs a command with a fault in the middle, then finishes the job with the command that the wizard prints. */
import { expect } from 'vitest';
import type { ClusterHealth } from '../../../src/health/types.ts';
import { type Result, sleep, waitFor } from '../../setup/process.ts';
import type { Host } from '../host.ts';
import { errorOf } from '../interruption.ts';
import type { Cluster } from './cluster.ts';
import { expectNoEmptyVoter } from './invariants.ts';

export interface Fault {
  /** The host that loses power; without one the command is killed. */
  host?: Host;
  /** After this many events of actions. A shorter run ends undisturbed. */
  after: number;
}

/** A host stays away until the command ends, or this long. */
const OUTAGE_MS = 15_000;

/** @returns what happened, for the log */
export async function runWithFault(cluster: Cluster, args: readonly string[], fault?: Fault): Promise<string> {
  const running = cluster.lab.controller.start([...args, '--yes', '--json'], { env: cluster.env });
  let injected: Promise<void> | undefined;
  let output = '';
  running.child.stdout?.on('data', (chunk: Buffer) => {
    output += chunk.toString();
    if (fault === undefined || output.split('{"type":"action"').length <= fault.after) return;
    injected ??= (async () => {
      if (fault.host === undefined) return void running.child.kill('SIGKILL');
      await fault.host.kill();
      await Promise.race([running.done, sleep(OUTAGE_MS)]);
      await fault.host.boot();
    })();
  });
  const result = await running.done;
  await injected;
  if (injected === undefined) {
    expect(result, `${args.join(' ')}\n${result.stdout}${result.stderr}`).toMatchObject({ code: 0 });
    return 'undisturbed';
  }
  const what = `${fault?.host ? `${fault.host.name} lost power` : 'killed'} after ${fault?.after} events`;
  // A host that is back needs a moment to rejoin, as its owner would expect.
  if (fault?.host) await fault.host.sh('timeout 20 systemctl is-system-running --wait; sleep 2');
  const command = await findNextCommand(cluster, result, fault?.host === undefined);
  if (command === undefined) return `${what}, too late`;
  await cluster.run(...command.split(' ').slice(1), '--yes');
  return `${what}, finished by ${command}`;
}

/** Longer than a run reuses its first plan, as when a person reads it. */
const READING_MS = 11_000;

/**
 * All etcds die between the plan and the lock, and come back once the command has planned again or ended. The user repeats
 * a command that has failed.
 * @returns what happened, for the log
 */
export async function runWithOutage(cluster: Cluster, args: readonly string[]): Promise<string> {
  const states = await Promise.all(cluster.lab.hosts.map((host) => host.exec('systemctl is-active etcd')));
  const hosts = cluster.lab.hosts.filter((_, index) => states[index]?.code === 0);
  const running = cluster.lab.controller.start([...args, '--yes', '--json'], { env: cluster.env });
  const waitForPlans = (count: number) => {
    const { promise, resolve } = Promise.withResolvers();
    running.child.stdout?.on('data', () => running.output().split('{"type":"plan"').length > count && resolve(count));
    return Promise.race([promise, running.done]);
  };
  await waitForPlans(1);
  running.child.kill('SIGSTOP');
  const kill = 'systemctl kill -s KILL etcd; systemctl stop etcd';
  await Promise.all([sleep(READING_MS), ...hosts.map((host) => host.sh(kill))]);
  running.child.kill('SIGCONT');
  await waitForPlans(2);
  await Promise.all(hosts.map((host) => host.sh('systemctl start --no-block etcd')));
  const { code } = await running.done;
  await expectNoEmptyVoter(cluster);
  if (code === 0) return 'all etcds died after the plan';
  const isServing = async () => (await cluster.etcdctl(['endpoint', 'health'], { hosts })).code === 0;
  await waitFor('the members serve again', isServing, 90_000);
  await cluster.run(...args, '--yes');
  return `all etcds died after the plan, exit ${code}, finished by the same command`;
}

/** `health`, `plan` and `certs list` must agree on it. @returns undefined if the run got to its end */
async function findNextCommand(cluster: Cluster, result: Result, isKilled: boolean): Promise<string | undefined> {
  const run = (...args: string[]) => cluster.lab.run(args, { env: cluster.env });
  const { unfinished = [] }: ClusterHealth = JSON.parse((await run('health', 'homelab', '--once', '--json')).stdout);
  const commands = unfinished.map(({ command }) => command);
  if (result.code === 0 || result.stdout.includes('"undone":')) {
    // Without one of its hosts an uninstall does the others, and says that it is not done.
    expect(commands.filter((command) => !result.stdout.includes(command))).toEqual([]);
  } else if (!isKilled) {
    const printed = errorOf(result).next.findLast((line) => line.startsWith('etcd-wizard '));
    expect(printed, result.stdout).toBeDefined();
    return printed;
  }
  expect(commands.length).toBeLessThan(2);
  for (const command of commands)
    for (const { stdout, stderr } of await Promise.all([run('plan', 'homelab'), run('certs', 'list', 'homelab')]))
      expect(stdout + stderr).toContain(command);
  return commands[0];
}
