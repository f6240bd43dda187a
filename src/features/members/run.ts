/**
 * Turns the arguments of `member add`, `remove`, `replace` and `update` into an edited profile and the operation that applies
 * it.
 */

import { isDeepStrictEqual } from 'node:util';
import { uniq } from 'es-toolkit/array/uniq';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { formatOwnCommand } from '../../base/suggested-command.ts';
import { listMembers } from '../../etcd/members.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { followMembers } from '../../profile/consumers.ts';
import { readProfile } from '../../profile/read.ts';
import { writeProfile } from '../../profile/rewrite.ts';
import type { Profile, ProfileFile, ProfileHost } from '../../profile/schema.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import type { ConvergeRequest } from '../../runner/converge.ts';
import { createOwnFileError } from '../../runner/profile-edit.ts';
import type { OperationRequest } from '../../runner/run.ts';
import { createWizardLookups } from '../../runner/wizard-lookups.ts';
import { ClusterState } from '../../state/cluster.ts';
import { readLastApplied } from '../../state/last-applied.ts';
import { readLostHosts } from '../../state/lost-hosts.ts';
import { readUnappliedEdits } from '../../state/unapplied-edits.ts';
import type { HostDetails, JoiningHost } from '../../wizard/joining-hosts.ts';
import { type Change, editHosts, type Verb } from './edit.ts';
import { createMemberChange, createMemberUpdate } from './operation.ts';
import { OLD_HOST_SUFFIX } from './plan.ts';
import { formatHostArgument, readHostArguments } from './read-hosts.ts';

export interface MemberOptions {
  verb: Verb;
  /** The member to change. Absent for an update that only applies the profile's addresses. */
  member: string | undefined;
  /** The host's address, optionally as user@address:port. `update` takes several. */
  address?: string | string[] | undefined;
  /** New addresses by member name, in place of `address`. */
  addresses?: Record<string, string>;
  dnsName?: string;
  details?: HostDetails | undefined;
  /** For `replace`: the name of the new member. */
  name?: string;
  /** For `replace`: the flag's form of `details.zone`. */
  zone?: string;
  takeOver?: string[];
  despiteFaults?: boolean;
  /** For `add`: further members, which join one after another. */
  more?: readonly JoiningHost[] | undefined;
  /** For `add`: the command's arguments, in place of `member` and `more`. `address` and `dnsName` belong to the first. */
  hosts?: readonly string[];
}

/**
 * Reads the values of `--address`. A plain address belongs to the named member. Otherwise each value names its own, as in
 * `pi1=10.0.12.1`.
 * @throws WizardError `usage`
 */
function readAddresses(name: string | undefined, given: readonly string[]): Pick<Change, 'address' | 'addresses'> {
  if (name !== undefined && given.every((each) => !each.includes('='))) return { address: given.at(-1) };
  const pairs = given.map((each): [string, string] => {
    const [host = '', address] = each.split(/=(.*)/);
    if (address !== undefined) return [host, address];
    throw new WizardError('usage', t`Cannot determine which member has the address ${each}.`, {
      next: [t`Specify the member as well:`, `--address pi1=${each}`],
    });
  });
  return { addresses: Object.fromEntries(pairs) };
}

/**
 * @param reference the profile's name or path, as the user typed it
 * @throws WizardError `bad-input`, `bad-profile`
 */
export async function buildRequest(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  options: MemberOptions,
): Promise<OperationRequest> {
  const [firstHost, ...otherHosts] = options.hosts ?? [];
  if (firstHost === undefined) return buildChange(io, loaded, reference, options);
  const { address, dnsName } = options;
  const lostHosts = await readLostHosts(new ClusterState(io.paths.state, loaded.profile.name));
  const hostArguments = [
    address === undefined || firstHost.includes('=') ? firstHost : `${firstHost}=${address}`,
    ...otherHosts,
  ];
  const [first, ...more] = await readHostArguments(hostArguments, {
    hosts: loaded.profile.hosts,
    lost: lostHosts.map(({ name }) => name),
    lookups: createWizardLookups(io),
  });
  return buildChange(io, loaded, reference, { ...options, ...first, dnsName: dnsName ?? first?.dnsName, more });
}

const listClientUrls = ({ profile }: LoadedProfile): string[] => listMembers(profile).map(({ clientUrl }) => clientUrl);

