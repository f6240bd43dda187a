/** Faults of the members whose hosts the doctor has no SSH login for, as seen from a host that it did log in to. */

import type { Check } from '../causes/types.ts';
import type { Evidence } from '../evidence.ts';
import type { OtherMember } from '../member-answers.ts';
import { findMembership } from '../membership.ts';

/**
 * Whether the member list can be trusted to be current. If no inspected member answers, the list may come from outdated
 * data. A learner, or a member that requires authentication, counts as answering although it returns no list.
 */
const isListCurrent = (evidence: Evidence): boolean =>
  findMembership(evidence).source === 'answer' ||
  evidence.members.some(({ hostAnswers, sample }) => hostAnswers ?? (sample && sample.failedAt === undefined));

/** Builds a check that reports the members without a login that are in the given state. */
export const checkOtherMembers =
  (wanted: OtherMember['state']): Check =>
  (evidence) =>
    (evidence.otherMembers ?? [])
      .filter(({ state }) => state === wanted && (state === 'expired' || isListCurrent(evidence)))
      .map(({ name, said: message = '', host = name, peerPort = '2380' }) => ({
        hosts: [name],
        text: message,
        ...(wanted === 'unreachable' && { values: { remote: host, remotePort: peerPort } }),
      }));
