/** What became of a snapshot's keys in the cluster. */

import type { Change } from '../../../etcd/key-folder.ts';
import { toKeyRange } from '../../../etcd/key-range.ts';
import { toBytes } from '../../../etcd/key-text.ts';
import type { EndpointClient } from '../../../etcd-client/endpoint.ts';
import type { KeySource } from './snapshot-keys.ts';

export interface Comparison {
  /** Of keys that are not as in the snapshot. */
  changes: ReadonlyMap<string, Change>;
  /** Keys that the snapshot does not have. */
  added: number;
}

type Client = Pick<EndpointClient, 'listKeys' | 'read'>;

const PAGE_KEYS = 1000;
/** Values that are asked for at once. */
const AT_ONCE = 32;
/** So many values in a row prove that both have the same history. */
const PROOF = 64;

/**
 * Reads the names of all keys, but few values: a key with the same revision is the same, as long as the cluster went on from this
 * snapshot's history.
 * @param prefix with which the snapshot was opened
 * @throws EndpointError; WizardError; the signal's reason
 */
export async function compareKeys(
  snapshot: Pick<KeySource, 'table' | 'read'>,
  client: Client,
  prefix: string,
  signal: AbortSignal,
): Promise<Comparison> {
  const { table } = snapshot;
  const changes = new Map<string, Change>();
  const left = new Set(table.keys());
  const alike: string[] = [];
  const doubtful: string[] = [];
  let added = 0;
  const range = toKeyRange(toBytes(prefix));
  for (let from: Buffer | undefined = range.key; from !== undefined; ) {
    signal.throwIfAborted();
    const page: Awaited<ReturnType<Client['listKeys']>> = await client.listKeys(from, PAGE_KEYS, range.end);
    for (const { key, revision } of page.keys) {
      const name = key.toString('latin1');
      if (!left.delete(name)) added += 1;
      else if (table.get(name)?.revision === revision) alike.push(name);
      else doubtful.push(name);
    }
    from = page.next;
  }
  for (const name of left) changes.set(name, 'deleted');
  const compareValues = async (names: readonly string[]): Promise<boolean> => {
    signal.throwIfAborted();
    const found = await Promise.all(names.map((name) => compareKey(snapshot, client, name)));
    for (const [index, change] of found.entries()) if (change) changes.set(names[index] ?? '', change);
    return found.every((change) => change === undefined);
  };
  for (const names of split(doubtful, AT_ONCE)) await compareValues(names);
  // After a restore, and in another cluster, a revision may have come again with another value. The latest ones show it.
  alike.sort((a, b) => (table.get(b)?.revision ?? 0) - (table.get(a)?.revision ?? 0));
  for (const names of split(alike, PROOF)) if (await compareValues(names)) break;
  return { changes, added };
}

/** @returns undefined if it has the same value */
async function compareKey(
  snapshot: Pick<KeySource, 'read'>,
  client: Pick<Client, 'read'>,
  name: string,
): Promise<Change | undefined> {
  const [before, now] = await Promise.all([snapshot.read(name), client.read(toBytes(name))]);
  if (now === undefined) return 'deleted';
  return now.value.equals(before.value) ? undefined : 'changed';
}

function* split<T>(items: readonly T[], size: number): Generator<T[], void> {
  for (let at = 0; at < items.length; at += size) yield items.slice(at, at + size);
}
