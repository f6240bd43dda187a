/** Validates the hosts of a list and adds them to the existing ones. */

import { isIP } from 'node:net';
import { formatSome } from '../base/format.ts';
import { t } from '../base/language.ts';
import { MAX_COUNT } from '../base/limits.ts';
import { isDnsName, MEMBER_NAME } from '../profile/names.ts';
import { distinguishEntries, withDistinctName } from './host-lists/distinct-names.ts';
import { joinNotes } from './host-lists/notes.ts';
import { proposeHosts } from './host-lists/propose.ts';
import { readList } from './host-lists/read.ts';
import { toChosenList } from './host-lists/selection.ts';
import type { HostList, ListedHost, ListResult } from './host-lists/types.ts';
import {
  fail,
  findClash,
  isZone,
  NAME_EXPECTED,
  pickFreeName,
  type Result,
  succeed,
  validateAddress,
  validateSsh,
  ZONE_EXPECTED,
} from './hosts.ts';
import type { HostAnswer, ResolvedNames } from './types.ts';

export interface ParsedHosts {
  hosts: HostAnswer[];
  /** Messages never quote an entry, because it may contain a password. */
  rejected: {
    /** Empty if the entry came from a file. */
    typedText: string;
    message: string;
    unresolvedName?: string;
    /** Such as "Line 3". */
    place?: string;
  }[];
  /** Which hosts of the list were left out. */
  note?: string;
}

/**
 * Adds the preselected hosts of a list, or none if the list is ambiguous. Missing names become pi1, pi2, …; a typed
 * line without a login takes that of the host before it. Names and addresses must be unique.
 * @param list the list's text, or the result of reading it
 * @param resolved addresses of DNS names that are used as addresses
 * @param marksUnnamed marks generated names, so that the hosts' own hostnames replace them later. It is off for
 *   flags and answer files, whose result must not depend on the hosts.
 */
export function parseHosts(
  list: string | ListResult,
  existing: readonly HostAnswer[],
  resolved: ResolvedNames = {},
  marksUnnamed = false,
): ParsedHosts {
  const read = applyPreselection(typeof list === 'string' ? readList(list) : list);
  if (!('problem' in read)) return addEntries(read, existing, resolved, marksUnnamed);
  // What was typed on one line can be corrected there.
  const typedText = typeof list === 'string' && !list.includes('\n') ? list : '';
  return { hosts: [...existing], rejected: [{ typedText, message: read.problem }] };
}

function applyPreselection(list: ListResult): ListResult {
  // The scope "chosen" means that the user has picked these very hosts, so there is nothing to preselect.
  const proposal = 'problem' in list || list.scope === 'chosen' ? undefined : proposeHosts(list);
  if (proposal === undefined) return list;
  const { candidates, doubt, summary, note } = proposal;
  return doubt === undefined ? toChosenList(candidates, summary, note) : { problem: doubt };
}

/** DNS names used as addresses. They must be resolved before the lines are added. */
export const findUnresolvedNames = (list: string | ListResult, existing: readonly HostAnswer[]): string[] =>
  listUnresolvedNames(parseHosts(list, existing));

/** The DNS names to resolve. Empty while any entry is invalid: a misread password must not be sent to a DNS server. */
export const listUnresolvedNames = ({ rejected }: Pick<ParsedHosts, 'rejected'>): string[] =>
  rejected.some(({ unresolvedName }) => unresolvedName === undefined)
    ? []
    : [...new Set(rejected.flatMap(({ unresolvedName }) => unresolvedName ?? []))];

/** Describes the first rejected entry, preferring an invalid one to an unresolved name. Undefined if there are none. */
export function describeFailures(rejected: ParsedHosts['rejected']): string | undefined {
  const first = rejected.find(({ unresolvedName }) => unresolvedName === undefined) ?? rejected[0];
  if (first?.place === undefined) return first?.message;
  return `${first.place}: ${first.message.charAt(0).toLowerCase()}${first.message.slice(1)}`;
}

function addEntries(
  { entries: listed, note }: HostList,
  existing: readonly HostAnswer[],
  resolved: ResolvedNames,
  marksUnnamed: boolean,
): ParsedHosts {
  const entries = distinguishEntries(listed, existing);
  const hosts = [...existing];
  const rejected: ParsedHosts['rejected'] = [];
  const hasSeveralLines = new Set(entries.map(({ lineNumber }) => lineNumber)).size > 1;
  const names = entries.flatMap(({ host }) => ('problem' in host ? [] : (host.name ?? [])));
  const renamed: string[] = [];
  for (const [index, { host, typedText = '', lineNumber, hasUnusableName }] of entries.entries()) {
    const outcome = validateEntry({ host, text: typedText }, hosts, names, resolved);
    if (outcome.ok) {
      const keepsGivenName = 'name' in host && host.name === outcome.value.name;
      hosts.push(marksUnnamed && !keepsGivenName ? { ...outcome.value, isUnnamed: true } : outcome.value);
      if (hasUnusableName) renamed.push(`${outcome.value.name}=${outcome.value.address}`);
      continue;
    }
    const place =
      hasSeveralLines && lineNumber !== undefined ? t`Line ${lineNumber}` : t`Host ${existing.length + index + 1}`;
    rejected.push({
      typedText,
      message: outcome.message,
      ...(outcome.unresolvedName !== undefined && { unresolvedName: outcome.unresolvedName }),
      ...(entries.length > 1 && { place }),
    });
  }
  const notes = joinNotes(
    note,
    renamed.length === 0
      ? undefined
      : t`Member names must be unique and use Latin letters, so these hosts got new ones: ${formatSome(renamed, 5)}.`,
  );
  renameEarlierHosts(hosts, existing);
  return { hosts, rejected, ...(notes !== undefined && { note: notes }) };
}

