/**
 * Merges the shared record with the state folder. `shared.json` there has the entries of the last merge, and what the
 * folder's other files said then. A difference from that is a change made on this computer.
 */

import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { parseJson } from '../../base/objects.ts';
import { readIfExists, writeJson } from '../files.ts';
import { type Entries, type Entry, getKey, parseEntries } from './entries.ts';
import { KIND_NAMES, KINDS, type KindName, type LocalCluster } from './kinds.ts';
import { getLastMergePath } from './last-merge.ts';

type LocalValues = Map<string, Pick<Entry, 'kind' | 'value'>>;

const lastMergeSchema = z.object({ entries: z.array(z.unknown()), local: z.record(z.string(), z.string()) });

const listValues = (entries: Entries, kind: KindName): unknown[] =>
  [...entries.values()].flatMap((each) => (each.kind === kind && !each.isRemoved ? [each.value] : []));

async function readLocal(cluster: LocalCluster, known: Entries): Promise<LocalValues> {
  const local: LocalValues = new Map();
  for (const kind of KIND_NAMES) {
    for (const stored of await KINDS[kind].read(cluster, listValues(known, kind))) {
      const { data: value } = KINDS[kind].schema.safeParse(stored);
      if (value !== undefined) local.set(getKey({ kind, value }), { kind, value });
    }
  }
  return local;
}

/**
 * Gives each change on this computer a new version. Without a last merge, nothing shows how old the values are. They get
 * version 0, so that they fill gaps in the members' record, but overrule nothing.
 */
function withLocalChanges(known: Entries, local: LocalValues, before: Record<string, string> | undefined): Entries {
  const entries = new Map(known);
  const getNextVersion = (key: string) => (before ? Math.max(Date.now(), (known.get(key)?.version ?? 0) + 1) : 0);
  for (const [key, { kind, value }] of local) {
    const [text, entry] = [JSON.stringify(value), known.get(key)];
    const isKnown = entry !== undefined && !entry.isRemoved && JSON.stringify(entry.value) === text;
    if (before?.[key] !== text && !isKnown) entries.set(key, { kind, value, version: getNextVersion(key) });
  }
  for (const [key, entry] of known) {
    const wasRemovedHere = before?.[key] !== undefined && !local.has(key) && KINDS[entry.kind].remove !== undefined;
    if (wasRemovedHere) entries.set(key, { ...entry, version: getNextVersion(key), isRemoved: true });
  }
  return entries;
}

/**
 * Saves the members' newer entries in the state folder.
 * @param agreed the entries that most members have
 * @returns the entries that the members should have
 * @throws WizardError `state`
 */
export async function mergeSharedRecord(cluster: LocalCluster, agreed: readonly Entry[]): Promise<Entries> {
  const path = getLastMergePath(cluster.state);
  const lastMerge = lastMergeSchema.safeParse(parseJson((await readIfExists(path)) ?? '')).data;
  const known = parseEntries(lastMerge?.entries ?? []);
  const local = await readLocal(cluster, known);
  const ours = withLocalChanges(known, local, lastMerge?.local);
  const merged = new Map(ours);
  for (const entry of agreed) {
    if (entry.version >= (ours.get(getKey(entry))?.version ?? 0)) merged.set(getKey(entry), entry);
  }
  const changedKeys: string[] = [];
  for (const [key, { kind, value, isRemoved }] of merged) {
    const isSame = JSON.stringify(value) === JSON.stringify(ours.get(key)?.value);
    if (isRemoved ? !local.has(key) : local.has(key) && isSame) continue;
    await KINDS[kind][isRemoved ? 'remove' : 'save']?.(cluster, value, listValues(ours, kind));
    changedKeys.push(key);
  }
  // Only these are read again. What another window has changed meanwhile must still count as a change next time.
  const saved = changedKeys.length > 0 ? await readLocal(cluster, merged) : local;
  const localAfter = [...merged.keys()].flatMap((key) => {
    const { value } = (changedKeys.includes(key) ? saved : local).get(key) ?? {};
    return value === undefined ? [] : [[key, JSON.stringify(value)]];
  });
  const thisMerge = JSON.parse(
    JSON.stringify({ entries: [...merged.values()], local: Object.fromEntries(localAfter) }),
  );
  if (!isDeepStrictEqual(thisMerge, lastMerge)) await writeJson(path, thisMerge);
  return merged;
}
