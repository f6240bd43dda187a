/** `snapshot restore-keys` of many small keys that were just deleted, on three members on loopback. */
import { mkdir, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EndpointClient } from '../src/etcd-client/endpoint.ts';
import { waitForQuorum } from '../src/health/wait.ts';
import { ClusterState } from '../src/state/cluster.ts';
import { TestCluster } from '../test/health/cluster.ts';
import { CLI } from '../test/lab/cli.ts';
import { etcdBinaries } from '../test/setup/etcd.ts';
import { start } from '../test/setup/process.ts';
import { readChildrenCpu, readProcessCpu } from './cpu.ts';
import { findPrevious, previousRow } from './previous.ts';
import { type Row, type Run, ratioRow, timeRow } from './report.ts';

const SMALL = 100_000;
const RUNS = 3;
const PREFIX = 'bench/';
const HOUR_MS = 3_600_000;

export async function restoreKeys(folder: string): Promise<Row[]> {
  const released = await findPrevious();
  const small: Run[] = [];
  const large: Run[] = [];
  const previous: Run[] = [];
  for (let run = 0; run < RUNS; run++) {
    small.push(await measure(SMALL, join(folder, `small-${run}`)));
    large.push(await measure(10 * SMALL, join(folder, `large-${run}`)));
    previous.push(await measure(10 * SMALL, join(folder, `previous-${run}`), released));
  }
  return [
    timeRow('baseline: `snapshot restore-keys` of 100,000 keys', small),
    timeRow('**`snapshot restore-keys` of 1,000,000 keys**', large),
    ratioRow('… against 100,000', large, small, 12),
    previousRow(large, previous),
  ];
}

/** Times the whole command, from the start of Node to its exit, on a new cluster. */
async function measure(count: number, home: string, cli = CLI): Promise<Run> {
  const cluster = await TestCluster.create((await etcdBinaries('3.5')).etcd);
  const timeouts = { request: HOUR_MS };
  const client = new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials, { timeouts });
  const awaitMembers = () =>
    waitForQuorum(cluster, { signal: AbortSignal.timeout(HOUR_MS), timeoutMs: 120_000, emit: () => undefined });
  try {
    await saveProfile(home, cluster);
    cluster.start('m1', 'm2', 'm3');
    await awaitMembers();
    await fill(client, count);
    const file = await open(join(home, 'keys.db'), 'w');
    for await (const { bytes } of client.snapshot({ idleMs: 60_000 })) await file.write(bytes);
    await file.close();
    // etcd may give up waiting for a deletion that it still applies.
    await client.deleteAll(PREFIX).catch(() => undefined);
    await awaitMembers();
    if ((await client.count(PREFIX)) !== 0) throw new Error('the keys were not deleted');

    const before = { own: readChildrenCpu(), members: readMembersCpu(cluster) };
    const began = performance.now();
    const args = [cli, 'snapshot', 'restore-keys', './bench.yaml', './keys.db', '--prefix', PREFIX, '--yes'];
    const env = { HOME: home, PATH: process.env.PATH ?? '' };
    const { code, stderr } = await start(process.execPath, args, { cwd: home, env, timeoutMs: HOUR_MS }).done;
    const elapsedMs = performance.now() - began;
    const controllerMs = readChildrenCpu() - before.own;
    const hostsMs = readMembersCpu(cluster) - before.members;
    if (code !== 0 || (await client.count(PREFIX)) !== count) throw new Error(`not restored: ${stderr.slice(-600)}`);
    return { elapsedMs, cpu: { controllerMs, hostsMs } };
  } finally {
    client.close();
    await cluster.remove();
  }
}

async function saveProfile(home: string, { members, authority }: TestCluster): Promise<void> {
  const hosts = members.map(({ name, address, clientPort, peerPort }) => ({ name, address, clientPort, peerPort }));
  await mkdir(home);
  await writeFile(join(home, 'bench.yaml'), JSON.stringify({ schemaVersion: 1, name: 'bench', hosts }));
  const state = new ClusterState(join(home, '.local/state/etcd-wizard'), 'bench');
  await state.saveCa('client', { certificatePem: authority.caPem });
  await state.clients.save(await authority.issue({ role: 'client', commonName: 'root', id: 'client/root' }));
}

/** The names are not in the order of their revisions, as with ids. */
async function fill(client: EndpointClient, count: number): Promise<void> {
  const value = Buffer.alloc(100, 'x');
  for (let first = 0; first < count; first += 1000)
    await client.replace(
      Array.from({ length: 1000 }, (_, index) => {
        const key = Buffer.from(`${PREFIX}${(Math.imul(first + index, 0x9e3779b1) >>> 0).toString(16)}`);
        return { key, value, lease: '0', revision: 0 };
      }),
    );
}

const readMembersCpu = ({ pids }: TestCluster): number => pids.reduce((sum, pid) => sum + readProcessCpu(pid), 0);
