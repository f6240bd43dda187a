/** The keys of a snapshot as they were when it was taken. Only their names are held in memory; values stay in the file. */
import { readSync } from 'node:fs';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { BoltError, BoltFile, type ReadAt } from '../../../etcd/bolt.ts';
import type { KeyTable, StoredKey } from '../../../etcd/key-folder.ts';
import { Message } from '../../../etcd/protobuf.ts';
import { type DataFile, getOrigin, type OpenData, openData } from '../file/data-file.ts';
import { explainSnapshotError } from '../file/read.ts';

export interface StoredValue {
  value: Buffer;
  /** The lease ID in decimal; "0" without a lease. */
  lease: string;
}

/** A file with keys, which the caller closes. */
export interface KeySource {
  readonly table: KeyTable;
  /** @throws WizardError `bad-input` for a damaged file */
  read(name: string): Promise<StoredValue>;
  close(): Promise<void>;
}

/** A key prefix, or a function that selects keys. */
type KeyFilter = string | ((name: string) => boolean);
type OnName = (name: string, position: number) => void;

const BUCKET = 'key';
/** The limit of the index. Each key takes about 200 bytes of memory. */
const MOST_KEYS = 5_000_000;
/**
 * etcd stores each version of a key under its revision: 8 bytes, "_", and 8 bytes for the position in the transaction. A
 * deletion has a "t" after that.
 */
const REVISION_BYTES = 17;

export class SnapshotKeys implements KeySource {
  readonly table: KeyTable;
  readonly #path: string;
  readonly #data: OpenData;
  readonly #file: BoltFile;

  private constructor(path: string, data: OpenData, file: BoltFile, table: KeyTable) {
    this.#path = path;
    this.#data = data;
    this.#file = file;
    this.table = table;
  }

  /**
   * Indexes the file's keys. The caller closes the result.
   * @param wanted the keys to index, or their prefix
   * @param onName gets the position of a key's name in the file, for each of its revisions
   * @throws WizardError `bad-input` for a damaged file; the signal's reason
   */
  static async open(source: DataFile, wanted: KeyFilter, signal: AbortSignal, onName?: OnName): Promise<SnapshotKeys> {
    const path = getOrigin(source);
    const data = await openData(source).catch((thrown: unknown) => {
      throw explainSnapshotError(path, thrown);
    });
    try {
      const read: ReadAt = async (position, length) => {
        signal.throwIfAborted();
        const { buffer, bytesRead } = await data.handle.read({ buffer: Buffer.allocUnsafe(length), position });
        return buffer.subarray(0, bytesRead);
      };
      const file = await BoltFile.open(read);
      return new SnapshotKeys(path, data, file, await readTable(file, wanted, onName));
    } catch (thrown) {
      await data.close();
      throw signal.aborted ? thrown : explainSnapshotError(path, thrown);
    }
  }

  async read(name: string): Promise<StoredValue> {
    const { place: offset = 0, bytes = 0 } = this.table.get(name) ?? {};
    try {
      const fields = parseEntry(this.#readAt(offset, bytes));
      // Fields 5 and 6 of etcd's KeyValue are the value and the lease.
      return { value: fields.bytes(5), lease: fields.id(6) };
    } catch (thrown) {
      throw explainSnapshotError(this.#path, thrown);
    }
  }

  /**
   * Reads only the entry, and synchronously. With a million keys, a buffer for each page would keep the garbage collector busy
   * for minutes.
   */
  #readAt(position: number, length: number): Buffer {
    const buffer = Buffer.allocUnsafe(length);
    if (readSync(this.#data.handle.fd, buffer, { position }) < length)
      throw new BoltError(t`It contains an unreadable entry.`);
    return buffer;
  }

  /** @throws WizardError `bad-input` for a damaged file */
  async countLeases(): Promise<number> {
    let count = 0;
    try {
      for await (const { entries } of this.#file.scan('lease')) count += entries.length;
    } catch (thrown) {
      throw explainSnapshotError(this.#path, thrown);
    }
    return count;
  }

  close(): Promise<void> {
    return this.#data.close();
  }
}

/** Scans all revisions in the file, and keeps the latest one of each key that was not deleted. */
async function readTable(file: BoltFile, wanted: KeyFilter, onName?: OnName): Promise<KeyTable> {
  const isWanted = typeof wanted === 'string' ? (name: string) => name.startsWith(wanted) : wanted;
  const table = new Map<string, StoredKey>();
  const deletedNames: string[] = [];
  const addRevision = (name: string, revisionKey: Buffer, bytes: number, offset: number) => {
    const revision = Number(revisionKey.readBigUInt64BE(0));
    const latest = table.get(name);
    if (latest !== undefined && latest.revision >= revision) return;
    // A deletion stays in the table with a size of 0 until the end, because the key may be created again.
    const isDeletion = revisionKey.length > REVISION_BYTES;
    if (isDeletion) deletedNames.push(name);
    table.set(name, { revision, bytes: isDeletion ? 0 : bytes, place: offset });
    if (table.size > MOST_KEYS)
      throw new WizardError('unsupported', t`There are more than ${MOST_KEYS} keys.`, {
        next: [t`Specify a prefix for the keys you need.`],
      });
  };
  for await (const { entries } of file.scan(BUCKET)) {
    for (const { key, value, offset } of entries) {
      // A restore that raised the revision has left an empty entry.
      if (value.length === 0) continue;
      const name = readName(value);
      if (!isWanted(name)) continue;
      // The search for the name starts after the field's tag and length.
      onName?.(name, offset + value.indexOf(name, 2, 'latin1'));
      addRevision(name, key, value.length, offset);
    }
  }
  for (const name of deletedNames) if (table.get(name)?.bytes === 0) table.delete(name);
  return table;
}

/**
 * Reads the key's name, which is field 1 of etcd's KeyValue. A name of less than 128 bytes is read without parsing the other
 * fields.
 */
function readName(value: Buffer): string {
  const [tag, length = 0] = value;
  // In protobuf, 0x0a begins field 1 with a length, and a length below 0x80 takes one byte.
  if (tag === 0x0a && length < 0x80 && value.length >= 2 + length) return value.toString('latin1', 2, 2 + length);
  return parseEntry(value).bytes(1).toString('latin1');
}

/** @throws BoltError */
function parseEntry(value: Buffer): Message {
  try {
    return new Message(value);
  } catch (cause) {
    throw new BoltError(t`It contains an unreadable entry.`, { cause });
  }
}
