/** Describes fault tolerance: how many members may fail, and which zones (groups of hosts that fail together). */

import { formatAlternatives, formatCount } from '../base/format.ts';
import { groupBy } from '../base/group.ts';
import { t } from '../base/language.ts';
import { getQuorum } from '../etcd/members.ts';
import type { HostAnswer } from './types.ts';

type Zoned = Pick<HostAnswer, 'name' | 'zone'>;

function describeQuorum(members: number): string {
  const mayFail = Math.floor((members - 1) / 2);
  if (members === 1) return t`1 member: if it fails, so does the cluster. Three members tolerate 1 failure.`;
  if (mayFail === 0) return t`${members} members: both must be up. Three members tolerate 1 failure.`;
  return t`${members} members: tolerates ${formatCount(mayFail, 'failure')}.`;
}

/** An even number costs one more host without tolerating more failures. {@link describeQuorum} covers two members. */
export const describeEvenCount = (members: number): string | undefined =>
  members > 2 && members % 2 === 0
    ? t`${members} members tolerate no more failures than ${members - 1}; use an odd number.`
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
  const withoutZone = hosts.filter(({ zone }) => zone === undefined);
  if (withoutZone.length === hosts.length || hosts.length < 3) return undefined;
  if (withoutZone.length > 0)
    return t`Also set a zone for ${withoutZone.length > 3 ? t`the other ${withoutZone.length} members` : withoutZone.map(({ name }) => name).join(', ')} to see which zones you can lose.`;
  const criticalZones = findCriticalZones(hosts);
  return criticalZones.length === 0
    ? t`You can lose any single zone.`
    : t`Losing zone ${formatAlternatives(criticalZones)} stops the cluster: fewer than ${getQuorum(hosts.length)} of ${hosts.length} members would be left.`;
}

export const describeFaultTolerance = (hosts: readonly Zoned[]): string =>
  [describeQuorum(hosts.length), describeEvenCount(hosts.length), describeZones(hosts)]
    .filter((each) => each !== undefined)
    .join(' ');
