/**
 * Finds hosts at any depth of nested data, such as a Compose file, Terraform's outputs or the JSON of an API. It
 * collects every value that is an IP address, joins those of one object into one host, and takes names and groups from
 * the keys.
 */
import { isIP } from 'node:net';
import { MAX_COUNT } from '../../base/limits.ts';
import { isObject } from '../../base/objects.ts';
import { isDnsName, MEMBER_NAME } from '../../profile/names.ts';
import { validateAddress } from '../hosts.ts';
import { getNetwork } from './addresses.ts';
import { isObservedTitle, NETWORK_SETTINGS } from './evidence.ts';
import { findRole } from './groups.ts';
import { SMALLEST_CLUSTER } from './preselect.ts';
import { flatten, type HostRecord, readName, toEntries } from './records.ts';
import { findField, isAddressTitle, isPlaceTitle, normalizeTitle, splitTitle } from './titles.ts';
import type { HostList } from './types.ts';
import { isInterface, trimAddress } from './words.ts';

type Path = readonly (string | number)[];

/** An address in the data, or a host that was joined from several. */
interface Found {
  record: HostRecord;
  path: Path;
  address: string;
  /** Its key says that it is an address, so it may belong to the object around it. */
  isField: boolean;
  /** It is only the URL of something other than etcd, such as a hypervisor's API. */
  isService?: boolean;
  group?: string;
}

const PUBLIC = /\b(?:public|external|floating|nat)\b/;
/** Words of a key that describe an address rather than its owner. */
const ADDRESS_WORDS =
  /[-_]?(?:public|external|floating|private|internal)(?![a-z])|[-_](?:ips?|ipv4s?|addr(?:ess(?:es)?)?)$/gi;

export function readTree(value: unknown): HostList | undefined {
  const all = joinPublicAndPrivate(walk(value, []));
  const hosts = all.filter(({ isService }) => !isService);
  // The URLs of other services count as hosts only if the rest are too few for a cluster.
  const found = hosts.length >= SMALLEST_CLUSTER ? hosts : all;
  if (found.length === 0) return undefined;
  // For each prefix of a path, how many hosts lie below it.
  const hostsBelow = new Map<string, number>();
  for (const { path } of found)
    for (const index of path.keys()) hostsBelow.set(toKey(path, index), (hostsBelow.get(toKey(path, index)) ?? 0) + 1);
  const records = found.map(({ record, path, group }) => {
    const keys = path.flatMap((key, index) => (typeof key === 'string' && !isGeneric(key) ? [{ key, index }] : []));
    // The outermost key that has only this host below it is its name, unless that key holds a list.
    const nameKey =
      found.length === 1 ? keys.at(-1) : keys.find(({ index }) => hostsBelow.get(toKey(path, index)) === 1);
    // A numeric part of a path is an array index. Terraform wraps each output in a key "value".
    // The key of a list names no host, unless the list has the only host and the key is neither a role nor an address.
    const isKeyOfList =
      nameKey !== undefined &&
      typeof path.slice(nameKey.index + 1).find((key) => key !== 'value') === 'number' &&
      (found.length > 1 || isRole(nameKey.key) || isAddressTitle(nameKey.key));
    const name = isKeyOfList || readName(record) !== undefined ? undefined : nameKey?.key.replace(ADDRESS_WORDS, '');
    // The keys above the name are the host's groups. So is the name's own key, if it holds a list or names a role.
    const groups = keys
      .filter(
        ({ key, index }) =>
          index < (nameKey?.index ?? Infinity) || (index === nameKey?.index && (isKeyOfList || isRole(key))),
      )
      .map(({ key }) => key);
    return { record: { ...record, ...(name && { name }) }, groups: [...(group ? [group] : []), ...groups.reverse()] };
  });
  // All hosts have the same parent.
  const isOneList = found.length > 1 && new Set(found.map(({ path }) => toKey(path, path.length - 2))).size === 1;
  const isObserved = found.some(({ record }) => Object.keys(record).some(isObservedTitle));
  // One list that a person wrote is an "inventory". Scattered hosts or a program's output are a less certain "survey".
  return { entries: toEntries(records), scope: isOneList && !isObserved ? 'inventory' : 'survey' };
}

