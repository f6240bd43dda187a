/**
 * Plans a Raft snapshot before an upgrade from 3.5 to 3.6. etcd 3.4 logs a v2 request (QGET) for every call of /health,
 * and 3.6 panics at such a request. A member replays its log from its last Raft snapshot, which a quiet cluster may
 * never have written. Pure.
 */
import { posix } from 'node:path';
import { t } from '../base/language.ts';
import { getMinorVersion } from '../etcd/versions.ts';
import { planAction } from './action.ts';
import { isRenewal, skipsUnrelatedWork } from './allowed.ts';
import { findVersionChange } from './archive-actions.ts';
import type { Action } from './types.ts';
import type { ClusterView } from './view.ts';

declare module './types.ts' {
  interface FeatureActions {
    /** `log` and `snapshots` are the folders of a member's write-ahead log and of its Raft snapshots. */
    'raft-snapshot': { members: { name: string; log: string; snapshots: string }[] };
  }
}

export function planRaftSnapshot({ hosts, input, state }: ClusterView): Action[] {
  const upgradedHosts = hosts.filter((view) => {
    const change = findVersionChange(view);
    const isFrom35To36 = change && getMinorVersion(change.from) === '3.5' && getMinorVersion(change.to) === '3.6';
    return isFrom35To36 && input.observed?.serving.includes(view.name);
  });
  const [first] = upgradedHosts;
  // Renewals and narrow operations, such as a member change, upgrade no member.
  if (first === undefined || state !== 'running' || isRenewal(input) || skipsUnrelatedWork(input)) return [];
  return planAction('raft-snapshot', first.name, {
    title: t`clear any requests from etcd 3.4 out of the Raft log`,
    why: t`etcd 3.6 does not start with them. If there are any, empty requests make the members write a Raft snapshot. That changes no data, but can take a few minutes.`,
    members: upgradedHosts.map(({ name, layout: { dataDir, walDir } }) => ({
      name,
      log: walDir ?? posix.join(dataDir, 'member/wal'),
      snapshots: posix.join(dataDir, 'member/snap'),
    })),
    // Round 0 runs before the members are changed, which begins in round 1.
    round: 0,
  });
}
