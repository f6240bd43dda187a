/** Imports hosts that this computer knows: from SSH's files, /etc/hosts and its neighbors in the network. */
import { t } from '../base/language.ts';
import { MAX_COUNT } from '../base/limits.ts';
import { findClash, pickFreeName, validateAddress } from './hosts.ts';
import type { HostAnswer } from './types.ts';

export interface ImportableHost {
  /** Where the host was found, such as ~/.ssh/config. */
  from: string;
  /** The kind of hardware, from the vendor prefix of its MAC address. */
  model?: string;
  /** Jump host. */
  through?: string;
  /** Its name is '' if no valid one was found. */
  host: HostAnswer;
}

export interface ImportableHosts {
  hosts: ImportableHost[];
  /** Why some hosts are not offered. */
  warnings: string[];
}

/** Lists each new address once. ~/.ssh/config takes precedence over known_hosts. */
export function listOfferedHosts({ hosts }: ImportableHosts, present: readonly HostAnswer[]): ImportableHost[] {
  const taken = new Set(present.map(({ address }) => address.toLowerCase()));
  return hosts.filter(({ host: { address } }) => {
    const key = address.toLowerCase();
    if (taken.has(key) || validateAddress(address) !== undefined) return false;
    taken.add(key);
    return true;
  });
}

/**
 * Suggests known hosts whose name or address starts with the typed text. A typed `user@` becomes their SSH user. For
 * empty text, it suggests every host that has a name or a known model.
 */
export function suggestHosts(
  known: ImportableHosts,
  present: readonly HostAnswer[],
  typed: string,
): { host: HostAnswer; label: string; from?: string }[] {
  const [, user, text] = /^(?:([^\s@,=]+)@)?([^\s@,=]*)$/.exec(typed.trim().toLowerCase()) ?? [];
  if (text === undefined) return [];
  const startsWithText = ({ name, address, dnsNames, ssh }: HostAnswer) =>
    [name, address, ssh.host ?? '', ...dnsNames].some((each) => each !== '' && each.toLowerCase().startsWith(text));
  return listOfferedHosts(known, present)
    .filter(({ host, model }) => (text === '' ? host.name !== '' || model !== undefined : startsWithText(host)))
    .map(({ host, model, from }) => ({
      // The source is omitted for a nameless host whose label already shows its model.
      ...((host.name !== '' || model === undefined) && { from }),
      host: user === undefined ? host : { ...host, ssh: { ...host.ssh, user } },
      label: host.name || (model === undefined ? host.address : `${host.address} (${model})`),
    }));
}

/** Replaces a taken member name by a free one and refuses a taken address. */
export function importHosts(
  chosen: readonly HostAnswer[],
  present: readonly HostAnswer[],
): { hosts: HostAnswer[]; refused: string[] } {
  const hosts = [...present];
  const refused: string[] = [];
  for (const each of chosen) {
    const needsNewName = each.name === '' || hosts.some(({ name }) => name.toLowerCase() === each.name.toLowerCase());
    const host: HostAnswer = needsNewName ? { ...each, name: pickFreeName(hosts), isUnnamed: true } : each;
    const problem =
      hosts.length >= MAX_COUNT.hosts ? t`You can add at most ${MAX_COUNT.hosts} hosts.` : findClash(host, hosts);
    if (problem === undefined) hosts.push(host);
    else refused.push(problem);
  }
  return { hosts, refused };
}
