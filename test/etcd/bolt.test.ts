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
