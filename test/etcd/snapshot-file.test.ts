import { describe, expect, it } from 'vitest';
import type { ReadAt } from '../../src/etcd/bolt.ts';
import {
  compareHashes,
  findSizeProblem,
  formatSnapshotName,
  parseSnapshotName,
  readSnapshotContent,
} from '../../src/etcd/snapshot-file.ts';
import { bucket, formatHeads, PAGE, page, revision } from './bolt-pages.ts';
import { writeDatabase } from './database-file.ts';

function database(): Buffer {
  const keys = (from: number, to: number) =>
    Array.from({ length: to - from + 1 }, (_, index) => ({ key: revision(from + index), value: 'x' }));
  const member = JSON.stringify({ name: 'pi1', peerURLs: ['https://10.0.0.1:2380'] });
  return Buffer.concat([
    ...formatHeads(8),
    page(2, [bucket('key', 3), bucket('members', 6), bucket('meta', 7)]),
    page(
      3,
      [
        { key: revision(2), value: '' },
        { key: revision(9), value: '' },
      ],
      [4, 5],
    ),
    page(4, keys(2, 8)),
    page(5, keys(9, 12)),
    page(6, [{ key: '8e9e05c52164694d', value: member }]),
    page(7, [
      { key: 'finishedCompactRev', value: revision(5) },
      { key: 'term', value: 'x' },
    ]),
  ]);
}

/** With other bytes of a page, from there on. */
function damage(id: number, at: number, ...bytes: number[]): Buffer {
  const changed = database();
  Buffer.from(bytes).copy(changed, id * PAGE + at);
  return changed;
}

const reading =
  (bytes: Buffer): ReadAt =>
  async (offset, length) =>
    bytes.subarray(offset, offset + length);

describe('readSnapshotContent', () => {
  it('finds the last revision, the last compaction and the members', async () => {
    expect(await readSnapshotContent(reading(database()))).toEqual({
      revision: 12,
      compacted: 5,
      members: [{ id: '8e9e05c52164694d', name: 'pi1', peerUrls: ['https://10.0.0.1:2380'] }],
    });
  });

  it.each([
    ['an empty file', Buffer.alloc(0), 'It is not an etcd database'],
    ['another file', Buffer.alloc(2 * PAGE, 'text'), 'It is not an etcd database'],
    ['a file that is cut off', database().subarray(0, 5 * PAGE), 'corrupted'],
    ['pages in another order', Buffer.concat([database().subarray(0, 3 * PAGE), database()]), 'corrupted'],
    ['a later format', damage(0, 20, 3), 'format is not recognized'],
    ['pages of 256 bytes', damage(0, 24, 0, 1), 'format is not recognized'],
    ['a page of an unknown kind', damage(6, 8, 16), 'corrupted'],
    ['a page with more entries than fit', damage(6, 10, 255, 255), 'corrupted'],
    ['a value that ends behind its page', damage(6, 16 + 12, 255, 255), 'corrupted'],
    ['a page that goes on for gigabytes', damage(6, 12, 255, 255, 255), 'corrupted'],
    ['a page that leads to itself', damage(7, 8, 1, 0, 1, 0, 0, 0, 0, 0, 16, 0, 0, 0, 0, 0, 0, 0, 7), 'corrupted'],
    ['a database of another program', damage(7, 10, 0), 'not an etcd database'],
  ])('refuses %s', async (_, bytes, message) => {
    await expect(readSnapshotContent(reading(bytes))).rejects.toThrow(message);
  });
});

it('readSnapshotContent skips a member that it cannot read', async () => {
  const bytes = writeDatabase({ members: [{ key: 'a', value: 'no JSON' }], meta: [{ key: 'term', value: '' }] });
  expect(await readSnapshotContent(reading(bytes))).toEqual({ revision: 1, compacted: 0, members: [] });
});

it.each([
  [0, 'truncated or is not an etcd snapshot'],
  [4096, 'no trailing checksum'],
  [4100, 'truncated or is not an etcd snapshot'],
  [4128, undefined],
])('recognizes by a size of %i bytes what a file lacks', (bytes, problem) => {
  const found = findSizeProblem(bytes);
  if (problem === undefined) expect(found).toBeUndefined();
  else expect(found).toContain(problem);
});

it('compares checksums only of the same revision after the same compaction', () => {
  const own = { revision: 7, hash: 1, compacted: 3 };
  expect(compareHashes([own], [{ ...own, revision: 9 }, own])).toBe('equal');
  expect(compareHashes([own], [{ ...own, hash: 2 }])).toBe('different');
  expect(compareHashes([own], [{ ...own, hash: 2, compacted: 5 }])).toBe('unknown');
  expect(compareHashes([], [own])).toBe('unknown');
});

it('finds cluster, time and checksum in the name that it gave', () => {
  const at = new Date('2026-12-20T14:30:05.000Z');
  const name = formatSnapshotName('home-lab', at, 1234, 'ab'.repeat(32));
  expect(name).toBe('home-lab-20261220T143005Z-r1234-abababababab.db');
  expect(parseSnapshotName(name)).toEqual({ cluster: 'home-lab', at, revision: 1234, checksum: 'ab'.repeat(6) });
  expect(parseSnapshotName('etcd.db')).toBeUndefined();
});
