/**
 * What objects of Kubernetes need in order to stay: the garbage collector deletes an object whose owners are all gone, and in a
 * namespace that is gone nothing can be created.
 */

import { toBytes } from '../../../etcd/key-text.ts';
import type { ChosenKey, KeysClient } from './chosen.ts';
import { formatObject, type KubernetesObject, parseObject } from './kubernetes.ts';
import type { KeySource } from './snapshot-keys.ts';

export interface MissingOwner {
  /** "ReplicaSet default/web-1" */
  owner: string;
  /** Of the owner in the snapshot. */
  key: string;
  /** Names of the keys that need it. */
  needed: string[];
  isNamespace: boolean;
}

/** A reference to an object; those of a namespace have no id. */
interface Need {
  kind: string;
  name: string;
  uid?: string;
}

const NAMESPACE = 'Namespace';

const listNeeds = ({ namespace, owners }: KubernetesObject): Need[] => [
  ...owners,
  ...(namespace === '' ? [] : [{ kind: NAMESPACE, name: namespace }]),
];

const isMeant = (need: Need, object: KubernetesObject): boolean =>
  object.kind === need.kind && object.name === need.name && (need.uid === undefined || object.uid === need.uid);

/** @param chosen those that come back @throws EndpointError; WizardError; the signal's reason */
export async function findMissingOwners(
  source: KeySource,
  client: Pick<KeysClient, 'read'>,
  chosen: readonly ChosenKey[],
  signal: AbortSignal,
): Promise<MissingOwner[]> {
  const identify = ({ kind, name, uid = '' }: Need) => `${kind} ${name} ${uid}`;
  const needs = new Map<string, { need: Need; by: ChosenKey[] }>();
  for (const key of chosen)
    for (const need of key.object ? listNeeds(key.object) : []) {
      const known = needs.get(identify(need)) ?? { need, by: [] };
      known.by.push(key);
      needs.set(identify(need), known);
    }
  if (needs.size === 0) return [];
  const byName = new Map<string, Need[]>();
  for (const { need } of needs.values()) byName.set(need.name, [...(byName.get(need.name) ?? []), need]);
  const returning = new Set(chosen.map(({ name }) => name));
  const gone = new Map<Need, { key: string; object: KubernetesObject }>();
  // Which folder has the objects of a kind is not written anywhere.
  for (const key of source.table.keys()) {
    if (!byName.has(key.slice(key.lastIndexOf('/') + 1)) || returning.has(key)) continue;
    signal.throwIfAborted();
    const object = parseObject((await source.read(key)).value);
    if (object === undefined) continue;
    const met = (byName.get(object.name) ?? []).filter((need) => isMeant(need, object));
    if (met.length === 0) continue;
    const now = parseObject((await client.read(toBytes(key)))?.value ?? Buffer.alloc(0));
    for (const need of met) if (now === undefined || !isMeant(need, now)) gone.set(need, { key, object });
  }
  const isLost = (need: Need): boolean => gone.has(needs.get(identify(need))?.need ?? need);
  return [...gone].flatMap(([need, { key, object }]) => {
    const isNamespace = need.kind === NAMESPACE;
    // One owner that is left is enough.
    const needed = (needs.get(identify(need))?.by ?? []).filter(
      (by) => isNamespace || by.object?.owners.every((owner) => isLost(owner)),
    );
    if (needed.length === 0) return [];
    return { owner: formatObject(object), key, needed: needed.map(({ name }) => name), isNamespace };
  });
}

/**
 * Groups of keys, each to be written after the one before: the garbage collector may see an object before its owner.
 */
export function arrangeByOwner(chosen: readonly ChosenKey[]): ChosenKey[][] {
  const byUid = new Map(chosen.flatMap((key) => (key.object ? [[key.object.uid, key]] : [])));
  const depths = new Map<ChosenKey, number>();
  const measure = (key: ChosenKey): number => {
    const { object } = key;
    if (object === undefined || [NAMESPACE, 'CustomResourceDefinition'].includes(object.kind)) return 0;
    const known = depths.get(key);
    if (known !== undefined) return known;
    // Ends a circle of owners.
    depths.set(key, 0);
    const owners = object.owners.flatMap(({ uid }) => byUid.get(uid) ?? []);
    const depth = 1 + Math.max(0, ...owners.map(measure));
    depths.set(key, depth);
    return depth;
  };
  const groups: ChosenKey[][] = [];
  for (const key of chosen) {
    const depth = measure(key);
    const group = groups[depth] ?? [];
    group.push(key);
    groups[depth] = group;
  }
  return groups.filter(Boolean);
}
