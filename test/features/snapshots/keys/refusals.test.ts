/** What `snapshot restore-keys` refuses, each beside its nearest harmless case, on a cluster in memory. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { FakeCluster } from '../../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving');
const { etcd } = cluster;
const PATRONI = { '/service/pg/initialize': '7312345678901234567', '/service/pg/leader': 'db1' };

/** Saves these keys, and deletes them from the cluster. */
async function lose(keys: Record<string, string>, damage = (bytes: Buffer) => bytes): Promise<void> {
  for (const [key, value] of Object.entries(keys)) etcd.keys.set(key, value);
  await writeFile(join(cluster.path, 'before.db'), damage(etcd.formatSnapshot()));
  etcd.keys.clear();
}

const restore = (options: string, code: number, ...parts: string[]) =>
  cluster.expectRun(
    `snapshot restore-keys ./lab.yaml ./before.db ${options} --without-lease --yes --json`,
    code,
    parts,
  );

it('never brings back Patroni’s leader, but its other keys, and another program’s leader', async () => {
  await lose({ ...PATRONI, '/service/web/leader': 'web1' });
  await restore('--key /service/pg/leader', 65, '"bad-input"');
  expect([...etcd.keys.keys()]).toEqual([]);
  await restore('--prefix /service/', 0, '"stale-keys"');
  expect([...etcd.keys.keys()].sort()).toEqual(['/service/pg/initialize', '/service/web/leader']);
});

it('writes nothing from a snapshot whose checksum is wrong', async () => {
  await lose({ a: '1' }, (bytes) => bytes.fill(0, bytes.length - 32));
  await restore('--key a', 65, '"bad-input"');
  expect([...etcd.keys.keys()]).toEqual([]);
  await lose({ a: '1' });
  await restore('--key a', 0);
  expect([...etcd.keys.keys()]).toEqual(['a']);
});
