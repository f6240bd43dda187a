/** Describes changed settings for a plan: the old and the new value, and what the user loses by the change. */
import { formatCount, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { isObject } from '../../base/objects.ts';
import { nameProgram } from '../../base/program-name.ts';
import { quote } from '../../base/quote.ts';
import { hasLimitedClients } from '../../profile/client-access.ts';
import { listConsumerHosts, listConsumerKinds } from '../../profile/consumers.ts';
import type { Difference } from '../../profile/differences.ts';
import type { Profile } from '../../profile/schema.ts';
import type { SettingChange } from '../types.ts';

/**
 * What is needed to describe a loss: something that a changed setting takes away, such as backups or a client's access.
 */
export interface LossContext {
  /** The profile after the change. */
  profile: Profile;
  /** The profile's name or path, quoted for commands. */
  profileArg: string;
  /** How many backups each host has, if they were counted. */
  backups?: readonly number[] | undefined;
  /** Whether the client may still have a certificate that is not revoked. */
  isValid(client: string): boolean;
}

/**
 * @param all every change of the plan, including this one
 * @returns false if the change takes nothing away
 */
type DescribeLoss = (change: Difference, context: LossContext, all: readonly Difference[]) => string | false;

/** The entries that the change removes from a list. Hosts are named by their address. */
const listRemoved = ({ from, to }: Difference): string[] => {
  const toNames = (list: unknown) => (Array.isArray(list) ? list.map((each) => each?.address ?? each) : []);
  return toNames(from).filter((name) => !toNames(to).includes(name));
};

const describeFewerBackups: DescribeLoss = ({ from, to }, { backups }) => {
  // `from` and `to` are the numbers of backups to keep. Without a count, a host is assumed to have the old maximum.
  const surplusByHost = (backups ?? [Number(from)]).map((count) => count - Number(to));
  const largestSurplus = Math.max(...surplusByHost);
  if (Number(to) >= Number(from) || largestSurplus <= 0) return false;
  // An exact number is given only if the backups were counted, and all hosts lose equally many.
  if (backups && surplusByHost.every((count) => count === largestSurplus))
    return t`deletes ${formatCount(largestSurplus, 'backup')} on each host, and replaces one more`;
  return t`deletes up to ${formatCount(largestSurplus, 'backup')} on each host`;
};

/** For the field `certificates.clients.NAME`. */
const describeRemovedClient: DescribeLoss = ({ path: [, , client = ''], to }, { profile, profileArg, isValid }) => {
  if (to !== undefined || !isValid(client)) return false;
  const revoke = nameProgram(`etcd-wizard certs revoke ${profileArg} ${quote(client)}`);
  if (hasLimitedClients(profile))
    return t`${client} is locked out while other clients have limits; revoke it for good with: ${revoke}`;
  return t`${client} leaves the profile but can read and write everything; revoke it with: ${revoke}`;
};

const describeRemovedNames: DescribeLoss = (change) =>
  listRemoved(change).length > 0 && t`clients can no longer connect to ${formatList(listRemoved(change))}`;

/** Whether a member that leaves the cluster remains a host of this client program, now listed by its address. */
function staysConnected(
  member: string,
  kind: string | undefined,
  profile: Profile,
  all: readonly Difference[],
): boolean {
  const removedHost = all.find(({ path }) => path.length === 2 && path[0] === 'hosts' && path[1] === member)?.from;
  const hosts = listConsumerKinds(profile).flatMap((each) => (each === kind ? listConsumerHosts(profile, each) : []));
  return isObject(removedHost) && hosts.some(({ address }) => address === removedHost.address);
}

/** For the fields `consumers.KIND`, which list the hosts on which a client program gets its certificates installed. */
const describeDisconnectedProgram: DescribeLoss = (change, { profile }, all) => {
  const [, programKind] = change.path;
  const droppedHosts = listRemoved(change).filter((name) => !staysConnected(name, programKind, profile, all));
  // The removed value was `true`, or a section that contains it, such as `connected: true`.
  const isTurnedOff = change.to === undefined && JSON.stringify(change.from).includes('true');
  return (droppedHosts.length > 0 || isTurnedOff) && t`the installed files stay valid, but are no longer renewed`;
};

/**
 * The fields whose change can take something away. Any other field is shown only by its old and new value. A star
 * stands for any name.
 */
const LOSSES: Readonly<Record<string, DescribeLoss>> = {
  snapshots: ({ from, to }) =>
    !to && isObject(from) && (from.copies ? t`stops backups and off-site copies` : t`stops backups`),
  'snapshots.keep': describeFewerBackups,
  'snapshots.directory': () => t`existing backups stay in the old directory, and are no longer listed`,
  'snapshots.copies': ({ to }) => to === undefined && t`stops off-site copies`,
  'snapshots.copies.keep': ({ from, to }) =>
    Number(to) < Number(from) && t`deletes all but the newest ${Number(to)} off-site copies`,
  notify: ({ to }) => to === undefined && t`stops alerts`,
  'ca.vault.renewOnHosts': ({ to }) => !to && t`the hosts stop renewing their certificates`,
  'ca.allowedNames.*': ({ to }) =>
    to ? t`certificates without this name are rejected` : t`any certificate from the CA is accepted`,
  'certificates.clients.*': describeRemovedClient,
  'certificates.clients.*.access': ({ path, to }) =>
    // `path[2]` is the client's name.
    to ? t`${path[2]} can use no other keys` : t`${path[2]} can read and write everything`,
  'certificates.extraSans': describeRemovedNames,
  'hosts.*.dnsNames': describeRemovedNames,
  'etcd.clientPort': () => t`clients fail until they have the new port`,
  'hosts.*.clientPort': () => t`clients fail until they have the new port`,
  'etcd.plainHttp': ({ to }) =>
    to ? t`anyone on the network can read and write everything` : t`clients without TLS are locked out`,
  'consumers.*': describeDisconnectedProgram,
  'consumers.*.*': describeDisconnectedProgram,
};

export const matchesField = (pattern: string, { path }: Pick<Difference, 'path'>): boolean => {
  const keys = pattern.split('.');
  return keys.length === path.length && keys.every((key, index) => key === '*' || key === path[index]);
};

/**
 * Changes with a loss come first.
 * @param context without it, only the values are described
 */
export function describeChanges(differences: readonly Difference[], context?: LossContext): SettingChange[] {
  const changes = differences.map((each): SettingChange => {
    const [, describe] = Object.entries(LOSSES).find(([pattern]) => matchesField(pattern, each)) ?? [];
    const loss = context && describe?.(each, context, differences);
    const { path, from, to } = each;
    return { field: path.join('.'), path, from: from ?? null, to: to ?? null, ...(loss && { loss }) };
  });
  return changes.sort((one, other) => Number(other.loss !== undefined) - Number(one.loss !== undefined));
}

function formatValue(value: unknown): string {
  if (value === null) return t`(none)`;
  if (Array.isArray(value)) return `[${value.map(formatValue).join(', ')}]`;
  if (typeof value !== 'object') return String(value);
  const fields = Object.entries(value).map(([key, each]) => `${key}: ${formatValue(each)}`);
  return fields.length > 0 ? `{ ${fields.join(', ')} }` : t`(listed)`;
}

/** "snapshots.keep 30 → 7: deletes 5 backups on each host" */
export const formatChange = ({ field, from, to, loss }: SettingChange): string =>
  `${field} ${formatValue(from)} → ${formatValue(to)}${loss ? `: ${loss}` : ''}`;
