/** Fault tolerance: how many members may fail, and which zones. */

import { formatAlternatives } from '../base/format.ts';
import { groupBy } from '../base/group.ts';
import { t } from '../base/language.ts';
import { getQuorum } from '../etcd/members.ts';
import type { HostAnswer } from './types.ts';

type Zoned = Pick<HostAnswer, 'name' | 'zone'>;

function describeQuorum(members: number): string {
  const mayFail = Math.floor((members - 1) / 2);
  if (members === 1) return t`1 member: when it is down, so is the cluster. Three keep working when any 1 is down.`;
  if (mayFail === 0) return t`${members} members: both are needed. Three keep working when any 1 is down.`;
  return t`${members} members: the cluster keeps working when any ${mayFail} ${mayFail === 1 ? t`is` : t`are`} down.`;
}

/** An even number costs one more host without tolerating more failures. {@link describeQuorum} covers two members. */
export const describeEvenCount = (members: number): string | undefined =>
  members > 2 && members % 2 === 0
    ? t`${members} members survive no more failures than ${members - 1}; an odd number is better.`
    : undefined;

/** Zones whose loss breaks the quorum. Needs at least three members, each with a zone. */
export function findCriticalZones(hosts: readonly Zoned[]): string[] {
  if (hosts.length < 3 || hosts.some(({ zone }) => zone === undefined)) return [];
  return [...groupBy(hosts, ({ zone = '' }) => zone)]
    .filter(([, members]) => hosts.length - members.length < getQuorum(hosts.length))
    .map(([zone]) => zone);
}

/** Undefined if no member has a zone or no member may fail. */
export function describeZones(hosts: readonly Zoned[]): string | undefined {
  const without = hosts.filter(({ zone }) => zone === undefined);
  if (without.length === hosts.length || hosts.length < 3) return undefined;
  if (without.length > 0)
    return t`Give ${without.length > 3 ? t`the other ${without.length} members` : without.map(({ name }) => name).join(', ')} a zone, too, to see which zone you can lose.`;
  const deciding = findCriticalZones(hosts);
  return deciding.length === 0
    ? t`You can lose any single zone.`
    : t`Losing zone ${formatAlternatives(deciding)} stops the cluster: fewer than ${getQuorum(hosts.length)} of ${hosts.length} members would be left.`;
}

export const describeFaultTolerance = (hosts: readonly Zoned[]): string =>
  [describeQuorum(hosts.length), describeEvenCount(hosts.length), describeZones(hosts)]
    .filter((each) => each !== undefined)
    .join(' ');