const isRole = (key: string): boolean => !/\d$/.test(key) && findRole(key) !== undefined;
/** A map key for the prefix of a path, up to and including the index `last`. */
const toKey = (path: Path, last: number): string => path.slice(0, last + 1).join('\n');
/** A key that says nothing about a host's name or group, such as "items" or the title of an address. */
const isGeneric = (key: string): boolean => /^(?:value|items|data|spec|hosts)$/i.test(key) || isPlaceTitle(key);

function walk(value: unknown, path: Path): Found[] {
  if (path.length > MAX_COUNT.hostListLevels) return [];
  if (typeof value === 'string') return readLeaf(value, path);
  if (Array.isArray(value)) return value.flatMap((each, index) => walk(each, [...path, index]));
  if (!isObject(value)) return [];
  const object = Object.fromEntries(Object.entries(value).map(([key, each]) => [key, joinPairs(each)]));
  // Kubernetes repeats a node's addresses in its annotations.
  const inner = Object.entries(object).flatMap(([key, each]) =>
    key === 'annotations' ? [] : walk(each, [...path, key]),
  );
  if (inner.length === 0) return [];
  const record = flatten(object);
  // `jobname` is the `job_name` of a Prometheus scrape job.
  const name = readName(record) ?? record.jobname;
  return findOneHost(object, record, inner, path) ?? addGroup(inner, name);
}

/**
 * The name of an object with several hosts may say what they are for, and then becomes their group. Under a name such
 * as "dns", only values with an address key count as hosts.
 */
function addGroup(hosts: Found[], name = ''): Found[] {
  if (NETWORK_SETTINGS.test(name) || /name-servers$/.test(name)) return hosts.filter(({ isField }) => isField);
  return findRole(name) === undefined ? hosts : hosts.map((each) => ({ group: name, ...each }));
}

