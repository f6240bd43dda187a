/**
 * Replaces small buckets of etcd's database file (bbolt, see bolt.ts) without moving any other page. Like a transaction
 * of bbolt itself, it adds a new list of buckets at the end, and points the meta pages to it.
 */

import {
  type BoltFile,
  BUCKET,
  BUCKET_HEADER_BYTES,
  ELEMENT_BYTES,
  HEADER_BYTES,
  type KeyValue,
  LEAF,
  MAGIC,
  META_BYTES,
  VERSION,
} from './bolt.ts';

type Buckets = Readonly<Record<string, readonly KeyValue[]>>;

/** The changed file has `head` in place of its first bytes, and `tail` in place of all from `tailOffset` on. */
export interface BoltPatch {
  head: Buffer;
  tailOffset: number;
  tail: Buffer;
}

const META = 0x04;
/** bbolt then finds the free pages at its start, as it does in all of etcd's files. */
const NO_FREELIST = 0xffff_ffff_ffff_ffffn;
const DEFAULT_PAGE_BYTES = 4096;

/** @throws BoltError */
export async function replaceBuckets(file: BoltFile, buckets: Buckets): Promise<BoltPatch> {
  const keptBuckets = (await file.listBuckets()).filter(({ key }) => !Object.hasOwn(buckets, key.toString()));
  return addRoot(file, [...keptBuckets, ...encodeBuckets(buckets)]);
}

export function createDatabase(buckets: Buckets): Buffer {
  const onlyMetaPages = { pageBytes: DEFAULT_PAGE_BYTES, bytes: 2 * DEFAULT_PAGE_BYTES, transaction: 0 };
  const { head, tail } = addRoot(onlyMetaPages, encodeBuckets(buckets));
  return Buffer.concat([head, tail]);
}

/** Each bucket lies inline, behind its header. bbolt gives a large one pages of its own when it next changes. */
const encodeBuckets = (buckets: Buckets): KeyValue[] =>
  Object.entries(buckets).map(([name, entries]) => ({
    key: Buffer.from(name),
    value: Buffer.concat([Buffer.alloc(BUCKET_HEADER_BYTES), encodeLeaf(entries, 0)]),
  }));

function addRoot(
  { pageBytes, bytes, transaction }: Pick<BoltFile, 'pageBytes' | 'bytes' | 'transaction'>,
  buckets: readonly KeyValue[],
): BoltPatch {
  const root = bytes / pageBytes;
  const leaf = encodeLeaf(buckets, BUCKET);
  const leafPages = Math.ceil(leaf.length / pageBytes);
  const tail = Buffer.concat([leaf], leafPages * pageBytes);
  tail.writeBigUInt64LE(BigInt(root), 0);
  tail.writeUInt32LE(leafPages - 1, 12);
  const metaPages = [0, 1].map((id) => {
    const page = Buffer.alloc(pageBytes);
    page.writeBigUInt64LE(BigInt(id), 0);
    page.writeUInt16LE(META, 8);
    const meta = page.subarray(HEADER_BYTES, HEADER_BYTES + META_BYTES);
    meta.writeUInt32LE(MAGIC, 0);
    meta.writeUInt32LE(VERSION, 4);
    meta.writeUInt32LE(pageBytes, 8);
    meta.writeBigUInt64LE(BigInt(root), 16);
    meta.writeBigUInt64LE(NO_FREELIST, 32);
    meta.writeBigUInt64LE(BigInt(root + leafPages), 40);
    // Even transactions write page 0, and odd ones page 1.
    meta.writeBigUInt64LE(BigInt(transaction - (transaction % 2) + 2 + id), 48);
    meta.writeBigUInt64LE(hashFnv1a(meta.subarray(0, 56)), 56);
    return page;
  });
  return { head: Buffer.concat(metaPages), tailOffset: bytes, tail };
}

/** @param flags of every element */
function encodeLeaf(entries: readonly KeyValue[], flags: number): Buffer {
  const sortedEntries = entries.toSorted((a, b) => a.key.compare(b.key));
  const header = Buffer.alloc(HEADER_BYTES + entries.length * ELEMENT_BYTES);
  header.writeUInt16LE(LEAF, 8);
  header.writeUInt16LE(entries.length, 10);
  let keyOffset = header.length;
  for (const [index, { key, value }] of sortedEntries.entries()) {
    const at = HEADER_BYTES + index * ELEMENT_BYTES;
    header.writeUInt32LE(flags, at);
    header.writeUInt32LE(keyOffset - at, at + 4);
    header.writeUInt32LE(key.length, at + 8);
    header.writeUInt32LE(value.length, at + 12);
    keyOffset += key.length + value.length;
  }
  return Buffer.concat([header, ...sortedEntries.flatMap(({ key, value }) => [key, value])]);
}

/** The checksum of a meta page: FNV-1a with 64 bits. */
const hashFnv1a = (bytes: Buffer): bigint =>
  bytes.reduce((hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n), 0xcbf29ce484222325n);
