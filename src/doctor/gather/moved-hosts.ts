/** Finds the members of a saved cluster that answer at each other's addresses. */

import type { Profile } from '../../profile/schema.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { getSettingValue } from '../queries.ts';

/** The other member that the host's settings name. If that one is also at its own address, the settings were only copied. */
function findConfigured(member: MemberEvidence, { members }: Evidence): string | undefined {
  const getName = (each: MemberEvidence) => getSettingValue(each, 'name');
  const other = members.find(({ name }) => name !== member.name && name === getName(member));
  return other && getName(other) !== other.name && !other.sample?.healthy ? other.name : undefined;
}

/** What was found at such an address belongs to another member, and would look like wrong certificates and settings. */
export function markMovedHosts(evidence: Evidence, { hosts }: Profile): Evidence {
  const taken = evidence.members.flatMap((member) => {
    const occupant = member.answersAs ?? findConfigured(member, evidence);
    const address = hosts.find(({ name }) => name === member.name)?.address;
    return occupant === undefined ? [] : { name: member.name, occupant, address };
  });
  if (taken.length === 0) return evidence;
  const moved = taken.flatMap(({ name, occupant }) => [name, occupant]);
  const clear = ({ name, clientUrl, peerUrl }: MemberEvidence): MemberEvidence => ({
    name,
    clientUrl,
    peerUrl,
    settings: [],
    unknownSettings: [],
    files: {},
    addresses: [],
    answersAs: taken.find((each) => each.name === name)?.occupant,
    newAddress: taken.find(({ occupant }) => occupant === name)?.address,
  });
  return {
    ...evidence,
    members: evidence.members.map((member) => (moved.includes(member.name) ? clear(member) : member)),
    dials: evidence.dials.filter(({ from, to }) => !moved.includes(from) && !moved.includes(to)),
    gaps: evidence.gaps.filter(({ host = '' }) => !moved.includes(host)),
    lines: [],
    sinceHealthy: undefined,
  };
}
