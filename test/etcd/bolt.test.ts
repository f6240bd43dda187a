import { describe, expect, it } from 'vitest';
import { BoltFile, type ReadAt } from '../../src/etcd/bolt.ts';
import { PAGE } from './bolt-pages.ts';
import { writeDatabase } from './database-file.ts';

const reading =
  (bytes: Buffer): ReadAt =>
  async (offset, length) =>
    bytes.subarray(offset, offset + length);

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
    await expect(scan()).rejects.toThrow('corrupted');
    await expect(file.list('key')).rejects.toThrow('corrupted');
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
  await expect(open(511)).rejects.toThrow('Its format is not recognized.');
});

it.each([0, 1, 5, 17, 100])(
  'each value of a bucket of %i entries is found in the file without its page',
  async (count) => {
    // Every seventh value needs pages of its own, and one is longer than what is read at once.
    const items = Array.from({ length: count }, (_, index) => ({
      key: String(index).padStart(4, '0'),
      value: Buffer.alloc(index === 30 ? 2 ** 21 : index % 7 === 0 ? 3 * PAGE : 10, `${index} `),
    }));
    const read = reading(writeDatabase({ key: items }));
    const file = await BoltFile.open(read);
    const found: string[] = [];
    for await (const { entries } of file.scan('key'))
      for (const entry of entries) found.push(String(await read(entry.offset, entry.value.length)));
    expect(found).toEqual(items.map(({ value }) => String(value)));
  },
);
