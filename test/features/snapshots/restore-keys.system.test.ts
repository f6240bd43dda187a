/** Keys are deleted and changed after a snapshot, and some of them come back. */
import { open, readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { EndpointClient } from '../../../src/etcd-client/endpoint.ts';
import type { TestCluster } from '../../health/cluster.ts';
import { DEFAULT_ETCD, type EtcdVersion, findEtcd } from '../../setup/etcd.ts';
import { Home } from '../../support/home.ts';
import { runningCluster } from '../../support/running-cluster.ts';
import { storedObject } from './keys/fixtures.ts';

const versions: EtcdVersion[] = ['3.4', '3.5', DEFAULT_ETCD];
const binaries = new Map(
  await Promise.all(versions.map(async (version) => [version, (await findEtcd(version))?.etcd] as const)),
);
const SNAPSHOT = './before.db';
const ODD = 'odd\\xff\\x00';

describe.each(versions)('with etcd %s', { timeout: 120_000 }, (version) => {
  const binary = binaries.get(version);
  describe.skipIf(binary === undefined)('keys of a snapshot', () => {
    const home = new Home();
    let cluster: TestCluster;
    let client: EndpointClient;
    const put = (key: string, value: string | Buffer, lease = '0') =>
      client.put(Buffer.from(key, 'latin1'), value, lease);
    const read = async (key: string) => (await client.read(Buffer.from(key, 'latin1')))?.value.toString();
    const restoreFrom = async (file: string, ...words: string[]) => {
      const { code, stdout, stderr } = await home.run([
        ...['snapshot', 'restore-keys', './lab.yaml', file, '--yes'],
        ...words,
      ]);
      return { code, text: stdout + stderr };
    };

    const restore = (...words: string[]) => restoreFrom(SNAPSHOT, ...words);
    const save = async (name: string) => {
      const file = await open(join(home.path, name), 'w');
      for await (const { bytes } of client.snapshot({ idleMs: 10_000 })) await file.write(bytes);
      await file.close();
    };

    beforeAll(async () => {
      cluster = await runningCluster(home, binary ?? '', ['root']);
      client = new EndpointClient(cluster.member('m1').clientUrl, cluster.credentials);
      await put('app/kept', 'as it was');
      await put('app/deleted', 'back again');
      await put('app/changed', 'first');
      await put('odd\xff\x00', 'odd');
      await put('app/temporary', 'x', await client.grantLease(3600));
      const lease = await client.grantLease(3600);
      await put('app/vanished', 'x', lease);
      await put(
        '/registry/pods/default/web',
        storedObject({ kind: 'Pod', name: 'web', namespace: 'default', uid: 'p' }),
      );
      await save(SNAPSHOT);
      await client.revokeLease(lease);
      for (const key of ['app/deleted', 'app/temporary', '/registry/pods/default/web']) await client.delete(key);
      await client.put('app/changed', 'second');
      await client.put('app/new', 'x');
    }, 60_000);
    afterAll(async () => {
      client?.close();
      await cluster?.remove();
    });

    it('are compared with those of the cluster', async () => {
      const { stdout } = await home.run(['snapshot', 'show', SNAPSHOT, 'app/', '--compare', './lab.yaml', '--json']);
      const { entries, changes, added } = JSON.parse(stdout);
      expect(entries).toHaveLength(5);
      expect(added).toBe(1);
      expect(Object.fromEntries(changes.map(({ key, change }: Record<string, string>) => [key, change]))).toEqual({
        'app/deleted': 'deleted',
        'app/temporary': 'deleted',
        'app/vanished': 'deleted',
        'app/changed': 'changed',
      });
      const shown = await home.run(['snapshot', 'show', SNAPSHOT, '--compare', './lab.yaml']);
      expect(shown.stdout).toMatch(/^before\.db: revision \d+, 7 keys\nname +keys +size +since then\n/);
      expect(shown.stdout).toContain("restore-keys ./lab.yaml ./before.db --deleted --prefix ''");
    });

    it('come back where the cluster has none, and leave later values alone', async () => {
      const { code, text } = await restore('--prefix', '', '--deleted');
      expect(code, text).toBe(0);
      expect(text).toContain('Restored 3 keys.');
      expect(await read('app/deleted')).toBe('back again');
      expect(await read('app/changed')).toBe('second');
      expect(await read('app/vanished')).toBeUndefined();
      const { lease } = (await client.read(Buffer.from('app/temporary'))) ?? {};
      expect(lease).not.toBe('0');
    });

    it('come back over later values, which can be brought back, too', async () => {
      const { code, text } = await restore('--key', 'app/changed', '--key', ODD);
      expect(code, text).toBe(0);
      expect(await read('app/changed')).toBe('first');
      const folder = join(home.path, '.local/state/etcd-wizard/lab/replaced-keys');
      const [name = ''] = await readdir(folder);
      expect((await stat(join(folder, name))).mode & 0o777).toBe(0o600);
      const undo = /snapshot restore-keys (\S+) (\S+) --prefix ''/.exec(text);
      expect(undo?.[2]).toBe(join(folder, name));
      expect((await home.run(['snapshot', 'show', join(folder, name)])).stdout).toContain('under app/');
      const undone = await home.run([
        'snapshot',
        'restore-keys',
        './lab.yaml',
        undo?.[2] ?? '',
        '--prefix',
        '',
        '--yes',
      ]);
      expect(undone.code, undone.stderr).toBe(0);
      expect(await read('app/changed')).toBe('second');
    });

    it('come back by the thousand, between other keys and over much larger values, with progress', async () => {
      const write = (names: string[], value: string) =>
        client.replace(
          names.map((name) => ({ key: Buffer.from(name), value: Buffer.from(value), lease: '0', revision: 0 })),
        );
      const numbers = Array.from({ length: 1000 }, (_, index) => index);
      for (const folder of 'abc')
        await write(
          numbers.map((n) => `many/${folder}/${n}`),
          'before',
        );
      await save('many.db');
      await client.deleteAll('many/');
      for (const suffix of ['-x', '-y'])
        await write(
          numbers.map((n) => `many/a/${n}${suffix}`),
          'other',
        );
      await write(['many/a/999'], 'before');
      for (const n of numbers.slice(0, 18)) await client.put(`many/b/${n}`, 'x'.repeat(1_000_000));
      const { code, text } = await restoreFrom('./many.db', '--prefix', 'many/');
      expect(code, text).toBe(0);
      for (const line of ['2000 of 3000 keys compared', '2999 of 2999 keys written', 'current values of 18 keys'])
        expect(text).toContain(line);
      expect([await client.count('many/'), await read('many/b/7'), await read('many/a/7-x')]).toEqual([
        5000,
        'before',
        'other',
      ]);
      await client.deleteAll('many/');
    });

    it('come back with the largest value that etcd takes, and a long name does not widen the list', async () => {
      const key = `large/${'k'.repeat(20_000)}`;
      let size = 1.5 * 2 ** 20 - key.length;
      const isTaken = () =>
        client.put(key, Buffer.alloc(size)).then(
          () => true,
          () => false,
        );
      while (!(await isTaken())) size -= 8;
      // The id of a request is a varint, whose length differs between members.
      await client.put(key, Buffer.alloc(size - 4));
      await client.put('large/short', '');
      await save('large.db');
      await client.deleteAll('large/');
      expect((await home.run(['snapshot', 'show', './large.db', 'large/'])).stdout.length).toBeLessThan(1000);
      const { code, text } = await restoreFrom('./large.db', '--prefix', 'large/');
      expect(code, text).toBe(0);
      expect(await read(key)).toHaveLength(size - 4);
      await client.deleteAll('large/');
    });

    it('come back without their lease if the user says so, also with users of etcd turned on', async () => {
      await cluster.post('auth/user/add', { name: 'root', password: 'x' });
      await cluster.post('auth/user/grant', { user: 'root', role: 'root' });
      expect(await cluster.post('auth/enable', {})).toBe(200);
      const { code, text } = await restore('--key', 'app/vanished', '--without-lease');
      expect(code, text).toBe(0);
      expect(await read('app/vanished')).toBe('x');
      expect((await restore('--key', 'app/vanished')).text).toContain('These keys in lab already match the snapshot.');
    });
  });
});
