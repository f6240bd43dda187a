/** The cluster as a change of members needs it: with a quorum, whose member list is the current one. Pure. */

import { t } from '../../base/language.ts';
import { isServing, type ObservedCluster } from '../../plan/input.ts';
import type { ClusterView } from '../../plan/view.ts';

export type ServingCluster = ClusterView & { input: { observed: ObservedCluster } };

export const isServingCluster = (cluster: ClusterView): cluster is ServingCluster => isServing(cluster.input);

export const describeMissingQuorum = (name: string, profileArg: string, observed: ObservedCluster | undefined) => ({
  what: t`The members of ${name} cannot be changed right now.`,
  why: t`${observed === undefined ? t`No member is responding.` : t`Members are responding but do not agree on a leader.`} Every membership change requires quorum.`,
  remedy: [t`Bring the members back up, or diagnose the problem:`, `etcd-wizard doctor ${profileArg}`],
});
