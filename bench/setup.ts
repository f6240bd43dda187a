/** A lab for one measurement, and timed commands on its controller. */
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { createGroup, inGroup } from '../test/lab/cgroup.ts';
import { CLI } from '../test/lab/cli.ts';
import { Lab, type LabOptions } from '../test/lab/lab.ts';
import { slowWay } from '../test/lab/slow-network.ts';
import { type Result, run } from '../test/setup/process.ts';
import { readChildrenCpu, readMachineCpu, readProcessCpu } from './cpu.ts';
import type { Run } from './report.ts';

const PI_ROUND_TRIP_MS = 20;
/** A quarter of a core. The short period keeps the pauses below a round trip. */
const PI_CPU = { quotaUs: 2500, periodUs: 10_000 };
const MAX_PI_SHARE = PI_CPU.quotaUs / PI_CPU.periodUs;
/** CPU time is counted in steps of 10 ms, and the kernel throttles a little late. */
const CPU_SLACK_MS = 50;

export interface SetupOptions extends LabOptions {
  /** The controller is as slow as a Raspberry Pi on Wi-Fi. That applies to the baselines, too. */
  isPiLike?: boolean;
}

export interface Setup {
  lab: Lab;
  /** For OpenSSH, which does not look for its files in `$HOME`. */
  sshConfig: string;
  /** Variables for all later commands; add to it. */
  env: Record<string, string>;
  /** @throws Error if the command exits with another code */
  exec(command: readonly string[], code?: number): Promise<Result & Run>;
  /** @param cli default: the present build */
  wizard(args: readonly string[], code?: number, cli?: string): Promise<Result & Run>;
  /** Logs in to the first `count` hosts in parallel and runs a command. */
  onHosts(command: string, count?: number): Promise<Run>;
}

/** Arguments: ssh's configuration, the command, the addresses. */
const IN_PARALLEL = `config=$1 command=$2; shift 2
for address; do ssh -F "$config" "$address" "$command" & pids="$pids $!"; done
for pid in $pids; do wait "$pid" || exit; done`;

export async function withSetup<T>({ isPiLike, ...options }: SetupOptions, work: (setup: Setup) => Promise<T>) {
  const lab = await Lab.start(options);
  const delays: (() => Promise<void>)[] = [];
  try {
    const group = isPiLike ? await createSlowGroup(`${lab.ns}-controller`) : undefined;
    if (isPiLike) for (const host of lab.hosts) delays.push(await slowWay(host, [lab], PI_ROUND_TRIP_MS));
    const folder = join(lab.controller.home, '.ssh');
    const sshConfig = join(folder, 'config');
    await writeFile(
      sshConfig,
      `User pi\nIdentityFile ${folder}/id_ed25519\nUserKnownHostsFile ${folder}/known_hosts\nBatchMode yes\nLogLevel ERROR\n`,
    );
    const env: Setup['env'] = {};
    const exec: Setup['exec'] = async (command, code = 0) => {
      const [program = '', ...args] = command;
      const inLab = lab.controller.command(program, args);
      // The group is joined first: `ip netns exec` mounts a new /sys, which has no cgroups.
      const limited = group ? inGroup(group, inLab.flat()) : inLab;
      const before = { children: readChildrenCpu(), rest: readMachineCpu() - readProcessCpu('self') };
      const result = await run(...limited, {
        cwd: lab.controller.home,
        env: lab.controller.env(env),
        timeoutMs: 300_000,
      });
      const controllerMs = readChildrenCpu() - before.children;
      const hostsMs = readMachineCpu() - readProcessCpu('self') - before.rest - controllerMs;
      if (group && controllerMs > result.elapsedMs * MAX_PI_SHARE + CPU_SLACK_MS)
        throw new Error(
          `the CPU limit does not hold: ${controllerMs} ms of CPU time in ${Math.round(result.elapsedMs)} ms`,
        );
      if (result.code === code) return { ...result, cpu: { controllerMs, hostsMs } };
      const output = result.stdout.slice(-2000) + result.stderr.slice(-2000);
      throw new Error(`${command.join(' ')}: exit ${result.code}\n${output}`);
    };
    return await work({
      lab,
      sshConfig,
      env,
      exec,
      wizard: (args, code, cli = CLI) => exec([process.execPath, cli, ...args], code),
      onHosts(command, count) {
        const addresses = lab.hosts.slice(0, count).map(({ address }) => address);
        return exec(['sh', '-c', IN_PARALLEL, 'sh', sshConfig, command, ...addresses]);
      },
    });
  } finally {
    for (const end of delays) await end();
    await lab.stop();
  }
}

async function createSlowGroup(name: string): Promise<string[]> {
  const { quotaUs, periodUs } = PI_CPU;
  // cgroup v2 has the first file, v1 the others.
  const limits = { 'cpu.max': `${quotaUs} ${periodUs}`, 'cpu.cfs_period_us': periodUs, 'cpu.cfs_quota_us': quotaUs };
  const limited = new Set<string>();
  for (const procs of await createGroup(name))
    for (const [file, value] of Object.entries(limits)) {
      const path = join(dirname(procs), file);
      if (!existsSync(path)) continue;
      await writeFile(path, String(value));
      limited.add(procs);
    }
  if (limited.size === 0) throw new Error('the cpu controller of cgroups is not enabled');
  return [...limited];
}
