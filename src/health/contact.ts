/** Distinguishes a member that has failed from one that only this computer cannot reach. Pure. */

import type { ClusterHealth, MemberHealth, Sample } from './types.ts';

const NO_ANSWER: readonly Sample['failure'][] = ['timeout', 'unreachable', 'unresolved'];

/** Whether the member's state is unknown. While no member answers, this computer's own network may be at fault. */
export const isOutOfContact = ({ sample }: MemberHealth, { members }: Pick<ClusterHealth, 'members'>): boolean =>
  NO_ANSWER.includes(sample.failure) && members.every(({ up }) => !up);

/** Members that serve, but which a client on this computer cannot reach. */
export const listOverSsh = (members: readonly MemberHealth[]): string[] =>
  members.filter(({ up, sample }) => up && sample.viaSsh).map(({ name }) => name);
