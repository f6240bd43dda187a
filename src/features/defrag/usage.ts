/**
 * What fills a database, by the beginnings of its keys. All keys are read, in pages; of their values only a few of each kind, since a
 * member would have to send the whole database otherwise. No value is kept.
 */
import { cleanLine } from '../../base/clean.ts';
import type { EndpointClient } from '../../etcd-client/endpoint.ts';
import type { KeyFacts } from '../../etcd-client/key-client.ts';

export interface PrefixUsage {
  /** "/registry/pods/"; as in the database. */
  prefix: string;
  keys: number;
  /** Of names and present values, by a sample of them. */
  bytes: number;
  /** How often these keys were written since they exist. Their former values are kept until they are compacted. */
  writes: number;
}

export interface Usage {
  /** The largest first. */
  prefixes: PrefixUsage[];
  keys: number;
  revision: number;
}

const PAGE_KEYS = 1000;
/** Values of one prefix that are read. etcd's limit of 1.5 MB for a value keeps the largest error small. */
const SAMPLED = 20;
/** Further prefixes are counted together. */
const MOST_PREFIXES = 300;
const OTHERS = '*';

/** The first two names of a path, as in "/registry/pods/"; "" for keys without one. */
export const getPrefix = (key: string): string => /^\/?[^/]*\/(?:[^/]+\/)?/.exec(key)?.[0] ?? '';

interface Group extends PrefixUsage {
  sampled: KeyFacts[];
}

/** @throws EndpointError; the signal's reason */
export async function readUsage(
  client: Pick<EndpointClient, 'listKeys' | 'measure'>,
  signal: AbortSignal,
): Promise<Usage> {
  const groups = new Map<string, Group>();
  let keys = 0;
  let revision = 0;
  for (let from: Buffer | undefined = Buffer.from([0]); from !== undefined; ) {
    signal.throwIfAborted();
    const page: Awaited<ReturnType<EndpointClient['listKeys']>> = await client.listKeys(from, PAGE_KEYS);
    // Later pages have later changes, too.
    revision ||= page.revision;
    for (const each of page.keys) count(groups, each);
    keys += page.keys.length;
    from = page.next;
  }
  for (const group of groups.values()) {
    let measured = 0;
    for (const { key } of group.sampled) {
      signal.throwIfAborted();
      measured += await client.measure(key);
    }
    group.bytes += Math.round((measured / Math.max(1, group.sampled.length)) * group.keys);
  }
  const prefixes = [...groups.values()].map(({ sampled: _, ...usage }) => usage);
  return { prefixes: prefixes.sort((a, b) => b.bytes - a.bytes), keys, revision };
}

function count(groups: Map<string, Group>, fact: KeyFacts): void {
  const found = getPrefix(fact.key.toString());
  const prefix = groups.has(found) || groups.size < MOST_PREFIXES ? found : OTHERS;
  const group = groups.get(prefix) ?? { prefix, keys: 0, bytes: 0, writes: 0, sampled: [] };
  groups.set(prefix, group);
  group.keys += 1;
  group.bytes += fact.key.length;
  group.writes += fact.version;
  // Each key has the same chance, however many there are.
  if (group.sampled.length < SAMPLED) group.sampled.push(fact);
  else {
    const at = Math.floor(Math.random() * group.keys);
    if (at < SAMPLED) group.sampled[at] = fact;
  }
}

/** Names of keys come from users of the cluster. */
export const formatPrefix = (prefix: string): string =>
  prefix === '' ? '(no "/")' : `${cleanLine(prefix)}${prefix === OTHERS ? '' : '…'}`;
