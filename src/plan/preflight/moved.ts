/** Finds members that answer at each other's addresses, by their host keys or by the names in their settings. */

import { t } from '../../base/language.ts';
import { formatMoveCommand, listNewAddresses } from '../../base/moved-hosts.ts';
import { isMove } from '../allowed.ts';
import { stop } from '../finding.ts';
import type { ClusterView } from '../view.ts';
import type { Check } from './check.ts';

/** Hosts on which neither SSH nor the member responds. */
export const listSilentHosts = ({ input: { unreachable, observed } }: ClusterView): string[] =>
  unreachable.flatMap(({ host, what }) => (what === undefined && !observed?.serving.includes(host) ? host : []));

/** The other member that answers at this host's address. */
function findOccupant({ input, hosts }: ClusterView, host: string): string | undefined {
  const view = hosts.find(({ name, hasStarted }) => name === host && hasStarted);
  const found = view?.current?.ETCD_NAME ?? input.unreachable.find((each) => each.host === host)?.answersAs;
  // Its settings or its disk were only copied.
  if (hosts.some(({ name, current }) => name === found && current?.ETCD_NAME === found)) return undefined;
  return input.profile.hosts.find(({ name }) => name === found && name !== host)?.name;
}

/** A move that stops has not saved its addresses yet, so the corrected command repeats them. */
export function formatCorrectedMove({ input, profileArg }: ClusterView, addresses: Record<string, string>): string {
  const given = isMove(input) ? input.profile.hosts : [];
  const kept = Object.fromEntries(given.map(({ name, address }) => [name, address]));
  return formatMoveCommand(profileArg, { ...kept, ...addresses });
}

export const checkMovedHosts: Check = (cluster) => {
  const { profile, unreachable } = cluster.input;
  const taken = profile.hosts.flatMap(({ name, address }) => {
    const occupant = findOccupant(cluster, name);
    return occupant === undefined ? [] : { name, address, occupant };
  });
  if (taken.length === 0) return [];
  const found = Object.fromEntries(taken.map(({ occupant, address }) => [occupant, address]));
  const addresses = listNewAddresses([...taken.map(({ name }) => name), ...listSilentHosts(cluster)], found);
  const others = cluster.serves ? 'quorum' : 'no-quorum';
  return stop(unreachable.some(({ answersAs }) => answersAs) ? 'unreachable' : 'name-changed', taken, {
    what: taken.map(({ name, address, occupant }) => t`The host at ${address} is ${occupant}, not ${name}.`).join(' '),
    why: t`Hosts have swapped addresses, in the profile or on the network. The members’ data is intact.`,
    remedy: [t`Update the members’ addresses; all data is kept:`, formatCorrectedMove(cluster, addresses)],
    recovery: { problem: 'moved', hosts: Object.keys(addresses), others, addresses: found },
  });
};
