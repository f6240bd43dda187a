/** The keys of a snapshot as they were when it was taken. Only their names are held in memory; values stay in the file. */
import { readSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { BoltError, BoltFile, type ReadAt } from '../../../etcd/bolt.ts';
import type { KeyTable, StoredKey } from '../../../etcd/key-folder.ts';
import { Message } from '../../../etcd/protobuf.ts';
import { explainSnapshotError } from '../file/read.ts';

export interface StoredValue {
  value: Buffer;
  /** Decimal; "0" without one. */
  lease: string;
}

/** A file with keys, which the caller closes. */
export interface KeySource {
  readonly table: KeyTable;
  /** @throws WizardError `bad-input` for a damaged file */
  read(name: string): Promise<StoredValue>;
  close(): Promise<void>;
}

type Wanted = string | ((name: string) => boolean);
type OnName = (name: string, position: number) => void;

const BUCKET = 'key';
/** About 200 bytes of memory each. */
const MOST_KEYS = 5_000_000;
/** Of a revision as a key: main part, "_", part within the transaction; then "t" if the key was deleted. */
const REVISION_BYTES = 17;

export class SnapshotKeys implements KeySource {
  readonly table: KeyTable;
  readonly #path: string;
  readonly #handle: FileHandle;
  readonly #file: BoltFile;

  private constructor(path: string, handle: FileHandle, file: BoltFile, table: KeyTable) {
    this.#path = path;
    this.#handle = handle;
    this.#file = file;
    this.table = table;
  }

  /**
   * The caller closes it.
   * @param wanted the keys that count, or their prefix
   * @param onName gets the position of a key's name in the file, for each of its revisions
   * @throws WizardError `bad-input` for a damaged file; the signal's reason
   */
  static async open(path: string, wanted: Wanted, signal: AbortSignal, onName?: OnName): Promise<SnapshotKeys> {
    const handle = await open(path, 'r').catch((thrown: unknown) => {
      throw explainSnapshotError(path, thrown);
    });
    try {
      const read: ReadAt = async (position, length) => {
        signal.throwIfAborted();
        const { buffer, bytesRead } = await handle.read({ buffer: Buffer.allocUnsafe(length), position });
        return buffer.subarray(0, bytesRead);
      };
      const file = await BoltFile.open(read);
      return new SnapshotKeys(path, handle, file, await readTable(file, wanted, onName));
    } catch (thrown) {
      await handle.close();
      throw signal.aborted ? thrown : explainSnapshotError(path, thrown);
    }
  }

  async read(name: string): Promise<StoredValue> {
    const { place = 0, bytes = 0 } = this.table.get(name) ?? {};
    try {
      const fields = parseEntry(this.#readAt(place, bytes));
      return { value: fields.bytes(5), lease: fields.id(6) };
    } catch (thrown) {
      throw explainSnapshotError(this.#path, thrown);
    }
  }

  /** Only the entry, and synchronously: with a million keys, a buffer for each page keeps the garbage collector busy for minutes. */
  #readAt(position: number, length: number): Buffer {
    const buffer = Buffer.allocUnsafe(length);
    if (readSync(this.#handle.fd, buffer, { position }) < length)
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
    return this.#handle.close();
  }
}

async function readTable(file: BoltFile, wanted: Wanted, onName?: OnName): Promise<KeyTable> {
  const table = new Map<string, StoredKey>();
  const deleted: string[] = [];
  for await (const { entries } of file.scan(BUCKET)) {
    for (const entry of entries) {
      const { key, value } = entry;
      // A restore that raised the revision has left an empty entry.
      if (value.length === 0) continue;
      const name = readName(value);
      if (!(typeof wanted === 'string' ? name.startsWith(wanted) : wanted(name))) continue;
      // After the field's tag and length.
      onName?.(name, entry.offset + value.indexOf(name, 2, 'latin1'));
      const revision = Number(key.readBigUInt64BE(0));
      const known = table.get(name);
      if (known !== undefined && known.revision >= revision) continue;
      const isDeleted = key.length > REVISION_BYTES;
      if (isDeleted) deleted.push(name);
      table.set(name, { revision, bytes: isDeleted ? 0 : value.length, place: entry.offset });
      if (table.size > MOST_KEYS)
        throw new WizardError('unsupported', t`There are more than ${MOST_KEYS} keys.`, {
          next: [t`Specify a prefix for the keys you need.`],
        });
    }
  }
  for (const name of deleted) if (table.get(name)?.bytes === 0) table.delete(name);
  return table;
}

/** The first field of a KeyValue, without reading the others. */
function readName(value: Buffer): string {
  const [tag, length = 0] = value;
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
