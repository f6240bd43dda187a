/** Those who have no part in a repair: clients that the doctor cannot see, clients that are refused, and a writer. */
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { etcdBinaries } from '../../setup/etcd.ts';
import { type HandBuiltCluster, PEER_DOMAIN } from './cluster.ts';
import type { Pair } from './pki.ts';

/** A function returns the client's files as they are by then. */
type Client = Pair | (() => Promise<Pair>);

export interface Observation {
  /** "app at 10.0.11.1", for each client and name that works. */
  served: string[];
  /** ID, name and role of each member, and the cluster's ID and version at each member that answers. */
  identity: string[];
}

const WRITER = `n=0; while [ ! -e bystanders/stop ]; do n=$((n+1))
"$0" "$@" put "write/$n" x >/dev/null 2>&1 && echo "$n $(date +%s%3N)"; sleep 0.3; done`;

export class Bystanders {
  readonly #cluster: HandBuiltCluster;
  readonly #folder: string;
  /** They all keep the CA file from before the repair. */
  readonly clients = new Map<string, Client>();

  constructor(cluster: HandBuiltCluster) {
    this.#cluster = cluster;
    this.#folder = join(cluster.lab.controller.home, 'bystanders');
  }

  async prepare(): Promise<void> {
    const cluster = this.#cluster;
    await rm(this.#folder, { recursive: true, force: true });
    await mkdir(this.#folder);
    await writeFile(join(this.#folder, 'ca.pem'), cluster.root.certificate);
    this.clients.set('app', await cluster.issue({ name: 'app', signer: cluster.root, usages: 'clientAuth' }));
  }

  async observe(): Promise<Observation> {
    const { hosts } = this.#cluster.lab;
    const served: string[] = [];
    for (const [name, client] of this.clients) {
      const { certificate, key } = typeof client === 'function' ? await client() : client;
      await writeFile(join(this.#folder, `${name}.pem`), certificate);
      await writeFile(join(this.#folder, `${name}.key`), key);
      const targets = hosts.flatMap((host) =>
        name === 'app' ? [host.address, `${host.name}.${PEER_DOMAIN}`] : host.address,
      );
      const answers = await Promise.all(targets.map((host) => this.#ask(name, [host], 'get kept --consistency=s')));
      served.push(
        ...targets.filter((_, index) => answers[index] === 'kept\nbefore\n').map((host) => `${name} at ${host}`),
      );
    }
    const identity = await Promise.all(hosts.map(({ address }) => this.#describeMember(address)));
    return { served, identity: identity.flat() };
  }

  async #describeMember(address: string): Promise<string[]> {
    const status = await this.#ask('app', [address], 'endpoint status -w fields');
    const lines = status.split('\n').filter((line) => /^"(?:ClusterID|MemberID|Version|IsLearner)"/.test(line));
    const members = (await this.#ask('app', [address], 'member list')).split('\n').filter(Boolean);
    return [...lines, ...members.map((line) => line.split(', ').slice(0, 4).join(' '))].map(
      (line) => `${address}: ${line}`,
    );
  }

  /** @returns ends the writer, and gives its longest pause in milliseconds, and the confirmed writes that are gone */
  async startWriter(): Promise<() => Promise<{ pauseMs: number; lost: string[] }>> {
    const { lab, layout } = this.#cluster;
    const all = lab.hosts.map(({ address }) => address);
    const { etcdctl } = await etcdBinaries(layout.version);
    const begun = Date.now();
    const args = ['-c', WRITER, etcdctl, ...this.#listFlags('app', all)];
    const writer = lab.controller.exec('sh', args, { timeoutMs: 600_000 });
    return async () => {
      const ended = Date.now();
      await writeFile(join(this.#folder, 'stop'), '');
      const writes = (await writer).stdout
        .split('\n')
        .filter(Boolean)
        .map((line) => line.split(' '));
      const times = [begun, ...writes.map(([, at]) => Number(at)), ended];
      let keys = '';
      for (const address of all) keys ||= await this.#ask('app', [address], 'get write/ --prefix --keys-only');
      return {
        pauseMs: Math.max(...times.slice(1).map((at, index) => at - (times[index] ?? at))),
        lost: writes.map(([n]) => `write/${n}`).filter((key) => !keys.includes(`${key}\n`)),
      };
    };
  }

  #listFlags(client: string, hosts: readonly string[]): string[] {
    return [
      `--endpoints=${hosts.map((host) => `https://${host}:2379`)}`,
      '--cacert=bystanders/ca.pem',
      `--cert=bystanders/${client}.pem`,
      `--key=bystanders/${client}.key`,
      '--dial-timeout=2s',
      '--command-timeout=2s',
    ];
  }

  async #ask(client: string, hosts: readonly string[], command: string): Promise<string> {
    const { lab, layout } = this.#cluster;
    const { etcdctl } = await etcdBinaries(layout.version);
    return (await lab.controller.exec(etcdctl, [...this.#listFlags(client, hosts), ...command.split(' ')])).stdout;
  }
}
