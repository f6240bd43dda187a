/** Tells a member that has failed from one that this computer does not hear from. Pure. */

import type { ClusterHealth, MemberHealth, Sample } from './types.ts';

const NO_ANSWER: readonly Sample['failure'][] = ['timeout', 'unreachable', 'unresolved'];

/** While no member answers, silence may as well be a fault of this computer's network. */
export const isOutOfContact = ({ sample }: MemberHealth, { members }: Pick<ClusterHealth, 'members'>): boolean =>
  NO_ANSWER.includes(sample.failure) && members.every(({ up }) => !up);

/** Members that serve, but which a client on this computer cannot reach. */
export const listOverSsh = (members: readonly MemberHealth[]): string[] =>
  members.filter(({ up, sample }) => up && sample.viaSsh).map(({ name }) => name);
