/** Keys as files in folders: "/" separates names, as in a path. Pure. */

export interface StoredKey {
  /** Of the last change. */
  revision: number;
  /** Of name and value. */
  bytes: number;
  /** Where the file has it. */
  place: number;
}

/** All keys by their names (./key-text.ts), in no order. */
export type KeyTable = ReadonlyMap<string, StoredKey>;

/** What became of a key of a snapshot. */
export type Change = 'deleted' | 'changed';

export interface FolderEntry {
  /** The whole name, up to the "/" of a folder (./key-text.ts). */
  name: string;
  /** Absent for a key. */
  isFolder?: true;
  keys: number;
  /** Of names and values. */
  bytes: number;
  deleted: number;
  changed: number;
}

export interface Folder {
  /** Where the entries begin to differ. */
  prefix: string;
  /** Sorted by name. */
  entries: FolderEntry[];
}

/**
 * The next names below a prefix. A folder that is alone is opened at once, so that "/registry/" is no page of its own.
 * @param changes of keys that are not as they were
 */
export function listFolder(table: KeyTable, prefix: string, changes: ReadonlyMap<string, Change> = new Map()): Folder {
  const entries = new Map<string, FolderEntry>();
  for (const [key, { bytes }] of table) {
    if (!key.startsWith(prefix)) continue;
    // The "/" at the beginning of a path belongs to its first name.
    const end = key.indexOf('/', Math.max(1, prefix.length)) + 1;
    const name = end === 0 ? key : key.slice(0, end);
    let entry = entries.get(name);
    if (entry === undefined) {
      entry = { name, ...(end > 0 && { isFolder: true }), keys: 0, bytes: 0, deleted: 0, changed: 0 };
      entries.set(name, entry);
    }
    entry.keys += 1;
    entry.bytes += bytes;
    const change = changes.get(key);
    if (change !== undefined) entry[change] += 1;
  }
  const [first, ...others] = entries.values();
  if (first?.isFolder && others.length === 0) return listFolder(table, first.name, changes);
  return { prefix, entries: [...entries.values()].sort((a, b) => (a.name < b.name ? -1 : 1)) };
}
