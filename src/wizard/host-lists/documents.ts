/** Hosts in YAML and JSON: Ansible's inventories, KubeKey, k0sctl, RKE, etcd-wizard's profiles, plain lists. */

import { parseAllDocuments, parseDocument } from 'yaml';
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { isObject } from '../../base/objects.ts';
import { findEndlessAlias, isNestedTooDeeply } from '../../base/yaml-limits.ts';
import { keepNumberTexts } from '../../base/yaml-numbers.ts';
import { selectMembers } from './groups.ts';
import { Inventory } from './inventory.ts';
import { readLines } from './lines.ts';
import { expandRange } from './ranges.ts';
import { type HostRecord, readGroups, toListedHost } from './records.ts';
import { findField, normalizeTitle } from './titles.ts';
import type { HostList, ListReader, ListResult } from './types.ts';
import { isAddressLike, trimAddress } from './words.ts';

/** Inventories use an alias for a few shared variables. More could fill the memory. */
const MAX_ALIASES = 100;
const MAX_DEPTH = 4;

export const readDocument: ListReader = (text) => {
  if (isNestedTooDeeply(text)) return undefined;
  try {
    const documents = parseAllDocuments(text, { logLevel: 'silent', merge: true, uniqueKeys: false });
    for (const document of 'empty' in documents ? [] : documents) {
      if (document.errors.length > 0) return undefined;
      const endless = findEndlessAlias(document);
      if (endless !== undefined)
        return { problem: t`The alias *${cleanLine(endless)} refers to itself, which would loop forever.` };
      keepNumberTexts(document);
      const list = readValue(document.toJS({ maxAliasCount: MAX_ALIASES }));
      if (list !== undefined) return list;
    }
  } catch (error) {
    if (error instanceof ReferenceError)
      return { problem: t`The aliases (*name) expand too much. Write out the repeated parts.` };
  }
  return undefined;
};

/** The first line that the parser cannot read. */
export function explainSyntaxError(text: string): string | undefined {
  if (isNestedTooDeeply(text)) return undefined;
  const [error] = parseDocument(text, { logLevel: 'silent' }).errors;
  if (error === undefined) return undefined;
  const hint = error.code === 'TAB_AS_INDENT' ? t`: it starts with a tab; use spaces` : '';
  return t`Line ${error.linePos?.[0].line ?? 1} is not valid YAML${hint}.`;
}

/** @param value as parsed from YAML or JSON */
export function readValue(value: unknown, depth = 0): ListResult | undefined {
  if (Array.isArray(value)) return readArray(value, {});
  if (!isObject(value)) return undefined;
  const { spec } = value;
  const place = isObject(spec) ? spec : value;
  const hosts = place.hosts ?? place.nodes ?? place.servers;
  if (Array.isArray(hosts)) return readArray(hosts, isObject(place.roleGroups) ? place.roleGroups : {});
  return readGroupsOfHosts(value) ?? readPairs(value) ?? readInner(value, depth);
}

/** `{ "pi_ips": { "type": …, "value": ["10.0.11.1"] } }`, as Terraform has it: all values that are lists of hosts. */
function readInner(value: Readonly<Record<string, unknown>>, depth: number): ListResult | undefined {
  if (depth >= MAX_DEPTH) return undefined;
  const entries = Object.values(value).flatMap((inner) => {
    const list = typeof inner === 'object' && inner !== null ? readValue(inner, depth + 1) : undefined;
    const found = list === undefined || 'problem' in list ? [] : list.entries;
    return found.every(({ host }) => !('problem' in host) && isAddressLike(host.address)) ? found : [];
  });
  return entries.length === 0 ? undefined : { entries };
}

/** @param roleGroups KubeKey's: names of hosts by group */
function readArray(items: readonly unknown[], roleGroups: Readonly<Record<string, unknown>>): ListResult | undefined {
  if (items.length === 0) return undefined;
  if (items.every((each) => typeof each === 'string')) return readLines(items.join('\n'));
  if (!items.every(isObject)) return undefined;
  const records = items.map(flatten);
  const byRole = Object.entries(roleGroups).map(([role, names]): [string, Set<string>] => [
    role,
    new Set([names].flat().flatMap((each) => expandRange(String(each)))),
  ]);
  const { members, note } = selectMembers(records, (record) => [
    ...readGroups(record),
    ...byRole.flatMap(([role, names]) => (names.has(record.name ?? '') ? [role] : [])),
  ]);
  return { entries: members.map((record) => ({ host: toListedHost(record) })), note };
}

/** `ssh: { address, user }` becomes `sshaddress`, `sshuser`. */
function flatten(item: Readonly<Record<string, unknown>>): HostRecord {
  const values = Object.entries(item).flatMap(([key, value]): [string, string][] =>
    isObject(value)
      ? Object.entries(value).map(([inner, each]) => [normalizeTitle(key + inner), toText(each)])
      : [[normalizeTitle(key), toText(value)]],
  );
  return Object.fromEntries(values);
}

const toText = (value: unknown): string => {
  if (Array.isArray(value)) return value.map(toText).join(' ');
  return value === null || typeof value === 'object' ? '' : String(value);
};

/** Ansible: `etcd: { hosts: { pi1: { ansible_host: … } }, children: …, vars: … }`. */
function readGroupsOfHosts(groups: Readonly<Record<string, unknown>>): HostList | undefined {
  const inventory = new Inventory();
  let hasHosts = false;
  const open = Object.entries(groups);
  for (const [name, content] of open) {
    if (!isObject(content)) continue;
    const group = inventory.group(name);
    if (isObject(content.vars)) Object.assign(group.variables, flatten(content.vars));
    for (const [child, inner] of listMembers(content.children)) {
      group.children.add(child);
      open.push([child, inner]);
    }
    const hosts = [...listMembers(content.hosts), ...listMembers(content.hostvars)];
    for (const [host, variables] of hosts) inventory.addHost(name, host, isObject(variables) ? flatten(variables) : {});
    hasHosts ||= hosts.length > 0;
  }
  return hasHosts ? inventory.toList() : undefined;
}

/** A mapping in inventory files, a list of names in what `ansible-inventory --list` prints. */
const listMembers = (value: unknown): [name: string, content: unknown][] => {
  if (Array.isArray(value)) return value.map((each) => [String(each), undefined]);
  return isObject(value) ? Object.entries(value) : [];
};

/** Title of an address, and so no host's name. */
const isPlace = (title: string): boolean => ['address', 'login'].includes(findField(title) ?? '');

/** `pi1: 10.0.11.1`, or `pi1: { address: 10.0.11.1 }`. */
function readPairs(value: Readonly<Record<string, unknown>>): ListResult | undefined {
  // `pi1: [10.0.11.1]`
  const pairs = Object.entries(value).map(([name, each]): [string, unknown] => [
    name,
    Array.isArray(each) && each.length === 1 ? each[0] : each,
  ]);
  if (pairs.length === 0) return undefined;
  // Other texts are settings, perhaps with a password.
  if (pairs.every(([, each]) => typeof each === 'string' && isAddressLike(trimAddress(each.replace(/^.*@/, '')))))
    return readLines(pairs.map(([name, address]) => (isPlace(name) ? address : `${name}=${address}`)).join('\n'));
  const hasAddress = (each: unknown) => isObject(each) && Object.keys(flatten(each)).some(isPlace);
  if (!pairs.every(([, each]) => hasAddress(each))) return undefined;
  return readArray(
    pairs.map(([name, each]) => ({ name, ...(each as object) })),
    {},
  );
}