/** @returns undefined if the addresses inside the object belong to several hosts */
function findOneHost(
  object: Record<string, unknown>,
  record: HostRecord,
  innerAddresses: readonly Found[],
  path: Path,
) {
  const name = readName(record);
  // An inner host with a different name means that this object contains several hosts.
  if (innerAddresses.some((each) => (readName(each.record) ?? name) !== name)) return undefined;
  const fields = innerAddresses.filter(({ isField }) => isField);
  const isNamed = name !== undefined;
  // The object itself, and not one inside it, has an address under a known key.
  const hasDirectField = fields.some(
    (each) => each.path.length === path.length + 1 && findField(String(each.path.at(-1))) !== undefined,
  );
  // One host rarely has two addresses in the same network.
  const addresses = new Set(innerAddresses.map(({ address }) => address));
  const isOneHost = new Set([...addresses].map(getNetwork)).size === addresses.size;
  const [first] = fields;
  if (first === undefined || !(isNamed || hasDirectField)) return undefined;
  // A named object with its own address field may have two addresses in one network.
  const isClearlyOneHost = isNamed && hasDirectField && innerAddresses.length < 3;
  if (!isOneHost && !isClearlyOneHost) return undefined;
  // The inner addresses by title. Several under one title are joined with spaces.
  const addressesByTitle: Record<string, string> = {};
  for (const [title, text] of fields.flatMap((each) => Object.entries(each.record)))
    if (isAddressTitle(title)) addressesByTitle[title] = `${addressesByTitle[title] ?? ''} ${text}`;
  const roles = JSON.stringify(object.metadata ?? '').match(/(?<="node-role\.kubernetes\.io\/)[\w-]+/g);
  return [{ ...first, path, record: { ...record, ...addressesByTitle, ...(roles && { roles: roles.join() }) } }];
}

/**
 * Turns a list of pairs, such as `[{ Key: Name, Value: pi1 }]` or `[{ type: InternalIP, address: … }]`, into a mapping.
 */
function joinPairs(value: unknown): unknown {
  if (!Array.isArray(value) || value.length === 0 || !value.every(isObject)) return value;
  const pairs = value.map((each) => [each.Key ?? each.type, each.Value ?? each.address, Object.keys(each).length]);
  const isMapping = pairs.every(([key, each, size]) => typeof key === 'string' && each !== undefined && size === 2);
  return isMapping && new Set(pairs.map(([key]) => key)).size === pairs.length ? Object.fromEntries(pairs) : value;
}

/** `10.0.11.1`, `https://10.0.11.1:2379,https://…`, or a line of /etc/hosts. Any other text may be a password. */
function readLeaf(text: string, path: Path): Found[] {
  const keys = path.filter((each) => typeof each === 'string');
  const key = keys.findLast((each) => each !== 'value') ?? '';
  const parts = text.split(',').map((part) => part.trim().split(/\s+/));
  // As in /etc/hosts, names follow the address.
  const isHostsLine = parts.every((words) => words.length > 1);
  // A "title" is a key; a "place title" is a known key for the address that etcd or SSH uses.
  // In `nameservers: { addresses: … }` the outer key has the meaning.
  const meaning = splitTitle(isPlaceTitle(key) && typeof path.at(-1) === 'number' ? keys.slice(-2).join(' ') : key);
  if (!isHostsLine && (NETWORK_SETTINGS.test(meaning) || /\b(?:pools?|allowed|version)\b/.test(meaning))) return [];
  const isPublic = PUBLIC.test(splitTitle(keys.slice(-2).join(' ')));
  const privateTitle = isPlaceTitle(key) ? normalizeTitle(key) : 'ip';
  const title = isPublic ? 'publicip' : privateTitle;
  const interfaceName = keys.findLast(isInterface);
  return parts.flatMap(([word = '', ...names], index): Found[] => {
    const [, user, target = ''] = /^(?:([\w.-]+)@)?(.*)$/.exec(word) ?? [];
    // Removes the port and brackets of `10.0.11.1:2379` or `[fd00::1]:2379`.
    const address = trimAddress(target).replace(/^([\d.]+):\d+$|^\[(.*)\](?::\d+)?$/, '$1$2');
    const isHost = isIP(address) !== 0 && validateAddress(address) === undefined;
    if (!isHost || !names.every((each) => isDnsName(each) || MEMBER_NAME.test(each))) return [];
    const record = {
      [title]: interfaceName === undefined ? address : `${address} (${interfaceName})`,
      ...(user && { user }),
      ...(names[0] && { name: names[0], dns: names.join(' ') }),
    };
    // An address with a port is an endpoint, which may belong to another host than the object around it.
    const isField =
      isPlaceTitle(key) ||
      (isAddressTitle(key) && !/[.\]]\d*:\d+$/.test(word)) ||
      findField(key) === 'name' ||
      interfaceName !== undefined;
    const isService = /^https?:/.test(word) && !/etcd|:23(?:79|80)\b/i.test(`${keys} ${word}`);
    return [{ record, address, isField, isService, path: parts.length > 1 ? [...path, index] : path }];
  });
}

/** `etcd_public_ips[0]` and `etcd_private_ips[0]` are one host. */
function joinPublicAndPrivate(found: readonly Found[]): Found[] {
  const hosts = new Map<string, Found>();
  for (const each of found) {
    const key = each.path.map((part) => String(part).replace(ADDRESS_WORDS, '').replace(/^[-_]/, '')).join('\n');
    const other = hosts.get(key);
    const isPublic = 'publicip' in each.record;
    if (other === undefined) hosts.set(key, each);
    // Two public or two private addresses are different hosts, so the second is stored under a key of its own.
    else if ('publicip' in other.record === isPublic) hosts.set(each.path.join('\0'), each);
    else hosts.set(key, { ...(isPublic ? other : each), record: { ...other.record, ...each.record } });
  }
  return [...hosts.values()];
}
