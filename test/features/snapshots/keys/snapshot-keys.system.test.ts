/** Snapshots of real clusters: what is in them, and what became of it. */
import { open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EndpointClient } from '../../../../src/etcd-client/endpoint.ts';
import { compareKeys } from '../../../../src/features/snapshots/keys/compare.ts';
import { SnapshotKeys } from '../../../../src/features/snapshots/keys/snapshot-keys.ts';
import { waitForQuorum } from '../../../../src/health/wait.ts';
import { TestCluster } from '../../../health/cluster.ts';
import { DEFAULT_ETCD, type EtcdVersion, findEtcd } from '../../../setup/etcd.ts';

const versions: EtcdVersion[] = ['3.4', '3.5', DEFAULT_ETCD];
const binaries = new Map(
  await Promise.all(versions.map(async (version) => [version, (await findEtcd(version))?.etcd] as const)),
);
const { signal } = new AbortController();

describe.each(versions)('a snapshot of etcd %s', { timeout: 60_000 }, (version) => {
  const binary = binaries.get(version);
  describe.skipIf(binary === undefined)('is read key by key', () => {
    let cluster: TestCluster;
    let client: EndpointClient;
    const save = async (name: string) => {
      const path = join(cluster.folder, name);
      const file = await open(path, 'w');
      for await (const { bytes } of client.snapshot({ idleMs: 10_000 })) await file.write(bytes);
      await file.close();
      return path;
    };
    const put = (key: string, value: string) => client.put(Buffer.from(key, 'latin1'), value);

    beforeAll(async () => {
      cluster = await TestCluster.create(binary ?? '', 1);
      cluster.start('m1');
      await waitForQuorum(cluster, { signal, timeoutMs: 30_000, emit: () => undefined });
      client = new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials);
    });
    afterAll(async () => {
      client?.close();
      await cluster?.remove();
    });

    it('also without a single key', async () => {
      const keys = await SnapshotKeys.open(await save('empty.db'), '', signal);
      expect([...keys.table]).toEqual([]);
      await keys.close();
    });

    it('with odd names and large values, and without deleted keys', async () => {
      const large = 'x'.repeat(1_400_000);
      await put('large', large);
      await put('odd\xff\x00/\x1b', 'odd');
      await put('n'.repeat(300), 'long name');
      for (let n = 0; n < 300; n += 1) await put(`many/${n}`, `${n}`);
      await client.put('many/0', 'second');
      await client.delete('many/1');
      await client.delete('many/2');
      await client.put('many/2', 'again');
      const keys = await SnapshotKeys.open(await save('full.db'), '', signal);
      const read = async (name: string) => (await keys.read(name)).value.toString();
      expect(keys.table.size).toBe(302);
      expect(keys.table.has('many/1')).toBe(false);
      expect(await read('many/0')).toBe('second');
      expect(await read('many/2')).toBe('again');
      expect(await read('many/299')).toBe('299');
      expect(await read('odd\xff\x00/\x1b')).toBe('odd');
      expect(await read('n'.repeat(300))).toBe('long name');
      expect(await read('large')).toBe(large);
      await keys.close();
      const some = await SnapshotKeys.open(join(cluster.folder, 'full.db'), 'many/29', signal);
      expect([...some.table.keys()].sort()).toEqual([
        'many/29',
        ...Array.from({ length: 10 }, (_, n) => `many/29${n}`),
      ]);
      await some.close();
    });

    it('and compared with what the cluster has now', async () => {
      await client.put('many/5', 'other');
      await client.put('many/6', '6');
      await client.delete('many/7');
      await put('new', 'x');
      const keys = await SnapshotKeys.open(join(cluster.folder, 'full.db'), '', signal);
      expect(await compareKeys(keys, client, '', signal)).toEqual({
        changes: new Map([
          ['many/7', 'deleted'],
          ['many/5', 'changed'],
        ]),
        added: 1,
      });
      await keys.close();
    });

    it('unless it is damaged', async () => {
      const path = await save('damaged.db');
      const file = await open(path, 'r+');
      const { size } = await file.stat();
      // All but the first pages, which have the settings.
      await file.write(Buffer.alloc(size - 65_536, 0x55), 0, size - 65_536, 65_536);
      await file.close();
      await expect(SnapshotKeys.open(path, '', signal)).rejects.toMatchObject({ code: 'bad-input' });
      const text = join(cluster.folder, 'notes.txt');
      await writeFile(text, 'no snapshot');
      await expect(SnapshotKeys.open(text, '', signal)).rejects.toMatchObject({ code: 'bad-input' });
    });
  });
});
