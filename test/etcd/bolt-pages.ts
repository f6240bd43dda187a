/** Pages of a database file of etcd (bbolt). */

export const PAGE = 4096;
/** As a key of the bucket `key`. @param mark "t" of a deleted key */
export const revision = (main: number, mark = ''): Buffer => {
  const bytes = Buffer.alloc(17, '_');
  bytes.writeBigUInt64BE(BigInt(main), 0);
  bytes.writeBigUInt64BE(0n, 9);
  return Buffer.concat([bytes, Buffer.from(mark)]);
};

export interface Item {
  key: Buffer | string;
  value: Buffer | string;
  isBucket?: boolean;
}

/** A page with these entries, which goes on behind its end if they are large; with `pages` a branch that leads to them. */
export function page(id: number, items: readonly Item[], pages?: readonly number[]): Buffer {
  const entries = items.map(({ key, value, isBucket }) => ({
    name: Buffer.from(key),
    content: pages ? Buffer.alloc(0) : Buffer.from(value),
    isBucket,
  }));
  const size = entries.reduce((sum, { name, content }) => sum + 16 + name.length + content.length, 16);
  const bytes = Buffer.alloc(Math.ceil(size / PAGE) * PAGE);
  bytes.writeBigUInt64LE(BigInt(id), 0);
  bytes.writeUInt16LE(pages ? 1 : 2, 8);
  bytes.writeUInt16LE(items.length, 10);
  bytes.writeUInt32LE(bytes.length / PAGE - 1, 12);
  let free = 16 + items.length * 16;
  for (const [index, { name, content, isBucket }] of entries.entries()) {
    const at = 16 + index * 16;
    if (pages) {
      bytes.writeUInt32LE(free - at, at);
      bytes.writeUInt32LE(name.length, at + 4);
      bytes.writeBigUInt64LE(BigInt(pages[index] ?? 0), at + 8);
    } else {
      bytes.writeUInt32LE(isBucket ? 1 : 0, at);
      bytes.writeUInt32LE(free - at, at + 4);
      bytes.writeUInt32LE(name.length, at + 8);
      bytes.writeUInt32LE(content.length, at + 12);
    }
    name.copy(bytes, free);
    content.copy(bytes, free + name.length);
    free += name.length + content.length;
  }
  return bytes;
}

/** @param root its page; 0 with the entries in the bucket itself */
export const bucket = (key: string, root: number, entries: Uint8Array = Buffer.of()): Item => {
  const value = Buffer.alloc(16);
  value.writeBigUInt64LE(BigInt(root), 0);
  return { key, value: Buffer.concat([value, entries]), isBucket: true };
};

/** The first two pages of a database of so many. @param root lists its buckets */
export function formatHeads(pages: number, root = 2): Buffer[] {
  const meta = Buffer.alloc(PAGE);
  meta.writeUInt32LE(0xed0cdaed, 16);
  meta.writeUInt32LE(2, 20);
  meta.writeUInt32LE(PAGE, 24);
  meta.writeBigUInt64LE(BigInt(root), 32);
  meta.writeBigUInt64LE(BigInt(pages), 56);
  return [meta, meta];
}
