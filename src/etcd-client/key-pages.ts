/**
 * Lists a running cluster's keys like folders, a page at a time and without their values. Names are latin1 strings
 * (etcd/key-text.ts).
 *
 * Whatever the limit, etcd visits every key of a requested range in its index, in order to count them. So only a folder's
 * first request covers all of it. Where keys are dense, the others cover a window: the names that share their first bytes
 * with the last listed one.
 */

import { clamp } from 'es-toolkit';
import { findSubfolder } from '../etcd/key-folder.ts';
import { toKeyRange } from '../etcd/key-range.ts';
import { toBytes } from '../etcd/key-text.ts';
import type { KeyClient } from './key-client.ts';

export interface KeyQuery {
  prefix: string;
  /** Lists the keys at any depth whose name contains this text after the prefix, in any case. */
  filter?: string | undefined;
  /** The `next` of the page before. It begins with the prefix. */
  from?: string | undefined;
}

/** `name` is the key, or a folder's prefix including its "/". */
export type PageEntry = { name: string } & ({ isFolder: true } | { isFolder: false; revision: number });

export interface KeyPage {
  entries: PageEntry[];
  /** How many keys have the prefix. Only the first page has it. */
  total?: number | undefined;
  /** Where the next page begins. A page that reached a limit of its work has one even if it is short or empty. */
  next?: string | undefined;
}

export const PAGE_ENTRIES = 100;
/** etcd loads the values of the requested keys too, although it does not send them. So a filter asks for more only if they are small. */
const FILTER_REQUEST = { minNames: 500, maxNames: 5000, bytes: 8e6 };
/** A page ends after the request that reaches one of these limits. */
const MAX_NAMES_READ = 50_000;
const MAX_KEYS_COUNTED = 5_000_000;
/** Counting this many keys takes about as long as a round trip. */
const DENSE_WINDOW_KEYS = 10_000;

/** In a RangeRequest, the first key as a start, and no limit as an end. */
const UNLIMITED = '\0';

/** @returns the first name after all that begin with the prefix */
const skipPrefix = (prefix: string): string => toKeyRange(toBytes(prefix)).end.toString('latin1');
const foldCase = (name: string): string => toBytes(name).toString().toLowerCase();

/** Assumes that the counted keys fill the whole database. */
function getFilterLimit(count: number, dbBytes: number): number {
  const { minNames, maxNames, bytes } = FILTER_REQUEST;
  return clamp(Math.floor((bytes * count) / dbBytes), minNames, maxNames);
}

/** @throws EndpointError */
export async function readKeyPage(
  client: Pick<KeyClient, 'listKeys'>,
  query: KeyQuery,
  dbBytes = Number.POSITIVE_INFINITY,
): Promise<KeyPage> {
  const { prefix, filter, from } = query;
  let limit = filter ? FILTER_REQUEST.minNames : PAGE_ENTRIES + 1;
  const window = new KeyWindow(prefix, from);
  const foldedFilter = filter && foldCase(filter);
  const page: KeyPage = { entries: [] };
  let namesRead = 0;
  let keysCounted = 0;
  while (namesRead < MAX_NAMES_READ && keysCounted < MAX_KEYS_COUNTED) {
    const { keys, count, next } = await client.listKeys(toBytes(window.start), limit, toBytes(window.end));
    if (from === undefined) page.total ??= count;
    namesRead += keys.length;
    keysCounted += count;
    if (filter) limit = Math.max(limit, getFilterLimit(count, dbBytes));
    for (const { key, revision } of keys) {
      const name = key.toString('latin1');
      // The key is in the folder that was just listed.
      if (name < window.start) continue;
      const entry = toEntry(name, revision, { prefix, filter: foldedFilter });
      if (entry && page.entries.length === PAGE_ENTRIES) return { ...page, next: entry.name };
      if (entry) page.entries.push(entry);
      window.start = entry?.isFolder ? skipPrefix(entry.name) : `${name}\0`;
    }
    const isWindowRead = next === undefined || window.isEmpty;
    if (isWindowRead && window.isLast) return page;
    if (isWindowRead) window.moveOn(count);
    else if (count > DENSE_WINDOW_KEYS) window.narrow();
  }
  return { ...page, next: window.start };
}

/** @returns undefined if the filter, whose case is folded, excludes the key */
function toEntry(name: string, revision: number, { prefix, filter }: KeyQuery): PageEntry | undefined {
  if (filter && !foldCase(name.slice(prefix.length)).includes(filter)) return undefined;
  const folder = filter ? undefined : findSubfolder(name, prefix);
  return folder === undefined ? { name, isFolder: false, revision } : { name: folder, isFolder: true };
}

/** The range of the next request. */
class KeyWindow {
  /** The first name that has not been read. */
  start: string;
  end: string;
  readonly #prefix: string;
  /** How many first bytes the names in the window share. */
  #sharedBytes: number;
  /** How many windows in a row had no keys. */
  #emptyWindows = 0;

  constructor(prefix: string, from: string | undefined) {
    this.#prefix = prefix;
    this.start = (from ?? prefix) || UNLIMITED;
    this.#sharedBytes = prefix.length;
    this.end = skipPrefix(prefix);
    if (from !== undefined) this.narrow();
  }

  /** The window reaches to the end of the prefix. */
  get isLast(): boolean {
    return this.end === skipPrefix(this.#prefix);
  }

  /** A skipped folder may reach to the window's end, or beyond it. */
  get isEmpty(): boolean {
    return this.end !== UNLIMITED && this.start >= this.end;
  }

  narrow(): void {
    this.#emptyWindows = 0;
    this.#share(this.start.length - 1);
  }

  /** Continues behind a window that was read to its end, with a wider one. @param count of the keys that it had */
  moveOn(count: number): void {
    if (!this.isEmpty) this.start = this.end;
    this.#emptyWindows = count === 0 ? this.#emptyWindows + 1 : 0;
    // Numbered names need steps of one byte. A long random name is followed by many empty windows, so the steps grow.
    const step = 2 ** Math.max(0, this.#emptyWindows - 3);
    const halfway = Math.ceil((this.#sharedBytes - this.#prefix.length) / 2);
    this.#share(this.#sharedBytes - Math.min(step, halfway));
  }

  #share(bytes: number): void {
    this.#sharedBytes = Math.max(this.#prefix.length, bytes);
    this.end = skipPrefix(this.start.slice(0, this.#sharedBytes));
  }
}
