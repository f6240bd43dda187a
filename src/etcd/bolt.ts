/**
 * Reads etcd's database file (bbolt, version 2) page by page, without loading it into memory. bbolt writes integers in
 * the byte order of its machine; this reader assumes little-endian, which excludes only IBM's s390x.
 */

import { t } from '../base/language.ts';

/** @returns fewer bytes at the end of the file */
export type ReadAt = (offset: number, length: number) => Promise<Buffer>;

/** Its message is a sentence about the file. */
export class BoltError extends Error {}

export const MAGIC = 0xed0cdaed;
export const VERSION = 2;
/** A page header: page number at 0, flags at 8, number of elements at 10, number of overflow pages at 12. */
export const HEADER_BYTES = 16;
export const ELEMENT_BYTES = 16;
/** The meta data after a page header: magic at 0, version at 4, page size at 8, root at 16, page count at 40, transaction at 48. */
export const META_BYTES = 64;
/** A bucket's value begins with the number of its root page and a sequence. */
export const BUCKET_HEADER_BYTES = 16;
/** Flags of a page (BRANCH, LEAF) and of a leaf's element (BUCKET). */
const BRANCH = 0x01;
export const LEAF = 0x02;
export const BUCKET = 0x01;
/** A tree of etcd's size has four levels; a damaged one may have a loop. */
const MAX_DEPTH = 32;
/** No system has pages above 64 kB. A larger value continues in the following pages. */
const MAX_PAGE_BYTES = 1 << 16;
/** The limit for those following pages together. */
const MAX_OVERFLOW_BYTES = 1 << 28;
/** Leaves that lie side by side are read in chunks of this size. */
const CHUNK_BYTES = 1 << 20;

export interface KeyValue {
  key: Buffer;
  value: Buffer;
}

interface Entry extends KeyValue {
  isBucket: boolean;
  /** The position of the value in the file. */
  offset: number;
}

/** A page of entries, and where it is. */
export interface Leaf {
  /** The page number; 0 for a small bucket that is stored inline, behind its header. */
  id: number;
  entries: Entry[];
}

interface Page {
  id: number;
  isLeaf: boolean;
  entries: (Entry | { key: Buffer; page: number })[];
}

export class BoltFile {
  readonly #read: ReadAt;
  readonly pageBytes: number;
  readonly #root: number;
  /** The minimum size of the file, according to its meta page. */
  readonly bytes: number;
  /** The number of its last transaction. */
  readonly transaction: number;

  private constructor(read: ReadAt, pageBytes: number, meta: Buffer) {
    this.#read = read;
    this.pageBytes = pageBytes;
    this.#root = readUint64(meta, 16);
    this.bytes = readUint64(meta, 40) * pageBytes;
    this.transaction = readUint64(meta, 48);
  }

  /** @throws BoltError for any other file */
  static async open(read: ReadAt): Promise<BoltFile> {
    const head = await read(0, HEADER_BYTES + META_BYTES);
    if (head.length < HEADER_BYTES + META_BYTES || head.readUInt32LE(HEADER_BYTES) !== MAGIC)
      throw new BoltError(t`It is not an etcd database.`);
    const meta = head.subarray(HEADER_BYTES);
    const pageBytes = meta.readUInt32LE(8);
    if (meta.readUInt32LE(4) !== VERSION || pageBytes < 512 || pageBytes > MAX_PAGE_BYTES)
      throw new BoltError(t`Its format is not recognized.`);
    // Transactions write the two meta pages in turn. Only in a snapshot is the first one always the newer.
    const second = await read(pageBytes + HEADER_BYTES, META_BYTES);
    const isNewer =
      second.length === META_BYTES && second.readUInt32LE() === MAGIC && readUint64(second, 48) > readUint64(meta, 48);
    return new BoltFile(read, pageBytes, isNewer ? second : meta);
  }

  /** All entries of a small bucket, in order; empty if there is no such bucket. @throws BoltError */
  async list(bucket: string): Promise<KeyValue[]> {
    const page = await this.#findBucket(bucket);
    return page === undefined ? [] : this.#listEntries(page, 0);
  }

  /** Each value leads to a bucket's pages, or has its entries. @throws BoltError */
  async listBuckets(): Promise<Entry[]> {
    return this.#listEntries(await this.#readPage(this.#root), 0);
  }

  /** The last key of a bucket, read with one page a level. @throws BoltError */
  async lastKey(bucket: string): Promise<Buffer | undefined> {
    let page = await this.#findBucket(bucket);
    for (let depth = 0; page !== undefined && depth < MAX_DEPTH; depth += 1) {
      const last: Page['entries'][number] | undefined = page.entries.at(-1);
      if (last === undefined || !('page' in last)) return last?.key;
      page = await this.#readPage(last.page);
    }
    return undefined;
  }

