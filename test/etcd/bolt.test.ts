import { describe, expect, it } from 'vitest';
import { BoltFile, type ReadAt } from '../../src/etcd/bolt.ts';
import { type Item, PAGE } from './bolt-pages.ts';
import { writeDatabase } from './database-file.ts';

const reading =
  (bytes: Buffer): ReadAt =>
  async (offset, length) =>
    bytes.subarray(offset, offset + length);
/** Every seventh value needs pages of its own, and one is longer than what is read at once. */
const itemsOf = (count: number): Item[] =>
  Array.from({ length: count }, (_, index) => ({
    key: String(index).padStart(4, '0'),
    value: Buffer.alloc(index === 30 ? 2 ** 21 : index % 7 === 0 ? 3 * PAGE : 10, `${index} `),
  }));

describe.each([0, 1, 2, 4, 5, 16, 17, 100])('a bucket of %i entries', (count) => {
  const items = itemsOf(count);
  const bytes = writeDatabase({ other: itemsOf(3), key: items, last: [{ key: 'a', value: 'b' }] });
  const texts = items.map(({ key, value }) => [key, value.toString()]);

  it('is read as a list, entry by entry, and from its end', async () => {
    const read = reading(bytes);
    const file = await BoltFile.open(read);
    expect(file.bytes).toBe(bytes.length);
    expect((await file.list('key')).map(({ key, value }) => [key.toString(), value.toString()])).toEqual(texts);
    expect((await file.lastKey('key'))?.toString()).toBe(items.at(-1)?.key);
    const scanned: string[][] = [];
    for await (const { id, entries } of file.scan('key'))
      for (const entry of entries) {
        const { key, value } = entry;
        scanned.push([key.toString(), value.toString()]);
        if (id !== 0) expect(value.equals(await read(file.locate(id, entry), value.length)), `${key}`).toBe(true);
      }
    expect(scanned).toEqual(texts);
  });
});

it('reads large buckets with few calls', async () => {
  const items = Array.from({ length: 2000 }, (_, index) => ({ key: String(index).padStart(4, '0'), value: 'x' }));
  const bytes = writeDatabase({ key: items }, 100);
  let calls = 0;
  const file = await BoltFile.open((offset, length) => {
    calls += 1;
    return reading(bytes)(offset, length);
  });
  let count = 0;
  for await (const { entries } of file.scan('key')) count += entries.length;
  expect([count, calls]).toEqual([2000, 5]);
});

it('finds nothing in a bucket that is not there', async () => {
  const file = await BoltFile.open(reading(writeDatabase({ key: itemsOf(9) })));
  expect(await file.list('none')).toEqual([]);
  expect(await file.lastKey('none')).toBeUndefined();
  expect((await file.scan('none').next()).done).toBe(true);
});

/** Page 2 is the first leaf of "key", which has three of them; then come their branch and the root. */
describe('a damaged bucket', () => {
  const whole = writeDatabase({ key: Array.from({ length: 12 }, (_, index) => ({ key: `${index}`, value: 'x' })) });
  it.each<[string, (bytes: Buffer) => void]>([
    ['leads back to itself', (bytes) => bytes.writeBigUInt64LE(5n, 5 * PAGE + 16 + 8)],
    ['has leaves beside branches', (bytes) => bytes.writeBigUInt64LE(5n, 5 * PAGE + 32 + 8)],
    ['has a leaf with another number', (bytes) => bytes.writeBigUInt64LE(7n, 3 * PAGE)],
    ['leads behind the end of the file', (bytes) => bytes.writeBigUInt64LE(99n, 5 * PAGE + 48 + 8)],
  ])('is refused if it %s', async (_, change) => {
    const bytes = Buffer.from(whole);
    change(bytes);
    const file = await BoltFile.open(reading(bytes));
    const scan = async () => {
      for await (const _leaf of file.scan('key'));
    };
    await expect(scan()).rejects.toThrow('damaged');
    await expect(file.list('key')).rejects.toThrow('damaged');
  });
});

it('a bucket is scanned in the order of the file, whatever the order of its keys', async () => {
  const bytes = writeDatabase({ key: Array.from({ length: 12 }, (_, index) => ({ key: `${index}`, value: 'x' })) });
  bytes.writeBigUInt64LE(4n, 5 * PAGE + 16 + 8);
  bytes.writeBigUInt64LE(2n, 5 * PAGE + 48 + 8);
  const ids: number[] = [];
  for await (const { id } of (await BoltFile.open(reading(bytes))).scan('key')) ids.push(id);
  expect(ids).toEqual([2, 3, 4]);
});

it('pages have at least 512 bytes', async () => {
  const open = (pageBytes: number) => {
    const bytes = writeDatabase({});
    bytes.writeUInt32LE(pageBytes, 24);
    return BoltFile.open(reading(bytes));
  };
  await expect(open(512)).resolves.toBeInstanceOf(BoltFile);
  await expect(open(511)).rejects.toThrow('Its format is not known.');
});
