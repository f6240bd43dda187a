/** Compares two profiles field by field, and copies fields from one to the other. */
import { isDeepStrictEqual } from 'node:util';
import { groupBy } from '../base/group.ts';
import { isObject } from '../base/objects.ts';
import type { ProfileFile } from './schema.ts';

/**
 * The path of a field, such as `['hosts', 'pi1', 'address']`. Hosts, clients and consumers are addressed by name, so
 * that their order does not matter.
 */
export type FieldPath = readonly string[];

export interface Difference {
  path: FieldPath;
  /** Undefined if the field is absent. */
  from: unknown;
  to: unknown;
}

type Tree = Record<string, unknown>;

/**
 * Fields that are never compared: those that describe how this computer reaches the hosts and the CA, and those that a
 * run records by itself.
 */
const LOCAL_FIELDS = new Set([
  ...['ssh', 'certFile', 'keyFile', 'chainFile', 'caFile', 'auth', 'authMount', 'roleId', 'username'],
  ...['fingerprint', 'sha256', 'path'],
]);
/**
 * Below these paths, the keys are names that the user chose. A host named "path" must not be taken for a local field.
 */
const NAMED_LISTS = ['hosts', 'certificates.clients', 'etcd.extraArgs'];

/** A copy of the profile in which the lists of hosts, clients and consumers are objects, keyed by name. */
function toTree(profile: ProfileFile): Tree {
  const { hosts, certificates, consumers } = profile;
  const clients = certificates?.clients?.map(({ commonName, ...client }) => [commonName, client]);
  const entries = (consumers ?? []).map((each) => (typeof each === 'string' ? { kind: each } : each));
  // Each kind of consumer maps to its settings, or to a list of them if the profile has that kind several times.
  const programs = [...groupBy(entries, ({ kind }) => kind)].map(([kind, sameKind]) => {
    const settings = sameKind.map(({ kind: _, ...rest }) => rest);
    return [kind, settings.length === 1 ? settings[0] : settings];
  });
  return structuredClone({
    ...profile,
    hosts: Object.fromEntries(hosts.map(({ name, ...host }) => [name, host])),
    ...(clients && { certificates: { ...certificates, clients: Object.fromEntries(clients) } }),
    ...(consumers && { consumers: Object.fromEntries(programs) }),
  });
}

/** The inverse of {@link toTree}. */
function fromTree(tree: Tree): ProfileFile {
  const toList = (named: unknown, key: string): Tree[] =>
    Object.entries(named as Tree).flatMap(([name, value]) =>
      [value].flat().map((each) => ({ [key]: name, ...(each as Tree) })),
    );
  const file: Tree = { ...tree, hosts: toList(tree.hosts, 'name') };
  const { certificates, consumers } = tree;
  if (isObject(certificates) && certificates.clients)
    file.certificates = { ...certificates, clients: toList(certificates.clients, 'commonName') };
  // A consumer without settings is written as its bare kind.
  if (consumers)
    file.consumers = toList(consumers, 'kind').map((each) => (Object.keys(each).length > 1 ? each : each.kind));
  return file as ProfileFile;
}

/**
 * Prepares a tree for comparison by removing its local fields. An empty list and `false` are removed too, because they
 * mean the same as an absent field, except in `access`, `snapshots` and etcd's flags.
 */
function normalize(value: unknown, path: FieldPath): unknown {
  const isEtcdFlag = path[1] === 'extraArgs';
  const isEmptyMeaningful = path.at(-1) === 'access' || path.join() === 'snapshots' || isEtcdFlag;
  if (!isEmptyMeaningful && (value === false || isDeepStrictEqual(value, []))) return undefined;
  if (Array.isArray(value)) return value.map((each) => normalize(each, [...path, '']));
  if (!isObject(value)) return isEtcdFlag ? String(value) : value;
  const hasNames = NAMED_LISTS.includes(path.join('.'));
  const sharedFields = Object.entries(value).filter(([key]) => hasNames || !LOCAL_FIELDS.has(key));
  const entries = sharedFields.map(([key, each]) => [key, normalize(each, [...path, key])]);
  return Object.fromEntries(entries.filter(([, each]) => each !== undefined));
}

