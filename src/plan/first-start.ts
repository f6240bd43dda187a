/** Tells a member that has never run from one that has lost its data. Pure. */
import { findListed } from '../etcd/members.ts';
import { isRestore } from './allowed.ts';
import { findRecord } from './applied/record.ts';
import type { ClusterView, HostView } from './view.ts';

/**
 * Whether the member has run before, which its published client URLs show. If no member answers, all members count as
 * started once the cluster has passed its first verification. So do those in the hosts' record, which follows their start.
 */
export function wasStarted({ input, state, token }: ClusterView, { member }: HostView): boolean {
  if (input.observed) return (findListed(input.observed.members, member)?.clientUrls.length ?? 0) > 0;
  if (input.state.bootstrappedAt !== undefined) return true;
  const recorded = state === 'new' ? undefined : findRecord(input.facts)?.profile;
  return recorded?.etcd.token === token && recorded.hosts.some(({ name }) => name === member.name);
}

/** Guard: only a member that has never run may start without data. A restore brings its own. */
export const isFirstStart = (cluster: ClusterView, view: HostView): boolean =>
  !isRestore(cluster.input) && (view.getsNewData || (!view.hasStarted && !wasStarted(cluster, view)));
