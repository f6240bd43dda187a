/** Breaks a hand-built cluster, and repairs it with nothing but the doctor's printed steps. fix.ts does it with `--fix`. */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { etcdBinaries } from '../../setup/etcd.ts';
import { Lab } from '../lab.ts';
import { CLIENT_FILES, HandBuiltCluster, type Kind, PEER_DOMAIN, type Variant } from './cluster.ts';
import { FAULTS, type Fault, type FaultName } from './faults.ts';
import type { Layout } from './layouts.ts';

export interface Case extends Variant {
  /** Without an index, all hosts have the fault. */
  faults: [name: FaultName, kind: Kind, host?: number][];
  /** The doctor gets only the logins. */
  hasNoClient?: boolean;
}

/** An election after the leader's restart is no loss of quorum. */
const ELECTION_MS = 6_000;

/** A folder with only the program that enters the lab's network. */
export const BARE_PATH = 'bare';

export async function startLab(layout: Layout, hosts = 3): Promise<Lab> {
  const lab = await Lab.start({
    hosts,
    ...(layout.isAlpine ? { etcd: 'alpine', init: 'openrc' } : { etcd: layout.version }),
  });
  await Promise.all(lab.hosts.map(layout.prepare));
  await lab.dns(Object.fromEntries(lab.hosts.map(({ name, address }) => [`${name}.${PEER_DOMAIN}`, address])));
  const { home } = lab.controller;
  await mkdir(join(home, 'bin'));
  await lab.controller.exec('sh', ['-c', `mkdir ${BARE_PATH} && ln -s "$(command -v ip)" ${BARE_PATH}`]);
  // OpenSSH ignores HOME.
  const options = `-F none -i ${home}/.ssh/id_ed25519 -o UserKnownHostsFile=${home}/.ssh/known_hosts`;
  await writeFile(join(home, 'bin/ssh'), `#!/bin/sh\nexec /usr/bin/ssh ${options} "$@"\n`, { mode: 0o755 });
  return lab;
}

export async function buildBroken(lab: Lab, layout: Layout, { faults, ...variant }: Case): Promise<HandBuiltCluster> {
  const needs = faults.map(([name]) => (FAULTS[name] as Fault).needs);
  const cluster = new HandBuiltCluster(lab, layout, Object.assign(variant, ...needs));
  await cluster.build();
  const listHosts = (index?: number) => (index === undefined ? lab.hosts : [lab.host(index)]);
  for (const [name, kind, index] of faults)
    for (const host of listHosts(index))
      await FAULTS[name].inject({ cluster, host, kind, prefix: kind === 'peer' ? 'peer-' : '' });
  await cluster.restart([...new Set(faults.flatMap(([, , index]) => listHosts(index)))]);
  // The members' prober reports after 5 s.
  await sleep(6_000);
  return cluster;
}

export function listDoctorArguments(lab: Lab, { hasNoClient }: Case, user = 'pi'): string[] {
  const endpoints = lab.hosts.map(({ address }) => `https://${address}:2379`).join(',');
  const client = hasNoClient ? [] : ['--endpoints', endpoints, ...CLIENT_FILES];
  return ['doctor', ...client, ...lab.hosts.flatMap(({ address }) => ['--ssh', `${user}@${address}`])];
}

export const runDoctor = (lab: Lab, given: Case, ...more: string[]) =>
  lab.run([...listDoctorArguments(lab, given), ...more]);

/** Each numbered step has its commands below it, up to the next step or label. */
export const readSteps = (report: string): string[] =>
  [...report.matchAll(/^ +(?:change +)?\d+\. .*\n((?: {8,}(?!\d+\. )\S.*\n)+)/gm)].map(([, command = '']) => command);

/** @param report may ask for the path of a CA's key */
export async function runStep({ lab, layout }: HandBuiltCluster, command: string, report = '') {
  const { etcdctl } = await etcdBinaries(layout.version);
  const env: Record<string, string> = { PATH: `${lab.controller.home}/bin:${dirname(etcdctl)}:${process.env.PATH}` };
  for (const [, ca, variable = ''] of report.matchAll(/CA "(\S+)" was not found.*?(CA_KEY\w*)=/g))
    env[variable] = `tls/${ca}.secret`;
  return lab.controller.exec('bash', ['-c', command], { env, timeoutMs: 200_000 });
}

/** @returns stops watching, and gives the longest time without a healthy member after there was one */
function watchQuorum(cluster: HandBuiltCluster): () => Promise<number> {
  let isWatching = true;
  const watch = async (): Promise<number> => {
    let longest = 0;
    let lastHealthy = Number.POSITIVE_INFINITY;
    while (isWatching) {
      const asked = Date.now();
      if ((await cluster.countHealthy()) > 0) lastHealthy = Date.now();
      else longest = Math.max(longest, asked - lastHealthy);
      await sleep(500);
    }
    return longest;
  };
  const done = watch();
  return () => {
    isWatching = false;
    return done;
  };
}

/** Judges a repair by the user's own etcdctl. It must cost neither a quorum nor a file. @param work adds to the transcript */
export async function expectRepaired(cluster: HandBuiltCluster, work: (transcript: string[]) => Promise<void>) {
  const before = await cluster.listContents();
  const stopWatching = watchQuorum(cluster);
  const parts: string[] = [];
  try {
    await work(parts);
  } finally {
    expect.soft(await stopWatching(), `the quorum was lost\n${parts.join('\n')}`).toBeLessThan(ELECTION_MS);
  }
  const transcript = parts.join('\n');
  for (const host of cluster.lab.hosts) {
    const { stdout, stderr } = await cluster.etcdctl(host, 'get kept --print-value-only');
    expect(stdout, `etcdctl fails on ${host.name}\n${stderr}${transcript}`).toBe('before\n');
    expect(await host.sh('grep -rls "PRIVATE KEY" /home/pi/etcd-fix-* || true')).toBe('');
  }
  const after = await cluster.listContents();
  expect(after, `a file was lost\n${transcript}`).toEqual(before.map((sums) => expect.arrayContaining(sums)));
}

/** @returns the number of rounds that it took */
export async function repair(cluster: HandBuiltCluster, given: Case): Promise<number> {
  let rounds = 0;
  await expectRepaired(cluster, async (transcript) => {
    for (;;) {
      const { code, stdout, stderr } = await runDoctor(cluster.lab, given, '--verbose');
      transcript.push(`== doctor\n${stdout}${stderr}`);
      const steps = readSteps(stdout);
      if (steps.length === 0 || rounds === 2) {
        expect(code, `the doctor is not quiet\n${transcript.join('\n')}`).toBe(0);
        expect(stdout, 'the peer ports were not checked').not.toMatch(/peer port\n.*\n.*not checked/);
        return;
      }
      rounds += 1;
      for (const step of steps) {
        const result = await runStep(cluster, step, stdout);
        const output = `${result.stdout}${result.stderr}`.slice(-600);
        expect(result.code, `a step failed\n${step}${output}\n${transcript.join('\n')}`).toBe(0);
      }
    }
  });
  return rounds;
}
