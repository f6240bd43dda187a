/** Hosts in YAML and JSON: Ansible's inventories, KubeKey, k0sctl, RKE, etcd-wizard's profiles, plain lists. */

import { parseAllDocuments } from 'yaml';
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { MAX_COUNT } from '../../base/limits.ts';
import { isObject } from '../../base/objects.ts';
import { findExceededLimit, linkAliases, TOO_MANY_ALIASES } from '../../base/yaml-limits.ts';
import { keepNumberTexts } from '../../base/yaml-numbers.ts';
import { isObservedTitle } from './evidence.ts';
import { findRole } from './groups.ts';
import { Inventory } from './inventory.ts';
import { readLines } from './lines.ts';
import { expandRange } from './ranges.ts';
import { flatten, toEntries } from './records.ts';
import { findField, isPlaceTitle } from './titles.ts';
import { readTree } from './tree.ts';
import type { HostList, ListReader, ListResult } from './types.ts';
import { findAddresses, isAddressLike, trimAddress } from './words.ts';

export const readDocument: ListReader = (text) => {
  const excess = findExceededLimit(text, MAX_COUNT.hostListLevels);
  if (excess !== undefined) return { problem: t`This host list cannot be read. ${excess}` };
  try {
    const documents = parseAllDocuments(text, {
      logLevel: 'silent',
      merge: true,
      uniqueKeys: false,
      prettyErrors: false,
    });
    const lists: HostList[] = [];
    // The parser marks a text without any document with the field `empty`.
    for (const document of 'empty' in documents ? [] : documents) {
      if (document.errors.length > 0) break;
      const endless = linkAliases(document);
      if (endless !== undefined)
        return { problem: t`The alias *${cleanLine(endless)} refers to itself, which would loop forever.` };
      keepNumberTexts(document);
      const list = readValue(document.toJS({ maxAliasCount: MAX_COUNT.yamlAliases }));
      if (list !== undefined && 'problem' in list) return list;
      if (list !== undefined) lists.push(list);
    }
    // The document with the most hosts wins, because others in the same file may mention an address too.
    return lists.sort((a, b) => b.entries.length - a.entries.length)[0];
  } catch (error) {
    // The parser throws a ReferenceError for too many aliases. After any other error, the text is not a document.
    if (error instanceof ReferenceError) return { problem: TOO_MANY_ALIASES };
  }
  return undefined;
};

/** The first line that the parser cannot read. */
export function explainSyntaxError(text: string): string | undefined {
  if (findExceededLimit(text, MAX_COUNT.hostListLevels) !== undefined) return undefined;
  const [error] = parseAllDocuments(text, { logLevel: 'silent', uniqueKeys: false, prettyErrors: false }).flatMap(
    ({ errors }) => errors,
  );
  if (error === undefined) return undefined;
  const hint = error.code === 'TAB_AS_INDENT' ? t`: it starts with a tab; use spaces` : '';
  return t`Line ${text.slice(0, error.pos[0]).split('\n').length} is not valid YAML${hint}.`;
}

/** @param value as parsed from YAML or JSON */
export function readValue(value: unknown): ListResult | undefined {
  if (Array.isArray(value)) return readArray(value, {}) ?? readTree(value);
  if (!isObject(value)) return undefined;
  // KubeKey and k0sctl have their hosts below `spec`.
  const container = isObject(value.spec) ? value.spec : value;
  const hosts = container.hosts ?? container.nodes ?? container.servers;
  // In `masters: […]`, `nodes: […]`, the nodes are only some of the hosts. `readTree` finds addresses at any depth, so
  // it gets them all. The role 'other' is that of computers with an unrelated job.
  const hasOtherRoleLists = Object.entries(container).some(
    ([key, each]) => each !== hosts && Array.isArray(each) && !['other', undefined].includes(findRole(key)),
  );
  if (Array.isArray(hosts)) return (hasOtherRoleLists ? readTree(container) : undefined) ?? readArray(hosts, container);
  return readGroupsOfHosts(value) ?? readPairs(value) ?? readTree(value);
}

