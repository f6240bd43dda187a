/** The machines of a reporter whose etcdctl fails against a whole cluster, and what the report says about them. */
import { readFile, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect } from 'vitest';
import { etcdBinaries } from '../../setup/etcd.ts';
import { must, type Result, waitFor } from '../../setup/process.ts';
import type { Controller } from '../controller.ts';
import type { Host } from '../host.ts';
import type { Lab } from '../lab.ts';

export type ClientFiles = [ca: string, certificate: string, key: string];

export interface BrokenCluster {
  /** The lab's release that is nearest to the reporter's. */
  version: '3.4' | '3.5';
  /** Default 3. */
  members?: number;
  /** Client files in the controller's home, if the reporter had any there. The doctor gets them. */
  controllerFiles?: ClientFiles;
  /** Present if the reporter's etcdctl runs on the hosts, as root. Otherwise it runs on the controller. */
  hostFiles?: (index: number) => ClientFiles;
  /** Path on the hosts, if it is not in PATH. */
  etcdctl?: string;
  /** Default: `endpoint health`. */
  command?: string;
  /** What etcdctl connects to. Default: the member's address. */
  serverName?: (index: number) => string;
  /** Prints etcd's log on a host. Default: the journal. */
  logCommand?: string;
  /** Each must appear in the first member's log or in etcdctl's output. */
  symptoms: RegExp[];
  /** The answer if the doctor asks for the CA's key. */
  keyFlags?: string[];
  /** Leaves the cluster broken. */
  build(site: ClusterSite): Promise<void>;
}

export class ClusterSite {
  readonly lab: Lab;
  readonly report: BrokenCluster;
  readonly hosts: readonly Host[];
  readonly controller: Controller;
  /** Where certificates are made. Without `controllerFiles`, this is outside the controller's home. */
  readonly #folder: string;
  /** The output of `get kept`. */
  keptValue = '';

  constructor(lab: Lab, report: BrokenCluster, controller: Controller, scratchFolder: string) {
    this.lab = lab;
    this.report = report;
    this.hosts = lab.hosts;
    this.controller = controller;
    this.#folder = report.controllerFiles ? controller.home : scratchFolder;
  }

  async onEachHost(task: (host: Host, index: number) => Promise<unknown>): Promise<void> {
    await Promise.all(this.hosts.map(task));
  }