/** Edits and validates the profile in memory, and determines which members leave and join. */
async function buildChange(
  io: CommandIo,
  loaded: LoadedProfile,
  reference: string,
  {
    verb,
    member,
    address = [],
    addresses,
    dnsName,
    zone,
    details = zone === undefined ? undefined : { zone },
    more = [],
    name: replacementName,
    takeOver = [],
    despiteFaults: acceptsFaults,
  }: MemberOptions,
): Promise<ConvergeRequest> {
  const state = new ClusterState(io.paths.state, loaded.profile.name);
  // The endpoints that clients may still have after the change.
  const formerUrls = listClientUrls(loaded);
  // Hosts that a rescue removed from the profile. One that is added again gets its earlier settings.
  const lost = await readLostHosts(state);
  const findLost = (name: string | undefined) => lost.find((host) => host.name === name)?.entry;
  const change = {
    verb,
    lost: findLost(member),
    name: member,
    ...(addresses ? { addresses } : readAddresses(member, [address].flat())),
    dnsName,
    details,
    newName: verb === 'replace' ? replacementName : undefined,
  };
  const { name = '', newName = name } = change;
  const furtherChanges = more.map(
    ({ member: name, ...location }): Change => ({ verb, name, lost: findLost(name), ...location }),
  );
  const profileArg = quote(reference);
  const newFolders = verb === 'replace' ? await readNewFolders(loaded, state) : {};
  const edit = (file: ProfileFile): ProfileFile => {
    const edited = [change, ...furtherChanges].reduce((hosts, each) => editHosts(hosts, each, profileArg), file.hosts);
    const hosts = edited.map((host) => (host.name === newName ? { ...newFolders, ...host } : host));
    // Client programs that run on a member's host stay on that machine.
    return followMembers(file, { ...file, hosts }, [name, newName]);
  };
  const file = edit(loaded.file);
  let former = loaded.profile.hosts.find((host) => host.name === name);
  // The user may have deleted the host from the profile already. The last applied profile still has its login.
  if (former === undefined && verb === 'remove') {
    const applied = await readLastApplied(state);
    former = applied?.profile.hosts.find((host) => host.name === name);
  }
  if (file.hosts.length === 0)
    throw new WizardError('bad-input', t`${name} is the only member of ${loaded.profile.name}.`, {
      why: t`Removing it would destroy the cluster.`,
      next: [t`Add another member first:`, `etcd-wizard member add ${profileArg} NAME --address IP`],
    });
  const hostWithoutDnsName = file.hosts.find(({ dnsNames = [] }) => dnsNames.length === 0);
  if (hostWithoutDnsName && loaded.profile.addressing === 'dns')
    throw createNameError(loaded.profile, hostWithoutDnsName.name, verb);
  const { profile } = readProfile(writeProfile(file), t`${loaded.profile.name} with this change`);
  // The change must not switch the cluster between DNS names and addresses.
  if (profile.addressing !== loaded.profile.addressing) throw createNameError(loaded.profile, newName, verb);
  // The wizard does not edit a profile that was given by its path.
  if (!loaded.stored && !isDeepStrictEqual(file, loaded.file))
    throw createOwnFileError(loaded, [
      t`Replace the list of hosts in the file with this one, then run the same command again:`,
      ...file.hosts.map((host) => `  - ${JSON.stringify(host)}`),
    ]);
  const command = formatOwnCommand(['member', verb, reference, ...listArguments(change, more)], {
    '--take-over': takeOver,
    '--despite-faults': acceptsFaults,
  });
  const request = { profile: { ...loaded, profile }, profileName: reference, takeOver };
  if (verb === 'update')
    return {
      ...request,
      operation: createMemberUpdate({ formerUrls, command }),
      edit: { apply: edit, when: 'signed' },
    };
  const [formerMember] = former ? listMembers({ ...loaded.profile, hosts: [former] }) : [];
  const joiningNames = verb === 'remove' ? undefined : uniq([newName, ...more.map((each) => each.member)]);
  const retiringHost = former && findRetiring(former, profile, verb);
  const operation = createMemberChange({
    ...(verb !== 'add' && { leaves: formerMember ?? { name } }),
    ...(joiningNames !== undefined && { joins: joiningNames }),
    ...(retiringHost && { retires: retiringHost }),
    formerUrls,
    command,
    ...(acceptsFaults && { acceptsFaults }),
  });
  return {
    ...request,
    operation,
    // The edit is saved once the certificates are signed. A removal is saved only after the final verification, so that an
    // interrupted run still finds the host in the profile.
    edit: { apply: edit, when: verb === 'remove' ? 'verified' : 'signed' },
  };
}

/**
 * The edited data folders that the profile has not applied yet. A replay never moves data, and advises replacing one member
 * after another instead. Each replacement gets the new folders as its own host setting.
 */
async function readNewFolders({ profile }: LoadedProfile, state: ClusterState) {
  const { fields } = await readUnappliedEdits(profile, state);
  const { dataDir, walDir } = profile.etcd;
  return {
    ...(fields.includes('etcd.dataDir') && { dataDir }),
    ...(fields.includes('etcd.walDir') && walDir !== undefined && { walDir }),
  };
}

/**
 * The host on which etcd is shut down: the former one, unless the new member runs on it. It gets a suffix if its name is reused.
 */
function findRetiring(former: ProfileHost, { hosts }: Profile, verb: Verb): ProfileHost | undefined {
  if (verb === 'add' || hosts.some(({ address }) => address === former.address)) return undefined;
  return hosts.some(({ name }) => name === former.name) ? { ...former, name: former.name + OLD_HOST_SUFFIX } : former;
}

/**
 * By default, a cluster uses DNS names if all hosts have one. Adding a host without one would change the peer URLs of all
 * others.
 */
function createNameError(before: Profile, name: string, verb: Verb): WizardError {
  const advice =
    verb === 'add'
      ? t`Give the host’s DNS name in place of its address, or pass it with --dns-name NAME.`
      : t`Pass it with --dns-name NAME.`;
  const what = t`${name} needs a DNS name: the members of ${before.name} connect to each other by name.`;
  return new WizardError('bad-input', what, { next: [advice] });
}

/** The arguments of the command that repeats this change. */
function listArguments(change: Change, more: readonly JoiningHost[]): string[] {
  const { verb, name, address, addresses = {}, dnsName, details, newName } = change;
  // The flags cannot express several hosts, or `details` such as a zone. The form NAME=HOST can.
  if (verb === 'add' && (more.length > 0 || details !== undefined))
    return [{ ...change, member: name ?? '' }, ...more].map(formatHostArgument);
  return [
    ...(name === undefined ? [] : [name]),
    ...(address === undefined ? [] : ['--address', address]),
    ...Object.entries(addresses).flatMap((pair) => ['--address', pair.join('=')]),
    ...(dnsName === undefined ? [] : ['--dns-name', dnsName]),
    ...(newName === undefined ? [] : ['--name', newName]),
    ...(verb === 'replace' && details?.zone !== undefined ? ['--zone', details.zone] : []),
  ];
}
