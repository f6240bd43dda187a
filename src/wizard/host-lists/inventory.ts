/** Reads an Ansible inventory in INI form. documents.ts uses the same `Inventory` class for the YAML form. */

import { t } from '../../base/language.ts';
import { MAX_COUNT } from '../../base/limits.ts';
import { splitShellWords } from '../../base/shell-words.ts';
import { findRole } from './groups.ts';
import { describeOtherLines } from './notes.ts';
import { expandRange } from './ranges.ts';
import { type HostRecord, toEntries } from './records.ts';
import { normalizeTitle } from './titles.ts';
import type { HostList, ListReader } from './types.ts';

interface Group {
  /** The hosts' names in the inventory, even if a variable gives a host another member name. */
  hosts: Set<string>;
  children: Set<string>;
  variables: Record<string, string>;
}

/**
 * Groups and hosts may be mentioned several times, in any order. The names of variables are normalized
 * (`normalizeTitle`), so `ansible_port` is `ansibleport` here.
 */
export class Inventory {
  readonly #groups = new Map<string, Group>();
  readonly #hosts = new Map<string, { variables: Record<string, string>; line?: number }>();

  group(name: string): Group {
    const group = this.#groups.get(name) ?? { hosts: new Set(), children: new Set(), variables: {} };
    this.#groups.set(name, group);
    return group;
  }

  /** @param pattern may stand for several hosts: `node[1:3].home` */
  addHost(group: string, pattern: string, variables: Readonly<Record<string, string>>, line?: number): void {
    for (const name of expandRange(pattern)) {
      this.group(group).hosts.add(name);
      const known = this.#hosts.get(name);
      this.#hosts.set(name, { line: known?.line ?? line, variables: { ...known?.variables, ...variables } });
    }
  }

  toList(): HostList {
    const parents = this.#findParents();
    const all = [...this.#hosts.keys()];
    const roles = new Map([...this.#groups.keys()].map((group) => [group, findRole(group)]));
    const isLikelyMember = (name: string) =>
      this.#listGroups(name, parents).some((group) =>
        ['etcd', 'control-plane', 'server'].includes(roles.get(group) ?? ''),
      );
    const names =
      all.length > MAX_COUNT.inventoryHosts
        ? [...new Set([...all.filter(isLikelyMember), ...all])].slice(0, MAX_COUNT.inventoryHosts)
        : all;
    const records = names.map((name) => ({
      record: { ...this.#inheritVariables(name, parents), inventoryhostname: name },
      line: this.#hosts.get(name)?.line,
      groups: this.#listGroups(name, parents).filter((group) => !['all', 'ungrouped', '_meta'].includes(group)),
      runsAnsible: this.#hosts.get(name)?.variables.ansibleconnection === 'local',
    }));
    const note = t`Only ${names.length} of the ${all.length} hosts were read, likely members first.`;
    return { entries: toEntries(records), scope: 'inventory', ...(names.length < all.length && { note }) };
  }

  /** By the name of a host or group, the groups that contain it. */
  #findParents(): Map<string, string[]> {
    const parents = new Map<string, string[]>();
    for (const [group, { hosts, children }] of this.#groups)
      for (const key of [...[...hosts].map(toHostKey), ...children]) {
        const known = parents.get(key);
        if (known === undefined) parents.set(key, [group]);
        else known.push(group);
      }
    return parents;
  }

  /** The groups of a host and those that contain them, the nearest first. */
  #listGroups(host: string, parents: ReadonlyMap<string, readonly string[]>): string[] {
    const groups = new Set(parents.get(toHostKey(host)));
    // A Set's iteration also visits what is added meanwhile, so this reaches all ancestors.
    for (const group of groups) for (const parent of parents.get(group) ?? []) groups.add(parent);
    return [...groups];
  }

  /**
   * Merges the variables of a host. Its own take precedence, then those of its nearest group, and those of "all" come
   * last.
   */
  #inheritVariables(host: string, parents: ReadonlyMap<string, readonly string[]>): HostRecord {
    const variables = [...this.#listGroups(host, parents), 'all'].map(
      (each) => this.#groups.get(each)?.variables ?? {},
    );
    return Object.assign({}, ...variables.reverse(), this.#hosts.get(host)?.variables);
  }
}

/** The prefix keeps hosts and groups apart, because a group may have the name of a host. */
const toHostKey = (name: string): string => `host ${name}`;

/** `[etcd]`, `[etcd:vars]` or `[etcd:children]`. Groups: the name and the kind of section. */
const SECTION = /^\[([\w.-]+)(?::(children|vars|hosts))?\]\s*(?:[#;].*)?$/;

export const readIniInventory: ListReader = (text) => {
  const lines = text.split('\n').map((each) => each.trim());
  if (!lines.some((each) => SECTION.test(each) || /\sansible_\w+\s*=/.test(each))) return undefined;
  const inventory = new Inventory();
  let [section, kind] = ['ungrouped', 'hosts'];
  let hostCount = 0;
  // The numbers of lines such as `key=value` that stand where a host is expected.
  const settingLines: number[] = [];
  for (const [index, line] of lines.entries()) {
    const [, name, sectionKind = 'hosts'] = SECTION.exec(line) ?? [];
    if (name !== undefined) {
      [section, kind] = [name, sectionKind];
      inventory.group(section);
      continue;
    }
    const [first, ...others] = /^[#;]/.test(line)
      ? []
      : splitShellWords(line.replace(/(?:(?<!\s)\s+)?=\s*/g, '='), () => undefined);
    if (first === undefined) continue;
    if (kind === 'children') inventory.group(section).children.add(first);
    else if (kind === 'vars') {
      // In a vars section, a value such as that of ansible_ssh_common_args may contain spaces without quotes.
      const words = /^\w+_args=/.test(first) ? [[first, ...others].join(' ')] : [first, ...others];
      Object.assign(inventory.group(section).variables, readVariables(words));
    } else if (first.includes('=')) settingLines.push(index + 1);
    else {
      hostCount++;
      const [, host = first, port] = /^([^:]+):(\d{1,5})$/.exec(first) ?? [];
      inventory.addHost(
        section,
        host,
        { ...(port !== undefined && { ansibleport: port }), ...readVariables(others) },
        index + 1,
      );
    }
  }
  // TOML and other INI files have sections, too. They have mostly settings, or a list such as `key = [`.
  const isOtherIniFile =
    settingLines.length > 0 && (hostCount <= settingLines.length || /=\s*\[/.test(text)) && !text.includes('ansible_');
  if (isOtherIniFile) return undefined;
  return { ...inventory.toList(), note: describeOtherLines(settingLines) };
};

const readVariables = (words: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    words.flatMap((word) => {
      const at = word.indexOf('=');
      return at > 0 ? [[normalizeTitle(word.slice(0, at)), word.slice(at + 1)]] : [];
    }),
  );