  /** Runs cfssl or openssl commands in a subfolder. The hosts have no cfssl. */
  async generate(folder: string, ...lines: string[]): Promise<void> {
    const script = ['set -eo pipefail', `mkdir -p ${folder}`, `cd ${folder}`, ...lines].join('\n');
    await must('bash', ['-c', script], { cwd: this.#folder });
  }

  /** Copies generated files into a host's folder, with their modes. @param names separated by spaces */
  async upload(host: Host, from: string, names: string, to: string, owner = 'root:root'): Promise<void> {
    for (const name of names.split(' ')) {
      const path = join(this.#folder, from, name);
      const mode = (await stat(path)).mode & 0o777;
      await host.write(join(to, basename(name)), await readFile(path), { mode, owner });
    }
  }

  /** Makes names resolve on the controller, and in both directions on the hosts. */
  async addNames(listNames: (index: number) => string[]): Promise<void> {
    const records = this.hosts.flatMap(({ address }, index) => listNames(index).map((name) => [name, address]));
    await this.lab.dns(Object.fromEntries(records));
    const input = this.hosts.map(({ address }, index) => `${address} ${listNames(index).join(' ')}\n`).join('');
    await this.onEachHost((host) => host.sh('cat >>/etc/hosts', { input }));
  }

  /** The value of `--initial-cluster`. */
  formatCluster(name: (index: number) => string, peerName?: (index: number) => string): string {
    return this.hosts
      .map(({ address }, index) => `${name(index)}=https://${peerName?.(index) ?? address}:2380`)
      .join(',');
  }

  endpoint(host: Host): string {
    return `https://${this.report.serverName?.(this.hosts.indexOf(host)) ?? host.address}:2379`;
  }

  /** Runs the reporter's etcdctl against one member. */
  async etcdctl(host: Host, command = this.report.command ?? 'endpoint health'): Promise<Result> {
    const { hostFiles, controllerFiles, version, etcdctl = 'etcdctl' } = this.report;
    const files = hostFiles?.(this.hosts.indexOf(host)) ?? controllerFiles;
    const timeouts = ['--dial-timeout=2s', '--command-timeout=3s'];
    const args = [...toClientFlags(files), `--endpoints=${this.endpoint(host)}`, ...timeouts, ...command.split(' ')];
    if (hostFiles) return host.exec(`${etcdctl} "$@"`, { args });
    return this.controller.exec((await etcdBinaries(version)).etcdctl, args);
  }

  /** For a cluster that worked before it broke: waits for all members and stores a key. */
  async storeKey(): Promise<void> {
    for (const host of this.hosts) {
      const isStored = async () => (await this.etcdctl(host, 'put kept before')).code === 0;
      await waitFor(`${host.name} stores a key`, isStored, 90_000, 500);
    }
    this.keptValue = 'before\n';
  }

  async readLog(): Promise<string> {
    const command = this.report.logCommand ?? 'journalctl -u etcd -o cat';
    return (await this.lab.host(0).exec(`${command} | tail -n 1500`)).stdout;
  }
}

function toClientFlags(files: ClientFiles | undefined): string[] {
  if (files === undefined) return [];
  return ['--cacert', files[0], '--cert', files[1], '--key', files[2]];
}

export async function expectSymptoms(site: ClusterSite): Promise<void> {
  const listMissing = async () => {
    const { code, stderr } = await site.etcdctl(site.lab.host(0));
    const text = stderr + (await site.readLog());
    const missing = site.report.symptoms.filter((symptom) => !symptom.test(text)).map(String);
    if (code === 0) missing.push('a failing etcdctl');
    return missing.length === 0 ? '' : `${missing.join(', ')} missing in:\n${stderr}\n${text.slice(-3000)}`;
  };
  await expect.poll(listMissing, { timeout: 60_000, interval: 500 }).toBe('');
}

async function runDoctor(site: ClusterSite, ...more: string[]): Promise<string> {
  const files = site.report.controllerFiles;
  // Loopback is an endpoint only on the member's own host.
  const endpoints = site.hosts.map((host) => site.endpoint(host).replace('127.0.0.1', host.address));
  const client = files ? ['--endpoints', endpoints.join(','), ...toClientFlags(files)] : [];
  const logins = site.hosts.flatMap(({ address }) => ['--ssh', `pi@${address}`]);
  const args = ['doctor', ...client, ...logins, '--fix', '--yes', ...more];
  const { code, stdout, stderr } = await site.controller.run(args);
  return `$ etcd-wizard ${args.join(' ')}\n${stdout}${stderr}exit code ${code}`;
}

export async function followDoctor(site: ClusterSite): Promise<string> {
  let output = await runDoctor(site);
  if (output.includes('--ca-key HOST:FILE')) output += await runDoctor(site, ...(site.report.keyFlags ?? []));
  // With --yes, a shared CA file is left to the user.
  for (const [, shared, own] of output.matchAll(/(\S+) was left as it is\. .* need (\S+) instead/g))
    await site.onEachHost((host) => host.sh(`test ! -e ${own} || cp ${own} ${shared}`));
  return output;
}

export async function listFailures(site: ClusterSite): Promise<string[]> {
  const failures: string[] = [];
  await site.onEachHost(async (host) => {
    const own = await site.etcdctl(host);
    if (own.code !== 0) {
      failures.push(`etcdctl fails on ${host.name}: ${own.stderr}`);
      return;
    }
    // A read also needs a quorum, which `member list` does not.
    const kept = await site.etcdctl(host, 'get kept --print-value-only');
    if (kept.code !== 0 || kept.stdout !== site.keptValue)
      failures.push(`the earlier key cannot be read on ${host.name}: ${kept.stdout}${kept.stderr}`);
  });
  return failures;
}
