/**
 * Finds what restored Kubernetes objects depend on, for `snapshot restore-keys`. The garbage collector deletes an object whose
 * owners are all gone, and nothing can be created in a namespace that is gone.
 */

import { groupBy } from '../../../base/group.ts';
import { toBytes } from '../../../etcd/key-text.ts';
import type { ChosenKey, KeysClient } from './chosen.ts';
import { formatObject, type KubernetesObject, parseObject } from './kubernetes.ts';
import type { KeySource } from './snapshot-keys.ts';

export interface MissingOwner {
  /** "ReplicaSet default/web-1" */
  owner: string;
  /** The owner's key in the snapshot. */
  key: string;
  /** The restored keys that depend on this owner. */
  needed: string[];
  isNamespace: boolean;
}

/** Refers to an object's owner, or to its namespace. A namespace is referred to without a uid. */
interface Reference {
  kind: string;
  name: string;
  uid?: string;
}

/** A reference, with the restored keys whose objects have it. */
interface Dependency {
  reference: Reference;
  dependents: ChosenKey[];
}

interface StoredObject {
  key: string;
  object: KubernetesObject;
}

const NAMESPACE = 'Namespace';

const listReferences = ({ namespace, owners }: KubernetesObject): Reference[] => [
  ...owners,
  ...(namespace === '' ? [] : [{ kind: NAMESPACE, name: namespace }]),
];

const getReferenceId = ({ kind, name, uid = '' }: Reference): string => `${kind} ${name} ${uid}`;

const refersTo = ({ kind, name, uid }: Reference, object: KubernetesObject): boolean =>
  object.kind === kind && object.name === name && (uid === undefined || object.uid === uid);

/**
 * Lists the owners and namespaces that the restored objects need, that the cluster no longer has, and that could be restored
 * too.
 * @param chosen the keys that will exist after the run
 * @throws EndpointError; WizardError; the signal's reason
 */
export async function findMissingOwners(
  source: KeySource,
  client: Pick<KeysClient, 'read'>,
  chosen: readonly ChosenKey[],
  signal: AbortSignal,
): Promise<MissingOwner[]> {
  const dependencies = collectDependencies(chosen);
  if (dependencies.length === 0) return [];
  const chosenNames = new Set(chosen.map(({ name }) => name));
  const deletedOwners = await findDeletedOwners(source, client, { dependencies, chosenNames }, signal);
  const deletedIds = new Set([...deletedOwners.keys()].map(({ reference }) => getReferenceId(reference)));
  // One remaining owner keeps an object from the garbage collector.
  const hasLostAllOwners = ({ object }: ChosenKey) =>
    object?.owners.every((owner) => deletedIds.has(getReferenceId(owner)));
  return [...deletedOwners].flatMap(([{ reference, dependents }, { key, object }]) => {
    const isNamespace = reference.kind === NAMESPACE;
    const affectedKeys = isNamespace ? dependents : dependents.filter(hasLostAllOwners);
    if (affectedKeys.length === 0) return [];
    return { owner: formatObject(object), key, needed: affectedKeys.map(({ name }) => name), isNamespace };
  });
}

function collectDependencies(chosen: readonly ChosenKey[]): Dependency[] {
  const byId = new Map<string, Dependency>();
  for (const key of chosen) {
    if (key.object === undefined) continue;
    for (const reference of listReferences(key.object)) {
      const id = getReferenceId(reference);
      const dependency = byId.get(id) ?? { reference, dependents: [] };
      dependency.dependents.push(key);
      byId.set(id, dependency);
    }
  }
  return [...byId.values()];
}

/** Finds the referenced objects that are in the snapshot, but neither in the cluster nor among the chosen keys. */
async function findDeletedOwners(
  source: KeySource,
  client: Pick<KeysClient, 'read'>,
  { dependencies, chosenNames }: { dependencies: readonly Dependency[]; chosenNames: ReadonlySet<string> },
  signal: AbortSignal,
): Promise<Map<Dependency, StoredObject>> {
  const byName = groupBy(dependencies, ({ reference }) => reference.name);
  const deletedOwners = new Map<Dependency, StoredObject>();
  // A reference does not say under which prefix its kind is stored, so every key that ends with its name is read.
  for (const key of source.table.keys()) {
    const objectName = key.slice(key.lastIndexOf('/') + 1);
    if (!byName.has(objectName) || chosenNames.has(key)) continue;
    signal.throwIfAborted();
    const object = parseObject((await source.read(key)).value);
    if (object === undefined) continue;
    const matches = (byName.get(object.name) ?? []).filter(({ reference }) => refersTo(reference, object));
    if (matches.length === 0) continue;
    const current = parseObject((await client.read(toBytes(key)))?.value ?? Buffer.alloc(0));
    // An object that was created again under the same name has another uid, and is not the owner.
    const unmet = matches.filter(({ reference }) => current === undefined || !refersTo(reference, current));
    for (const dependency of unmet) deletedOwners.set(dependency, { key, object });
  }
  return deletedOwners;
}

/**
 * Splits the keys into groups to write in order, owners before their dependents. The garbage collector would delete an object
 * that it sees before its owner.
 */
export function arrangeByOwner(chosen: readonly ChosenKey[]): ChosenKey[][] {
  const byUid = new Map(chosen.flatMap((key) => (key.object ? [[key.object.uid, key]] : [])));
  const depths = new Map<ChosenKey, number>();
  // Depth 0 is written first: plain keys, and the kinds that other objects need without naming them as owners.
  const getDepth = (key: ChosenKey): number => {
    const { object } = key;
    if (object === undefined || [NAMESPACE, 'CustomResourceDefinition'].includes(object.kind)) return 0;
    const knownDepth = depths.get(key);
    if (knownDepth !== undefined) return knownDepth;
    // This provisional depth ends the recursion if owners form a cycle.
    depths.set(key, 0);
    const owners = object.owners.flatMap(({ uid }) => byUid.get(uid) ?? []);
    const depth = 1 + Math.max(0, ...owners.map(getDepth));
    depths.set(key, depth);
    return depth;
  };
  const groups: ChosenKey[][] = [];
  for (const key of chosen) {
    const depth = getDepth(key);
    const group = groups[depth] ?? [];
    group.push(key);
    groups[depth] = group;
  }
  // Depths without keys are holes in the array.
  return groups.filter(Boolean);
}
