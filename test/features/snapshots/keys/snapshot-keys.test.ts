/** What `snapshot show` says of files with keys. After a change: npx vitest run test/features/snapshots/keys/snapshot-keys.test.ts -u */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openKeys } from '../../../../src/features/snapshots/keys/open.ts';
import { SnapshotKeys } from '../../../../src/features/snapshots/keys/snapshot-keys.ts';
import { writeSnapshot } from '../../../etcd/database-file.ts';
import { FakeCluster } from '../../../support/fake-cluster.ts';

const cluster = new FakeCluster('serving');
const NAME = 'lab-20261220T143005Z-r9-abababababab.db';
const entry = (key: string, value: string) =>
  `${JSON.stringify({ key: Buffer.from(key).toString('base64'), value: Buffer.from(value).toString('base64'), mod_revision: 4, lease: '7' })}\n`;

it('shows folders, keys, and what became of them', async () => {
  const many = Array.from({ length: 25 }, (_, index) => ({
    key: `/many/${String(index).padStart(2, '0')}`,
    value: 'x',
  }));
  await writeFile(
    join(cluster.path, NAME),
    writeSnapshot([
      { key: '/app/kept', value: 'as it was' },
      { key: '/app/changed', value: 'first' },
      { key: '/app/gone', value: 'x' },
      { key: '/app/gone' },
      { key: '/app/changed', value: 'second' },
      { key: '/app/back', value: 'x' },
      { key: '/app/back' },
      { key: '/app/back', value: 'again', lease: 7n },
      { key: 'odd\xff\x00/\x1b', value: 'odd' },
      ...many,
    ]),
  );
  await writeFile(join(cluster.path, 'replaced.json'), entry('a/b', 'one') + entry('a/c', 'three') + entry('b', ''));
  await writeFile(join(cluster.path, 'broken.json'), `${entry('a/b', 'one')}{"value":"x"}\n`);
  await writeFile(join(cluster.path, 'cut.json'), entry('a/b', 'one').slice(0, 20));
  await writeFile(join(cluster.path, 'short.db'), writeSnapshot(many).subarray(0, 4096 * 5));
  for (const [key, value] of Object.entries({ '/app/changed': 'third', '/app/kept': 'as it was', '/app/new': 'x' }))
    cluster.etcd.keys.set(key, value);

  const shown: string[] = [];
  for (const words of [
    ...[NAME, `${NAME} /app/`, `${NAME} /app/ch`, `${NAME} /none`, `${NAME} 'odd\\xff'`, `${NAME} /app/ --json`],
    ...[
      `${NAME} --compare ./lab.yaml`,
      `${NAME} /app/ --compare ./lab.yaml`,
      `${NAME} /app/ --compare ./lab.yaml --json`,
    ],
    ...['replaced.json', 'replaced.json a/', 'broken.json', 'cut.json', 'short.db', 'none.db', '.'],
  ])
    shown.push(await cluster.show(`snapshot show ${words}`));
  await expect(shown.join('\n')).toMatchFileSnapshot('snapshot-keys.txt');
});

it('reads names at the border of the short form of a length, and leaves deleted keys out', async () => {
  const path = join(cluster.path, 'names.db');
  const names = [127, 128].map((length) => 'n'.repeat(length));
  const changes = [...names, 'gone'].map((key) => ({ key, value: 'x' }));
  await writeFile(path, writeSnapshot([...changes, { key: 'gone' }]));
  const keys = await SnapshotKeys.open(path, '', new AbortController().signal);
  await keys.close();
  expect([...keys.table.keys()]).toEqual(names);
});

it('reads values and leases of the last change', async () => {
  const path = join(cluster.path, 'values.db');
  const large = 'large '.repeat(2000);
  await writeFile(
    path,
    writeSnapshot([
      { key: 'a', value: 'first' },
      { key: 'a', value: 'second', lease: 7n },
      { key: 'b', value: large },
      { key: 'n'.repeat(130), value: 'long name' },
    ]),
  );
  const { signal } = new AbortController();
  const replaced = join(cluster.path, 'values.json');
  await writeFile(replaced, entry('a/b', 'one') + entry('a/c', 'three'));
  const { source } = await openKeys(replaced, { signal });
  expect(await source.read('a/c')).toMatchObject({ value: Buffer.from('three'), lease: '7', revision: 4 });
  await source.close();
  const keys = await SnapshotKeys.open(path, '', signal);
  expect(await keys.read('a')).toEqual({ value: Buffer.from('second'), lease: '7' });
  expect((await keys.read('b')).value.toString()).toBe(large);
  expect(keys.table.get('a')?.revision).toBe(3);
  expect((await keys.read('n'.repeat(130))).value.toString()).toBe('long name');
  await keys.close();
  await expect(keys.read('a')).rejects.toMatchObject({ code: 'bad-input', message: expect.stringContaining(path) });
  await expect(SnapshotKeys.open(path, '', AbortSignal.abort(new Error('stopped')))).rejects.toThrow('stopped');
});
