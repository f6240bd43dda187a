/**
 * Detects hosts of a saved cluster that have swapped addresses, as after new DHCP leases: at one member's address,
 * another member answers.
 */

import type { Profile } from '../../profile/schema.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';
import { getSettingValue } from '../queries.ts';

/**
 * Returns the other member that this host's settings name. It does not count if its own host also has its name or is
 * healthy: the settings were then only copied.
 */
function findOccupantBySettings(member: MemberEvidence, { members }: Evidence): string | undefined {
  const getName = (each: MemberEvidence) => getSettingValue(each, 'name');
  const other = members.find(({ name }) => name !== member.name && name === getName(member));
  return other && getName(other) !== other.name && !other.sample?.healthy ? other.name : undefined;
}

/**
 * Records which member answers at which address, and drops the other evidence of the members involved. That evidence
 * comes from the wrong host, and would look like wrong certificates and settings.
 */
export function markMovedHosts(evidence: Evidence, { hosts }: Profile): Evidence {
  const takenAddresses = evidence.members.flatMap((member) => {
    const occupant = member.answersAs ?? findOccupantBySettings(member, evidence);
    const address = hosts.find(({ name }) => name === member.name)?.address;
    return occupant === undefined ? [] : { name: member.name, occupant, address };
  });
  if (takenAddresses.length === 0) return evidence;
  const movedNames = takenAddresses.flatMap(({ name, occupant }) => [name, occupant]);
  const dropEvidence = ({ name, clientUrl, peerUrl }: MemberEvidence): MemberEvidence => ({
    name,
    clientUrl,
    peerUrl,
    settings: [],
    unknownSettings: [],
    files: {},
    addresses: [],
    answersAs: takenAddresses.find((each) => each.name === name)?.occupant,
    newAddress: takenAddresses.find(({ occupant }) => occupant === name)?.address,
  });
  return {
    ...evidence,
    members: evidence.members.map((member) => (movedNames.includes(member.name) ? dropEvidence(member) : member)),
    dials: evidence.dials.filter(({ from, to }) => !movedNames.includes(from) && !movedNames.includes(to)),
    gaps: evidence.gaps.filter(({ host = '' }) => !movedNames.includes(host)),
    lines: [],
    sinceHealthy: undefined,
  };
}