/** @param container the mapping that has the list; it may have defaults for the hosts, and KubeKey's names by group */
function readArray(items: readonly unknown[], container: Readonly<Record<string, unknown>>): ListResult | undefined {
  if (items.length === 0) return undefined;
  if (items.every((each) => typeof each === 'string')) return readLines(items.join('\n'));
  if (!items.every(isObject)) return undefined;
  const [, defaults] = Object.entries(container).find(([key]) => /defaults$/i.test(key)) ?? [];
  const byRole = Object.entries(isObject(container.roleGroups) ? container.roleGroups : {}).map(
    ([role, names]): [string, Set<string>] => [
      role,
      new Set([names].flat().flatMap((each) => expandRange(String(each)))),
    ],
  );
  const records = items.map((item) => {
    const record = { ...(isObject(defaults) && flatten(defaults)), ...flatten(item) };
    return { record, groups: byRole.flatMap(([role, names]) => (names.has(record.name ?? '') ? [role] : [])) };
  });
  // A "survey" lists whatever a program saw on a network; an "inventory" was written by a person.
  const isSurvey = records.some(({ record }) => Object.keys(record).some(isObservedTitle));
  const hasAddress = records.some(({ record }) =>
    Object.entries(record).some(([title, text]) => findField(title) !== undefined && findAddresses(text).length > 0),
  );
  // If no known title has an address, the items are searched for addresses under any key.
  return (
    (hasAddress ? undefined : readTree(items)) ?? {
      entries: toEntries(records),
      scope: isSurvey ? 'survey' : 'inventory',
    }
  );
}

/** Ansible: `etcd: { hosts: { pi1: { ansible_host: … } }, children: …, vars: … }`. */
function readGroupsOfHosts(groups: Readonly<Record<string, unknown>>): HostList | undefined {
  const inventory = new Inventory();
  let hasHosts = false;
  // The loop appends child groups to this queue.
  const queue = Object.entries(groups);
  for (const [name, content] of queue) {
    if (!isObject(content)) continue;
    const group = inventory.group(name);
    if (isObject(content.vars)) Object.assign(group.variables, flatten(content.vars));
    for (const [child, inner] of listMembers(content.children)) {
      group.children.add(child);
      queue.push([child, inner]);
    }
    // `ansible-inventory --list` prints the hosts' variables under `_meta.hostvars`, which is read like a group.
    const hosts = [...listMembers(content.hosts), ...listMembers(content.hostvars)];
    for (const [host, variables] of hosts) inventory.addHost(name, host, isObject(variables) ? flatten(variables) : {});
    // Ansible's host names have no spaces. Other programs put lines of /etc/hosts under a key "hosts".
    hasHosts ||= hosts.some(([host]) => !/\s/.test(host));
  }
  return hasHosts ? inventory.toList() : undefined;
}

/** A mapping in inventory files, a list of names in what `ansible-inventory --list` prints. */
const listMembers = (value: unknown): [name: string, content: unknown][] => {
  if (Array.isArray(value)) return value.map((each) => [String(each), undefined]);
  return isObject(value) ? Object.entries(value) : [];
};

/** `pi1: 10.0.11.1`, or `pi1: { address: 10.0.11.1 }`. */
function readPairs(value: Readonly<Record<string, unknown>>): ListResult | undefined {
  // Unwraps a list of one value, as in `pi1: [10.0.11.1]`.
  const pairs = Object.entries(value).map(([name, each]): [string, unknown] => [
    name,
    Array.isArray(each) && each.length === 1 ? each[0] : each,
  ]);
  if (pairs.length === 0) return undefined;
  // Every value must be an address. Other pairs are settings, which may include a password.
  if (pairs.every(([, each]) => typeof each === 'string' && isAddressLike(trimAddress(each.replace(/^.*@/, ''))))) {
    // A key such as "ip" is the title of an address, not a host's name.
    const list = readLines(
      pairs.map(([name, address]) => (isPlaceTitle(name) ? address : `${name}=${address}`)).join('\n'),
    );
    return 'problem' in list ? list : { ...list, scope: 'inventory' };
  }
  const hasAddress = (each: unknown) => isObject(each) && Object.keys(flatten(each)).some(isPlaceTitle);
  if (!pairs.every(([, each]) => hasAddress(each))) return undefined;
  return readArray(
    pairs.map(([name, each]) => ({ name, ...(each as object) })),
    {},
  );
}
