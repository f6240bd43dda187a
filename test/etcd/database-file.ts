/** Databases as etcd writes them, made without an etcd. */
import { createHash } from 'node:crypto';
import { encodeMessage } from '../../src/etcd/protobuf.ts';
import { bucket, formatHeads, type Item, PAGE, page, revision } from './bolt-pages.ts';

/** A database with these buckets. Leaves have few entries and branches few leaves, so that small trees have several levels. */
export function writeDatabase(buckets: Readonly<Record<string, readonly Item[]>>, most = 4): Buffer {
  const pages: Buffer[] = [];
  let free = 2;
  const add = (write: (id: number) => Buffer): number => {
    const id = free;
    const bytes = write(id);
    pages.push(bytes);
    free += bytes.length / PAGE;
    return id;
  };
  const split = <T>(items: readonly T[]): T[][] =>
    Array.from({ length: Math.ceil(items.length / most) }, (_, index) => items.slice(index * most, (index + 1) * most));
  const roots = Object.entries(buckets).map(([name, items]) => {
    // A small bucket lies in its entry.
    const bytes = items.reduce((sum, { key, value }) => sum + 16 + key.length + value.length, 16);
    if (items.length <= 1 && bytes <= PAGE / 4) return bucket(name, 0, page(0, items).subarray(0, bytes));
    let level = split(items).map((some) => ({ key: some[0]?.key ?? '', page: add((id) => page(id, some)) }));
    while (level.length > 1)
      level = split(level).map((some) => ({
        key: some[0]?.key ?? '',
        page: add((id) =>
          page(
            id,
            some.map(({ key }) => ({ key, value: '' })),
            some.map((each) => each.page),
          ),
        ),
      }));
    return bucket(name, level[0]?.page ?? 0);
  });
  const root = add((id) => page(id, roots));
  return Buffer.concat([...formatHeads(free, root), ...pages]);
}

/** A change of a key; without a value it was deleted. */
export interface KeyChange {
  key: string;
  value?: string | Buffer;
  lease?: bigint;
}

/** A snapshot after these changes, which begin with revision 2. Keys have one character a byte. */
export function writeSnapshot(changes: readonly KeyChange[]): Buffer {
  const database = writeDatabase({
    key: changes.map(({ key, value, lease }, index) => ({
      key: revision(index + 2, value === undefined ? 't' : ''),
      value: encodeMessage({ 1: Buffer.from(key, 'latin1'), 3: BigInt(index + 2), 5: value, 6: lease }),
    })),
    members: [{ key: '8e9e05c52164694d', value: '{"name":"pi1","peerURLs":["https://10.0.0.1:2380"]}' }],
    meta: [{ key: 'finishedCompactRev', value: revision(1) }],
  });
  return Buffer.concat([database, createHash('sha256').update(database).digest()]);
}
