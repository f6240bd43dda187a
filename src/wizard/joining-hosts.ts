/** Parses the hosts that the user types to join an existing cluster, by the same rules as the wizard's host list. */

import { t } from '../base/language.ts';
import type { Profile } from '../profile/schema.ts';
import { describeFailures, parseHosts } from './host-lines.ts';
import { type HostLookups, lookUpHosts } from './host-lookups.ts';
import { fail, formatLogin, type Result, succeed } from './hosts.ts';
import type { HostAnswer } from './types.ts';

export interface JoiningHost {
  member: string;
  /** The address, or user@address:port. If absent, the profile's address for this member applies. */
  address?: string | undefined;
  dnsName?: string | undefined;
  details?: HostDetails | undefined;
}

/** The settings of a host that the flags `--address` and `--dns-name` cannot express. */
export type HostDetails = Partial<Pick<HostAnswer, 'dnsNames' | 'zone' | 'ssh'>>;

export function toJoiningHost(host: HostAnswer): JoiningHost {
  const { name, dnsNames, zone, ssh } = host;
  const hasDetails = dnsNames.length > 1 || [zone, ssh.host, ssh.identityFile, ssh.jump].some(Boolean);
  return {
    member: name,
    address: formatLogin(host),
    dnsName: dnsNames[0],
    ...(hasDetails && { details: { dnsNames, zone, ssh } }),
  };
}

/** @returns only the new hosts */
export async function readJoiningHosts(
  text: string,
  members: readonly HostAnswer[],
  lookups: HostLookups,
): Promise<Result<HostAnswer[]>> {
  const { parsedList, resolvedNames } = await lookUpHosts(text, members, lookups);
  // A host without a typed name is marked, so that its own hostname replaces the generated name later.
  const marksUnnamed = true;
  const { hosts, rejected } = parseHosts(parsedList, members, resolvedNames, marksUnnamed);
  if (rejected.length === 0 && hosts.length > members.length) return succeed(hosts.slice(members.length));
  return fail(describeFailures(rejected) ?? t`Type one host, such as pi@10.0.11.4.`);
}

type Addressed = Pick<Profile, 'addressing'>;

export const getHostExample = ({ addressing }: Addressed): string =>
  addressing === 'dns' ? 'pi@pi4.home' : 'pi@10.0.11.4';

/** Undefined unless the members use DNS names, and one of these hosts has none. */
export function describeMissingName({ addressing }: Addressed, hosts: readonly HostAnswer[]): string | undefined {
  const host = hosts.find(({ dnsNames }) => dnsNames.length === 0);
  if (addressing !== 'dns' || host === undefined) return undefined;
  return t`The members connect to each other by name. Type the full DNS name of ${host.address}, such as pi4.home.`;
}

/**
 * Builds the SSH login for reading a joining host's hostname. Like the login for the join itself, it inherits user, key
 * and jump host from `predecessor`, an existing member.
 */
export function toProbedHost(host: HostAnswer, predecessor: HostAnswer | undefined): HostAnswer {
  const { host: _host, port: _port, ...login } = predecessor?.ssh ?? {};
  // Prompts and errors show this name. An IPv6 address is not a valid name.
  const name = host.address.includes(':') ? 'new-member' : host.address;
  return { ...host, name, ssh: { ...login, ...host.ssh } };
}
