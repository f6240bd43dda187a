/**
 * The shared record: what protects a cluster, and so has to be known to every computer that manages it. It is a file on
 * each member, beside the applied settings. Unlike those it has no secret and is readable without root, because a
 * computer must learn which hosts are withheld before it sends a sudo password. It comes from hosts, so it is untrusted.
 *
 * Each entry has its own version, and a removal is an entry too. So merging only ever moves forward, and a member or a
 * computer that has missed something cannot undo it.
 */

import * as z from 'zod';
import { parseJson } from '../../base/objects.ts';
import { KIND_NAMES, KINDS, type KindName } from './kinds.ts';

export interface Entry {
  kind: KindName;
  value: unknown;
  /** Epoch milliseconds of the change, or more to follow its predecessor. 0 if the time is unknown. */
  version: number;
  isRemoved?: true | undefined;
}

/** By {@link getKey}. */
export type Entries = Map<string, Entry>;

/** In characters. A real entry has a few hundred. */
const MAX_ENTRY_LENGTH = 8000;
const MAX_FILE_LENGTH = 250_000;

const entrySchema = z.object({
  kind: z.enum(KIND_NAMES),
  value: z.unknown(),
  version: z.int().min(0).max(8e15),
  isRemoved: z.literal(true).optional(),
});
const fileSchema = z.object({ format: z.literal(1), cluster: z.string(), entries: z.array(z.unknown()) });

export const getKey = ({ kind, value }: Pick<Entry, 'kind' | 'value'>): string =>
  `${kind} ${KINDS[kind].identify(value)}`;

/** One bad entry does not discard the others. */
export function parseEntries(list: readonly unknown[]): Entries {
  const entries = list.flatMap((each) => {
    const entry = entrySchema.safeParse(each).data;
    const value = entry && KINDS[entry.kind].schema.safeParse(entry.value).data;
    return entry && value !== undefined && JSON.stringify(value).length <= MAX_ENTRY_LENGTH ? { ...entry, value } : [];
  });
  return new Map(entries.map((entry) => [getKey(entry), entry]));
}

/** @returns no entries for a file that is damaged, too large or of another cluster */
export function parseSharedRecord(text: string, cluster: string): Entries {
  const file = text.length > MAX_FILE_LENGTH ? undefined : fileSchema.safeParse(parseJson(text)).data;
  return parseEntries(file?.cluster === cluster ? file.entries : []);
}

const formatEntry = ({ kind, value, version, isRemoved }: Entry): string =>
  JSON.stringify({ kind, value, version, isRemoved });

/** The same entries give the same text on every computer, so that a run without news writes nothing. */
export function formatSharedRecord(entries: Entries, cluster: string): string {
  const rank = ({ kind }: Entry) => KIND_NAMES.indexOf(kind);
  const sorted = [...entries].sort(
    ([oneKey, one], [otherKey, other]) =>
      rank(one) - rank(other) || other.version - one.version || (oneKey < otherKey ? -1 : 1),
  );
  const wrap = (list: string) => `{"format":1,"cluster":${JSON.stringify(cluster)},"entries":[\n${list}\n]}\n`;
  let length = wrap('').length;
  const lines = sorted
    .map(([, entry]) => formatEntry(entry))
    .filter((line) => {
      length += line.length + ',\n'.length;
      return length <= MAX_FILE_LENGTH;
    });
  return wrap(lines.join(',\n'));
}

/**
 * Guard: an entry counts only if more than half of the members have it, so that one member cannot make a computer
 * revoke a certificate, install a key or log in somewhere. Members that were not read count against it.
 */
export function findAgreed(records: readonly Entries[], memberCount: number): Entry[] {
  const copies = Map.groupBy(
    records.flatMap((record) => [...record.values()]),
    formatEntry,
  );
  return [...copies.values()].flatMap((same) => (same.length > memberCount / 2 ? same.slice(0, 1) : []));
}