  /**
   * Each entry of a bucket once, in the order of the file: a large one is read at the speed of the disk, and never held in memory.
   * @throws BoltError
   */
  async *scan(bucket: string): AsyncGenerator<Leaf, void> {
    const root = await this.#findBucket(bucket);
    if (root === undefined) return;
    if (root.isLeaf) return yield toLeaf(root);
    const ids = await this.#listLeaves(root);
    // The outer loop reads a chunk, and the inner one yields the leaves that begin in it.
    for (let next = 0; next < ids.length;) {
      const first = ids[next] ?? 0;
      const chunk = await this.#read(first * this.pageBytes, Math.max(CHUNK_BYTES, this.pageBytes));
      if (chunk.length < this.pageBytes) throw createDamageError();
      for (; next < ids.length; next += 1) {
        const id = ids[next] ?? 0;
        const page = chunk.subarray((id - first) * this.pageBytes);
        if (page.length < this.pageBytes) break;
        const bytes = (1 + page.readUInt32LE(12)) * this.pageBytes;
        const isWhole = bytes <= page.length && readUint64(page, 0) === id;
        yield toLeaf(isWhole ? parsePage(page.subarray(0, bytes), id * this.pageBytes) : await this.#readPage(id));
      }
    }
  }

  /**
   * Lists the page numbers of all leaves, level by level. All leaves are equally deep, so a level's first page shows
   * whether it is the last.
   */
  async #listLeaves(root: Page): Promise<number[]> {
    let level = listChildren(root);
    for (let depth = 0; depth < MAX_DEPTH; depth += 1) {
      const [first] = level;
      // A level with more pages than the file has means that pages refer to each other in a loop.
      if (first === undefined || level.length * this.pageBytes > this.bytes) break;
      if ((await this.#readPage(first)).isLeaf) return level.sort((a, b) => a - b);
      const next: number[] = [];
      for (const id of level) next.push(...listChildren(await this.#readPage(id)));
      level = next;
    }
    throw createDamageError();
  }

  async #findBucket(name: string): Promise<Page | undefined> {
    const buckets = await this.listBuckets();
    const found = buckets.find(({ key, isBucket }) => isBucket && key.toString('latin1') === name);
    if (found === undefined) return undefined;
    const root = readUint64(found.value, 0);
    // A small bucket has no page of its own: it lies behind its header.
    return root === 0
      ? parsePage(found.value.subarray(BUCKET_HEADER_BYTES), found.offset + BUCKET_HEADER_BYTES)
      : this.#readPage(root);
  }

  async #listEntries(page: Page, depth: number): Promise<Entry[]> {
    if (depth > MAX_DEPTH) throw createDamageError();
    const entries: Entry[] = [];
    for (const entry of page.entries)
      entries.push(
        ...('page' in entry ? await this.#listEntries(await this.#readPage(entry.page), depth + 1) : [entry]),
      );
    return entries;
  }

  async #readPage(id: number): Promise<Page> {
    const at = id * this.pageBytes;
    const first = await this.#read(at, this.pageBytes);
    if (first.length < this.pageBytes || readUint64(first, 0) !== id) throw createDamageError();
    const overflowBytes = first.readUInt32LE(12) * this.pageBytes;
    if (overflowBytes > MAX_OVERFLOW_BYTES) throw createDamageError();
    return parsePage(overflowBytes === 0 ? first : await this.#read(at, this.pageBytes + overflowBytes), at);
  }
}

export const createDamageError = () => new BoltError(t`It is corrupted: its pages are inconsistent.`);

const listChildren = ({ entries }: Page): number[] =>
  entries.map((entry) => {
    if ('page' in entry) return entry.page;
    throw createDamageError();
  });

const toLeaf = ({ id, entries }: Page): Leaf => ({
  id,
  entries: entries.map((entry) => {
    if ('page' in entry) throw createDamageError();
    return entry;
  }),
});

const readUint64 = (bytes: Buffer, at: number): number => Number(bytes.readBigUInt64LE(at));

/** @param position of the page in the file */
function parsePage(bytes: Buffer, position: number): Page {
  try {
    const flags = bytes.readUInt16LE(8);
    if (flags !== LEAF && flags !== BRANCH) throw createDamageError();
    const isLeaf = flags === LEAF;
    const take = (start: number, length: number): Buffer => {
      if (start + length > bytes.length) throw createDamageError();
      return bytes.subarray(start, start + length);
    };
    const entries = Array.from({ length: bytes.readUInt16LE(10) }, (_, index) => {
      const at = HEADER_BYTES + index * ELEMENT_BYTES;
      // A branch element has the key's distance, the key's size and the child page. A leaf element has flags, the key's
      // distance, the key's size and the value's size. Distances count from the element.
      if (!isLeaf)
        return { key: take(at + bytes.readUInt32LE(at), bytes.readUInt32LE(at + 4)), page: readUint64(bytes, at + 8) };
      const start = at + bytes.readUInt32LE(at + 4);
      const keyBytes = bytes.readUInt32LE(at + 8);
      return {
        isBucket: (bytes.readUInt32LE(at) & BUCKET) !== 0,
        key: take(start, keyBytes),
        offset: position + start + keyBytes,
        value: take(start + keyBytes, bytes.readUInt32LE(at + 12)),
      };
    });
    return { id: readUint64(bytes, 0), isLeaf, entries };
  } catch (cause) {
    throw cause instanceof BoltError ? cause : createDamageError();
  }
}
