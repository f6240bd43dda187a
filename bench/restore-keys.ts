/** `snapshot restore-keys` of many small keys that were just deleted, on three members on loopback. */
import { mkdir, open, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { EndpointClient } from '../src/etcd-client/endpoint.ts';
import { waitForQuorum } from '../src/health/wait.ts';
import { ClusterState } from '../src/state/cluster.ts';
import { TestCluster } from '../test/health/cluster.ts';
import { CLI } from '../test/lab/cli.ts';
import { etcdBinaries } from '../test/setup/etcd.ts';
import { start } from '../test/setup/process.ts';
import { type Row, ratioRow, timeRow } from './report.ts';

const SMALL = 100_000;
const PREFIX = 'bench/';
const HOUR_MS = 3_600_000;

export async function restoreKeys(folder: string): Promise<Row[]> {
  const small = await measure(SMALL, folder);
  const large = await measure(10 * SMALL, folder);
  return [
    timeRow('baseline: `snapshot restore-keys` of 100,000 keys', [small.ms]),
    timeRow('**`snapshot restore-keys` of 1,000,000 keys**', [large.ms]),
    ratioRow('… against 100,000', [large.ms], [small.ms], 12),
    ratioRow('… CPU time of the command', [large.cpuMs], [small.cpuMs]),
    ratioRow('… CPU time of the three members', [large.membersCpuMs], [small.membersCpuMs]),
  ];
}

/** Times the whole command, from the start of Node to its exit, on a new cluster. */
async function measure(count: number, folder: string) {
  const home = join(folder, String(count));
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

    const before = { own: await readCpuMs('self', 'children'), members: await readMembersCpuMs(cluster) };
    const began = performance.now();
    const args = [CLI, 'snapshot', 'restore-keys', './bench.yaml', './keys.db', '--prefix', PREFIX, '--yes'];
    const env = { HOME: home, PATH: process.env.PATH ?? '' };
    const { code, stderr } = await start(process.execPath, args, { cwd: home, env, timeoutMs: HOUR_MS }).done;
    const ms = performance.now() - began;
    const cpuMs = (await readCpuMs('self', 'children')) - before.own;
    const membersCpuMs = (await readMembersCpuMs(cluster)) - before.members;
    if (code !== 0 || (await client.count(PREFIX)) !== count) throw new Error(`not restored: ${stderr.slice(-600)}`);
    return { ms, cpuMs, membersCpuMs };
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

/** User and system time from proc(5), which counts in hundredths of a second. */
async function readCpuMs(pid: number | 'self', of: 'own' | 'children'): Promise<number> {
  const fields = (await readFile(`/proc/${pid}/stat`, 'utf8')).replace(/^.*\) /, '').split(' ');
  const at = of === 'own' ? 11 : 13;
  return 10 * (Number(fields[at]) + Number(fields[at + 1]));
}

const readMembersCpuMs = async ({ pids }: TestCluster): Promise<number> =>
  (await Promise.all(pids.map((pid) => readCpuMs(pid, 'own')))).reduce((sum, ms) => sum + ms, 0);
