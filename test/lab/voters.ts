/** Clusters with data and a history, for the tests of etcd 3.6's lost voters (src/etcd/raft-snapshot.ts). */
import { expect, onTestFinished } from 'vitest';
import { findNewestPatch } from '../../src/etcd/release-table.ts';
import { etcdBinaries } from '../setup/etcd.ts';
import type { Result } from '../setup/process.ts';
import { Lab } from './lab.ts';
import { serveReleases } from './mirror.ts';

export type History = keyof typeof HISTORIES;

const HISTORIES = {
  'grown from one': {
    founders: 1,
    async change(cluster: Cluster) {
      for (const { name, address } of cluster.lab.hosts.slice(1))
        await cluster.run(`member add homelab ${name} --address ${address}`);
    },
  },
  'with a replaced member': { founders: 3, change: (cluster: Cluster) => cluster.run('member replace homelab pi3') },
  'with a removed member': { founders: 4, change: (cluster: Cluster) => cluster.run('member remove homelab pi4') },
  restored: {
    founders: 3,
    async change(cluster: Cluster) {
      await cluster.run(`snapshot restore homelab ${await cluster.save('snapshot save homelab')} --over homelab`);
      await cluster.fill();
    },
  },
};

const TLS = ['--cacert', 'root/ca.pem', '--cert', 'root/root.pem', '--key', 'root/root-key.pem'];
const LARGE_KEYS = 6;

export class Cluster {
  readonly lab: Lab;
  /** The `cli.js` of another release, for as long as that manages the cluster. */
  cli: string | undefined;
  readonly #keys = new Set<string>();

  private constructor(lab: Lab, cli: string | undefined) {
    this.lab = lab;
    this.cli = cli;
  }

  /** Ends with three members on pi1 to pi3. @param minor 3.4 is Debian's package */
  static async build(minor: string, history: History, cli?: string): Promise<Cluster> {
    const { founders, change } = HISTORIES[history];
    const lab = await Lab.start({ hosts: Math.max(founders, 3) });
    onTestFinished(() => lab.stop());
    Object.assign(lab.controller.variables, await serveReleases(lab, '3.5-latest', '3.6', '3.7'));
    await lab.controller.profile({
      hosts: lab.hosts.slice(0, founders).map(({ name, address }) => ({ name, address, ssh: { user: 'pi' } })),
      ...(cli && { snapshots: {} }),
      ...(minor !== '3.4' && { etcd: { install: 'archive', version: findNewestPatch(minor) } }),
    });
    const cluster = new Cluster(lab, cli);
    for (const command of ['profile import homelab.yaml', 'replay homelab']) await cluster.run(command);
    await cluster.run('certs export homelab --client root --out root');
    await cluster.fill();
    await change(cluster);
    return cluster;
  }

  async run(command: string, code = 0): Promise<Result> {
    const result = await this.lab.run([...command.split(' '), '--yes'], { cli: this.cli, timeoutMs: 600_000 });
    expect(result, `${command}\n${result.stdout}${result.stderr}`).toMatchObject({ code });
    return result;
  }

  /** @returns the file of the snapshot that the command saves */
  async save(command: string): Promise<string> {
    const events = (await this.run(`--json ${command}`)).stdout.trim().split('\n');
    const files = events.map((line) => JSON.parse(line)).flatMap(({ type, file }) => (type === 'snapshot' ? file : []));
    expect(files).toHaveLength(1);
    return files[0];
  }

  async #etcdctl(index: number, args: string[], input?: string): Promise<Result> {
    const endpoint = `--endpoints=https://${this.lab.host(index).address}:2379`;
    return this.lab.controller.exec((await etcdBinaries('3.5')).etcdctl, [endpoint, ...TLS, ...args], { input });
  }

  /** Writes a new key through one member. It tries again during an election. */
  async put(index: number, value = 'x'): Promise<void> {
    const key = `key-${this.#keys.size}`;
    await expect.poll(() => this.#etcdctl(index, ['put', key], value), { timeout: 90_000 }).toMatchObject({ code: 0 });
    this.#keys.add(key);
  }

  /** Writes 3 MB. etcd replays its log in parts of 1 MB, and writes the faulty snapshot between two of them. */
  async fill(): Promise<void> {
    for (let count = 0; count < LARGE_KEYS; count++) await this.put(0, 'x'.repeat(500_000));
  }

  /** etcd raises the cluster's version some seconds after the last member's. Only later starts can lose voters. */
  async waitForVersion(minor: string): Promise<void> {
    for (const { address } of this.lab.hosts.slice(0, 3)) {
      const read = async () =>
        (await this.lab.controller.exec('curl', [...TLS, `https://${address}:2379/version`])).stdout;
      await expect.poll(read, { timeout: 30_000 }).toContain(`"etcdcluster":"${minor}.0"`);
    }
  }

  /** Restarts the members without the wizard. @param writers the members that must take a write afterward */
  async cutPower(writers = [0, 1, 2]): Promise<void> {
    await this.lab.powerCut();
    await this.lab.boot();
    for (const index of writers) await this.put(index);
  }

  /** Each member takes writes while any other is stopped, and has all acknowledged keys. */
  async expectThreeVoters(): Promise<void> {
    const indexes = [0, 1, 2];
    for (const stopped of indexes) {
      await this.lab.host(stopped).sh('systemctl stop etcd');
      for (const index of indexes) if (index !== stopped) await this.put(index);
      await this.lab.host(stopped).sh('systemctl start etcd');
      await this.put(stopped);
    }
    for (const index of indexes) {
      const { stdout } = await this.#etcdctl(index, ['get', 'key-', '--prefix', '--keys-only']);
      expect(stdout.split('\n').filter(Boolean).sort()).toEqual([...this.#keys].sort());
    }
    await this.run('health homelab --once');
  }
}
