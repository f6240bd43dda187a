import { splitShellWords } from '../../base/shell-words.ts';
import { MAX_HOSTS } from '../hosts.ts';
import { selectMembers } from './groups.ts';
import { expandRange } from './ranges.ts';
import { type HostRecord, toListedHost } from './records.ts';
import { normalizeTitle } from './titles.ts';
import type { HostList, ListReader } from './types.ts';

interface Group {
  /** Names of hosts, also those that a variable renames. */
  hosts: Set<string>;
  children: Set<string>;
  variables: Record<string, string>;
}

/** Groups and hosts may be mentioned several times, in any order. */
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
    const names = [...this.#hosts].flatMap(([name, { variables }]) =>
      variables.ansibleconnection === 'local' ? [] : [name],
    );
    const parents = this.#findParents();
    const chosen = selectMembers(names, (name) => this.#listGroups(name, parents));
    // One more than the limit, so that the list is rejected as too long.
    const entries = chosen.members.slice(0, MAX_HOSTS + 1).map((name) => ({
      host: toListedHost({ ...this.#inheritVariables(name, parents), inventoryhostname: name }),
      line: this.#hosts.get(name)?.line,
    }));
    return { entries, note: chosen.note };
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
    for (const group of groups) for (const parent of parents.get(group) ?? []) groups.add(parent);
    return [...groups];
  }

  /** The nearest group wins, and the host's own variables before all. */
  #inheritVariables(host: string, parents: ReadonlyMap<string, readonly string[]>): HostRecord {
    const variables = [...this.#listGroups(host, parents), 'all'].map(
      (each) => this.#groups.get(each)?.variables ?? {},
    );
    return Object.assign({}, ...variables.reverse(), this.#hosts.get(host)?.variables);
  }
}

/** A group may have the name of a host. */
const toHostKey = (name: string): string => `host ${name}`;

const SECTION = /^\[([\w.-]+)(?::(children|vars|hosts))?\]$/;

export const readIniInventory: ListReader = (text) => {
  const lines = text.split('\n').map((each) => each.trim());
  if (!lines.some((each) => SECTION.test(each) || /\sansible_\w+\s*=/.test(each))) return undefined;
  const inventory = new Inventory();
  let [section, kind] = ['ungrouped', 'hosts'];
  for (const [index, line] of lines.entries()) {
    const [, name, what = 'hosts'] = SECTION.exec(line) ?? [];
    if (name !== undefined) {
      [section, kind] = [name, what];
      inventory.group(section);
      continue;
    }
    const [first, ...others] = /^[#;]/.test(line)
      ? []
      : splitShellWords(line.replace(/\s*=\s*/g, '='), () => undefined);
    if (first === undefined) continue;
    if (kind === 'children') inventory.group(section).children.add(first);
    else if (kind === 'vars') Object.assign(inventory.group(section).variables, readVariables([first, ...others]));
    else {
      const [, host = first, port] = /^([^:]+):(\d{1,5})$/.exec(first) ?? [];
      inventory.addHost(
        section,
        host,
        { ...(port !== undefined && { ansibleport: port }), ...readVariables(others) },
        index + 1,
      );
    }
  }
  return inventory.toList();
};

const readVariables = (words: readonly string[]): Record<string, string> =>
  Object.fromEntries(
    words.flatMap((word) => {
      const at = word.indexOf('=');
      return at > 0 ? [[normalizeTitle(word.slice(0, at)), word.slice(at + 1)]] : [];
    }),
  );
