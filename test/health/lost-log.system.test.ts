/** A real member whose log has lost entries that its database has, and members that only look like one. */
import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { verifyCluster } from '../../src/health/verify-cluster.ts';
import { waitForQuorum } from '../../src/health/wait.ts';
import { findEtcd } from '../setup/etcd.ts';
import { run } from '../setup/process.ts';
import { Home } from '../support/home.ts';
import { TestCluster } from './cluster.ts';

const home = new Home();
const quiet = { signal: new AbortController().signal, emit: () => undefined };
const versions = await Promise.all(
  (['3.4', '3.5'] as const).map(async (each) => [each, await findEtcd(each)] as const),
);

describe.each(versions)('a member of etcd %s', { timeout: 120_000 }, (_, binaries) => {
  /** @param fill makes one log entry */
  async function startDamaged(fill: (client: EndpointClient) => Promise<unknown>) {
    const cluster = await TestCluster.create(binaries?.etcd ?? '', 1);
    const { members, credentials, folder } = cluster;
    const client = new EndpointClient(cluster.member('m1').clientUrl, credentials);
    onTestFinished(async () => {
      client.close();
      await cluster.remove();
    });
    const start = () => {
      cluster.start('m1');
      return waitForQuorum({ members, credentials }, { ...quiet, timeoutMs: 30_000 });
    };
    await start();
    for (let count = 0; count < 300; count++) await fill(client);
    await client.put('kept', 'yes');
    // Commits the database.
    await client.defragment();
    await cluster.stop('m1');
    const log = await open(join(folder, 'm1.etcd/member/wal/0000000000000000-0000000000000000.wal'), 'r+');
    await log.write(Buffer.alloc(4096), 0, 4096, 8192);
    await log.close();
    await start();
    const flags = [
      `--endpoints=${client.url}`,
      `--cacert=${folder}/ca.pem`,
      `--cert=${folder}/client.pem`,
      `--key=${folder}/client-key.pem`,
    ];
    return { cluster, client, start, flags };
  }

  it.skipIf(!binaries)('is reported while it ignores writes, and not after a restore', async () => {
    const { cluster, client, start, flags } = await startDamaged((each) => each.put('a', 'b'));
    const { members, credentials, folder } = cluster;
    const verify = () => verifyCluster({ members, credentials, transports: new Map(), readOnly: true, ...quiet });
    const [doctor, proof] = await Promise.all([home.run(['doctor', '--json', ...flags]), verify()]);
    expect(doctor.stdout).toContain('"id":"writes-ignored"');
    expect(proof.ok).toBe(false);

    const etcdctl = (...args: string[]) => run(binaries?.etcdctl ?? '', args);
    const { peerUrl } = cluster.member('m1');
    expect(await etcdctl(...flags, 'snapshot', 'save', `${folder}/backup.db`)).toMatchObject({ code: 0 });
    await cluster.stop('m1');
    await rm(join(folder, 'm1.etcd'), { recursive: true });
    const names = ['--name=m1', `--initial-cluster=m1=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`];
    await etcdctl('snapshot', 'restore', `${folder}/backup.db`, `--data-dir=${folder}/m1.etcd`, ...names);
    await start();
    expect((await client.hashKeys()).revision).toBe(302);
    expect((await verify()).ok).toBe(true);
    await client.put('a', 'c');
    const { raftIndex } = await client.status();
    expect(await home.run(['health', '--once', ...flags])).toMatchObject({ code: 0 });
    expect(await client.status()).toMatchObject({ raftIndex });
  });

  it.skipIf(!binaries)('with few revisions is reported after a failed write, until its log has caught up', async () => {
    const { client, flags } = await startDamaged((each) => each.alarms());
    await expect(client.put('a', 'b')).rejects.toThrow();
    expect(await home.run(['health', '--once', ...flags])).toMatchObject({ code: 3 });
    await Promise.allSettled(Array.from({ length: 300 }, () => client.alarms()));
    expect(await home.run(['health', '--once', ...flags])).toMatchObject({ code: 0 });
  });
});
