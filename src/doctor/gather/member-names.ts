/**
 * Without a profile, members are first known as host:port. Once their settings or the member list show their own
 * names, these replace host:port throughout the evidence.
 */

import { cleanLine } from '../../base/clean.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';

export function renameMembers(evidence: Evidence): Evidence {
  if (evidence.source === 'profile') return evidence;
  const ownNames = new Map(
    evidence.members.map(({ name, settings, sample, memberList }) => {
      const configuredName = settings.find(({ flag, kind }) => flag === 'name' && kind !== 'default')?.value;
      const listedName = memberList?.find(({ id }) => id === sample?.memberId)?.name;
      return [name, cleanLine(configuredName || listedName || '')] as const;
    }),
  );
  // Members with the same name keep host:port, to stay distinguishable.
  const allNames = [...ownNames.values()];
  const rename = (name: string): string => {
    const ownName = ownNames.get(name);
    const isUnique = (candidate: string) => allNames.indexOf(candidate) === allNames.lastIndexOf(candidate);
    return ownName && isUnique(ownName) ? ownName : name;
  };
  const renameHost = <T extends { host?: string }>(each: T): T =>
    each.host === undefined ? each : { ...each, host: rename(each.host) };
  return {
    ...evidence,
    members: evidence.members.map((member) => ({ ...member, name: rename(member.name) })),
    dials: evidence.dials.map((dial) => ({ ...dial, from: rename(dial.from), to: rename(dial.to) })),
    lookups: evidence.lookups.map((lookup) => ({ ...lookup, from: rename(lookup.from) })),
    lines: evidence.lines.map(renameHost),
    gaps: evidence.gaps.map(renameHost),
  };
}

/**
 * Returns the transports under the members' new names.
 * @param renamed the result of `renameMembers`, in the same order as `members`
 */
export function renameTransports(
  transports: ReadonlyMap<string, Transport>,
  members: readonly MemberEvidence[],
  renamed: readonly MemberEvidence[],
): Map<string, Transport> {
  const entries = members.flatMap(({ name }, index) => {
    const transport = transports.get(name);
    return transport === undefined ? [] : [[renamed[index]?.name ?? name, transport] as const];
  });
  return new Map(entries);
}
