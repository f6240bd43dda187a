/**
 * Plans a Raft snapshot before etcd 3.6 starts in a cluster on 3.5, so that 3.6 never replays the older log. It panics
 * at the v2 request (QGET) that 3.4 logs for every call of /health, and it can lose member changes
 * (etcd/raft-snapshot.ts). A quiet cluster may never have written a snapshot. Pure.
 */
import { t } from '../base/language.ts';
import { canLoseVoters } from '../etcd/raft-snapshot.ts';
import { getMinorVersion } from '../etcd/versions.ts';
import { planAction } from './action.ts';
import { isRestore } from './allowed.ts';
import { getPresentVersion } from './archive-actions.ts';
import { isStart } from './rounds.ts';
import type { Action } from './types.ts';
import type { ClusterView } from './view.ts';

declare module './types.ts' {
  interface FeatureActions {
    'raft-snapshot': { members: string[] };
  }
}

/** A member that joins or was down needs no snapshot of its own: it gets the leader's. */
export function planRaftSnapshot({ hosts, input }: ClusterView, actions: readonly Action[]): Action[] {
  const isStarted = (name: string) => actions.some((action) => isStart(action) && action.host === name);
  if (isRestore(input) || !hosts.some(({ name, version }) => canLoseVoters(version) && isStarted(name))) return [];
  const members = hosts
    .filter(({ name }) => input.observed?.serving.includes(name))
    .filter((view) => getMinorVersion(view.reportedVersion ?? getPresentVersion(view) ?? '') === '3.5')
    .map(({ name }) => name);
  const [first] = members;
  if (first === undefined) return [];
  return planAction('raft-snapshot', first, {
    title: t`make the members write a Raft snapshot`,
    why: t`etcd 3.6 cannot safely replay the log of older versions. Empty requests cause the snapshot. They change no data, but can take a few minutes.`,
    members,
    // Round 0 runs before the members are changed, which begins in round 1.
    round: 0,
  });
}