export const getOwn = (tree: unknown, key: string): unknown =>
  isObject(tree) && Object.hasOwn(tree, key) ? tree[key] : undefined;

function compare(from: unknown, to: unknown, path: FieldPath): Difference[] {
  if (Array.isArray(from) || Array.isArray(to) || !isObject(from) || !isObject(to)) {
    // The order of the extra SANs does not matter.
    const sort = (value: unknown) => (path.at(-1) === 'extraSans' && Array.isArray(value) ? value.toSorted() : value);
    return isDeepStrictEqual(sort(from), sort(to)) ? [] : [{ path, from, to }];
  }
  return Object.keys({ ...from, ...to }).flatMap((key) => compare(getOwn(from, key), getOwn(to, key), [...path, key]));
}

/**
 * Lists the fields that differ. Both profiles must have their defaults filled in. A missing `etcd.token` is no
 * difference, because such a profile accepts the cluster's token.
 */
export const listDifferences = (from: ProfileFile, to: ProfileFile): Difference[] =>
  compare(normalize(toTree(from), []), normalize(toTree(to), []), []).filter(
    (each) => each.path.join('.') !== 'etcd.token' || (each.from !== undefined && each.to !== undefined),
  );

/** Whether the two paths name the same field, or one field contains the other. */
const overlaps = (one: FieldPath, other: FieldPath): boolean =>
  one.every((key, index) => index >= other.length || other[index] === key);

export const keepOverlapping = <T extends { path: FieldPath }>(all: readonly T[], others: readonly Difference[]): T[] =>
  all.filter(({ path }) => others.some((other) => overlaps(path, other.path)));

export const withoutOverlapping = (all: readonly Difference[], others: readonly Difference[]): Difference[] =>
  all.filter(({ path }) => others.every((other) => !overlaps(path, other.path)));

/** @returns the target with these fields as the source has them; not validated */
export function copyFields<Target extends ProfileFile>(
  target: Target,
  source: ProfileFile,
  paths: readonly FieldPath[],
): Target {
  // Follows the path down both trees, and takes the source's value at its end.
  const copy = (into: unknown, from: unknown, [key, ...rest]: FieldPath): unknown => {
    if (key === undefined) return from;
    const entries = Object.entries({ ...(into as Tree), [key]: copy(getOwn(into, key), getOwn(from, key), rest) });
    return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  };
  const values = toTree(source);
  return fromTree(paths.reduce((tree, path) => copy(tree, values, path) as Tree, toTree(target))) as Target;
}

/** Gives another computer's profile the SSH settings of this one. A new host is reached like the last known member. */
export function withOwnSsh(theirProfile: ProfileFile, ownProfile: ProfileFile): ProfileFile {
  // The settings that are not specific to one host, such as user, key and bastion.
  const { host: _host, port: _port, ...sharedFields } = ownProfile.hosts.at(-1)?.ssh ?? {};
  const knownHosts = [
    ...ownProfile.hosts,
    ...(ownProfile.consumers ?? []).flatMap((each) => (typeof each === 'string' ? [] : (each.hosts ?? []))),
  ];
  const adaptHost = <Host extends (typeof knownHosts)[number]>({ ssh: theirSsh, ...host }: Host) => {
    const knownHost = knownHosts.find(({ address }) => address === host.address);
    // A new host keeps its own port. It keeps its user only if this computer's settings name none.
    const newHostSsh = {
      ...(theirSsh?.user && { user: theirSsh.user }),
      ...sharedFields,
      ...(theirSsh?.port && { port: theirSsh.port }),
    };
    const ssh = knownHost ? knownHost.ssh : newHostSsh;
    return { ...host, ...(ssh && { ssh }) };
  };
  const consumers = theirProfile.consumers?.map((each) =>
    typeof each === 'string' || !each.hosts ? each : { ...each, hosts: each.hosts.map(adaptHost) },
  );
  return { ...theirProfile, hosts: theirProfile.hosts.map(adaptHost), ...(consumers && { consumers }) };
}
