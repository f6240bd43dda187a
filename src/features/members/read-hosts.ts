/** Parses the host arguments of `member add`: a member's name, or `[NAME=][USER@]HOST` with an address or a DNS name. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { normalizeIp } from '../../pki/ip.ts';
import { MEMBER_NAME } from '../../profile/names.ts';
import type { HostLookups } from '../../wizard/host-lookups.ts';
import { type JoiningHost, readJoiningHosts, toJoiningHost } from '../../wizard/joining-hosts.ts';
import type { HostAnswer } from '../../wizard/types.ts';

interface Context {
  /** The hosts that the profile has. */
  hosts: readonly HostAnswer[];
  /** The names of the hosts that a rescue removed from the profile. */
  lost: readonly string[];
  /** Looks up the hosts that are given by name. */
  lookups: HostLookups;
}

/** @throws WizardError `usage` */
export async function readHostArguments(args: readonly string[], context: Context): Promise<JoiningHost[]> {
  const knownHosts = [...context.hosts];
  const joining: JoiningHost[] = [];
  for (const argument of args) {
    const hosts = await parseArgument(argument, { ...context, hosts: knownHosts });
    joining.push(...(hosts?.map(toJoiningHost) ?? [{ member: argument }]));
    knownHosts.push(...(hosts ?? []));
  }
  return joining;
}

/** @returns undefined if the argument is only a member's name */
async function parseArgument(argument: string, { hosts, lost, lookups }: Context): Promise<HostAnswer[] | undefined> {
  // A word with a dot is an address or a DNS name, unless a present or lost member has that name.
  if (MEMBER_NAME.test(argument) && !argument.includes('.')) return undefined;
  if (lost.includes(argument) || hosts.some(({ name }) => name === argument)) return undefined;
  // Parsed without the other hosts, the argument cannot conflict with any of them.
  const parsedAlone = await readJoiningHosts(argument, [], lookups);
  if (!parsedAlone.ok) throw createHostError(parsedAlone.message);
  const [first, ...rest] = parsedAlone.value;
  const name = /^([^\s=]+)=/.exec(argument)?.[1];
  // In NAME=HOST, the parser would take a NAME with dots for a DNS name. Only DNS names after the "=" count.
  if (name !== undefined && first !== undefined && rest.length === 0) {
    const isAfterName = (dnsName: string) => argument.slice(name.length).includes(dnsName);
    return [{ ...first, name, dnsNames: first.dnsNames.filter(isAfterName) }];
  }
  // An interrupted run may have put this host into the profile already. That entry is no conflict, and its name stays.
  const otherHosts = hosts.filter((host) => !findAtSameAddress(parsedAlone.value, host));
  const parsed = await readJoiningHosts(argument, otherHosts, lookups);
  if (!parsed.ok) throw createHostError(parsed.message);
  return parsed.value.map((host) => ({ ...host, name: findAtSameAddress(hosts, host)?.name ?? host.name }));
}

const findAtSameAddress = (hosts: readonly HostAnswer[], { address }: HostAnswer): HostAnswer | undefined =>
  hosts.find((host) => normalizeIp(host.address) === normalizeIp(address));

const createHostError = (message: string): WizardError =>
  new WizardError('usage', message, { next: [t`List the flags:`, 'etcd-wizard member add --help'] });

/** Formats a host for a printed command. `readHostArguments` reads the result as the same host, without a DNS lookup. */
export function formatHostArgument({ member, address, dnsName, details }: JoiningHost): string {
  if (address === undefined) return member;
  // A zone is left out unless it is one plain word.
  const zone = /^[\w.-]+$/.test(details?.zone ?? '') ? [`zone=${details?.zone}`] : [];
  return [`${member}=${address}`, details?.dnsNames ?? dnsName ?? [], zone].flat().join(' ');
}
