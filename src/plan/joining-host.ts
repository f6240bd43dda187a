/**
 * Recognizes hosts that get new data in this run: because they join the cluster, or because a restore replaces their
 * data.
 */
import { findListed, type Member } from '../etcd/members.ts';
import { isRestore } from './allowed.ts';
import type { PlanInput } from './input.ts';

/** True for a host that joins the cluster in this run, and that the member list lacks. Without a list, it may still vote. */
export const isNewcomer = ({ allowed, observed }: Pick<PlanInput, 'allowed' | 'observed'>, member: Member): boolean =>
  allowed.joining?.includes(member.name) === true && observed !== undefined && !findListed(observed.members, member);

/**
 * Whether a restore still has to replace the host's data. A restore writes its new cluster token into the configuration
 * after the data, so a host with both is done. kubeadm's manifest does not get the token, so the mark in the data counts there.
 * @param configuration the text of the member's configuration file, or of that mark
 * @param hasWal its data directory has a write-ahead log
 */
export const isReplaced = (
  { allowed: { newToken } }: PlanInput,
  configuration: string | undefined,
  hasWal: boolean,
): boolean => newToken !== undefined && !(hasWal && configuration?.includes(newToken));

/**
 * In a restore that still has hosts to restore, drops what is known of the running cluster, since that cluster is about
 * to be replaced.
 */
export function withoutFormerCluster(input: PlanInput, hosts: readonly { getsNewData: boolean }[]): PlanInput {
  if (!isRestore(input) || !hosts.some(({ getsNewData }) => getsNewData)) return input;
  const { observed, state, ...rest } = input;
  // Without `observed` and `bootstrappedAt`, the plan treats the cluster as one that has never run.
  const { bootstrappedAt: _, ...remainingState } = state;
  return { ...rest, state: remainingState };
}