/** @param reservedNames names that other entries of the list have, which a generated name must avoid */
function validateEntry(
  { host, text }: { host: HostList['entries'][number]['host']; text: string },
  hosts: readonly HostAnswer[],
  reservedNames: readonly string[],
  resolved: ResolvedNames,
): Result<HostAnswer> {
  if ('problem' in host) return fail(host.problem);
  const isTyped = text !== '';
  if (isTyped && isThisComputer(host)) return toLocalHost(host, hosts, resolved);
  const inheritedUser = isTyped ? hosts.at(-1)?.ssh.user : undefined;
  return toHostAnswer(
    { ...host, name: host.name ?? pickFreeName(hosts, reservedNames) },
    hosts,
    resolved,
    inheritedUser,
  );
}

/**
 * While it was alone, etcd.az1.home was named "etcd". Once etcd.az2.home has been added as "etcd-az2", this renames the
 * first one to "etcd-az1". Changes `hosts`, which begins with `existing`.
 */
function renameEarlierHosts(hosts: HostAnswer[], existing: readonly HostAnswer[]): void {
  const added = hosts.slice(existing.length);
  for (const [index, host] of existing.entries()) {
    const similarHosts = added.filter(({ name }) => name.startsWith(`${host.name}-`));
    const renamedHost = withDistinctName(host, similarHosts);
    if (hosts.every(({ name }) => name !== renamedHost.name)) hosts[index] = renamedHost;
  }
}

/** The name under which this computer's network addresses are looked up. */
export const THIS_COMPUTER = 'localhost';

/** With a port or a bastion, a loopback address leads to another computer. */
const isThisComputer = ({ address, ssh }: ListedHost): boolean =>
  /^(localhost|127\.0\.[01]\.1|::1)$/i.test(address) && ssh?.port === undefined && ssh?.jump === undefined;

/**
 * Turns "localhost" into a host with this computer's network address. It does not take the login of the host before it.
 */
function toLocalHost(host: ListedHost, hosts: readonly HostAnswer[], resolved: ResolvedNames): Result<HostAnswer> {
  const found = resolved[THIS_COMPUTER];
  if (found === undefined)
    return { ok: false, message: validateAddress(host.address) ?? '', unresolvedName: THIS_COMPUTER };
  const address = pickReachableAddress(found);
  if (address === undefined) return fail(t`This computer cannot be a host: it needs Linux and a network address.`);
  const name = host.name?.toLowerCase() === THIS_COMPUTER ? undefined : host.name;
  return toHostAnswer({ ...host, name, address }, hosts, resolved, undefined);
}

function toHostAnswer(
  { name, address: typed, dnsNames = [], zone, ssh = {} }: ListedHost,
  hosts: readonly HostAnswer[],
  resolved: ResolvedNames,
  inheritedUser: string | undefined,
): Result<HostAnswer> {
  if (hosts.length >= MAX_COUNT.hosts)
    return fail(t`More than ${MAX_COUNT.hosts} hosts; etcd works best with 3, 5 or 7.`);
  if (name !== undefined && !MEMBER_NAME.test(name)) return fail(NAME_EXPECTED);
  if (zone !== undefined && !isZone(zone)) return fail(ZONE_EXPECTED);
  const problem = validateSsh(ssh);
  if (problem !== undefined) return fail(problem);
  const address = resolveAddress(typed, resolved);
  if (!address.ok) return address;
  const host: HostAnswer = {
    name: name ?? pickFreeName(hosts),
    address: address.value,
    dnsNames: [...new Set(dnsNames)],
    ...(zone !== undefined && { zone }),
    ssh: Object.fromEntries(Object.entries({ user: inheritedUser, ...ssh }).filter(([, value]) => value !== undefined)),
  };
  const clash = findClash(host, hosts);
  return clash === undefined ? succeed(host) : fail(clash);
}

function resolveAddress(typed: string, resolved: ResolvedNames): Result<string> {
  const problem = validateAddress(typed);
  if (problem === undefined) return succeed(typed);
  if (!isDnsName(typed)) return fail(problem);
  const found = resolved[typed.toLowerCase()];
  if (found === undefined) return { ok: false, message: problem, unresolvedName: typed };
  const address = pickReachableAddress(found);
  if (address !== undefined) return succeed(address);
  return fail(
    found[0] === undefined
      ? t`This name does not resolve from this computer. Check the spelling, or add the address, such as pi1=10.0.11.1.`
      : t`On this computer, this name resolves to ${found.join(', ')}, which other hosts cannot reach. Add the address, such as pi1=10.0.11.1.`,
  );
}

/** The first address that other hosts can reach, IPv4 before IPv6. */
export const pickReachableAddress = (addresses: readonly string[]): string | undefined =>
  addresses.filter((each) => validateAddress(each) === undefined).sort((a, b) => isIP(a) - isIP(b))[0];
