/**
 * Plans a Raft snapshot before etcd 3.6 starts in a cluster on 3.5, so that 3.6 never replays the older log. It panics
 * at the v2 request (QGET) that 3.4 logs for every call of /health, and it can lose member changes
 * (etcd/raft-snapshot.ts). A quiet cluster may never have written a snapshot. Pure.
 */
import { t } from '../base/language.ts';
import { getQuorum } from '../etcd/members.ts';
import { canLoseVoters } from '../etcd/raft-snapshot.ts';
import { getMinorVersion } from '../etcd/versions.ts';
import { selectRuntime } from '../runtimes/index.ts';
import { planAction } from './action.ts';
import { isRestore } from './allowed.ts';
import { getPresentVersion } from './archive-actions.ts';
import { getRound, isStart } from './rounds.ts';
import type { Action, FileChange } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

declare module './types.ts' {
  interface FeatureActions {
    'raft-snapshot': { members: string[] };
  }
}

/** Low enough for the first batch of empty requests to pass it. */
const LOW_COUNT = 1000;
/** The IDs of what an upgrade does to a host, apart from its files. */
const UPGRADE_STEP = /^(?:send-archive|install-package|protect-package|switch-etcd|restart):/;

const isVersion35 = (version: string | undefined): boolean => getMinorVersion(version ?? '') === '3.5';

/**
 * A member that joins or was down needs no snapshot of its own: it gets the leader's.
 * @param views in restart order
 */
export function planRaftSnapshot(
  cluster: ClusterView,
  views: readonly HostView[],
  actions: readonly Action[],
): Action[] {
  const { hosts, input } = cluster;
  const isStarted = (name: string) => actions.some((action) => isStart(action) && action.host === name);
  if (isRestore(input) || !hosts.some(({ name, version }) => canLoseVoters(version) && isStarted(name))) return [];
  const members = hosts
    .filter(({ name }) => input.observed?.serving.includes(name))
    .filter((view) => isVersion35(view.reportedVersion ?? getPresentVersion(view)))
    .map(({ name }) => name);
  const [first] = members;
  if (first === undefined) return [];
  // A restart takes seconds, and 100,000 requests take minutes. But those cause no outage.
  const lowersCount =
    members.length === hosts.length &&
    getQuorum(hosts.length) < hosts.length &&
    input.profile.etcd.extraArgs['snapshot-count'] === undefined &&
    hosts.every((view) => canRestartWithCount(cluster, view, actions));
  return [
    ...(lowersCount ? views.flatMap(planRestartWithCount) : []),
    ...planAction('raft-snapshot', first, {
      title: t`make the members write a Raft snapshot`,
      why: lowersCount
        ? t`etcd 3.6 cannot safely replay the log of older versions. Empty requests cause the snapshot. They change no data.`
        : t`etcd 3.6 cannot safely replay the log of older versions. Empty requests cause the snapshot. They change no data, but can take a few minutes.`,
      members,
      // Round 0 runs before the members are changed, which begins in round 1.
      round: 0,
    }),
  ];
}

/** Guard: the restart brings up the same etcd 3.5 with the same files. Nothing has been installed or repaired by then. */
function canRestartWithCount({ input }: ClusterView, view: HostView, actions: readonly Action[]): boolean {
  const { name, layout, facts, archive, originalSetup } = view;
  const isUpgradeStep = (action: Action) =>
    action.kind === 'files'
      ? action.files.every((file) => changesProgramOnly(view, file))
      : UPGRADE_STEP.test(action.id);
  return (
    !input.embedded &&
    selectRuntime(input.profile, facts.init).getServiceManager(layout).restartWithCount !== undefined &&
    originalSetup === undefined &&
    isVersion35(facts.etcd?.version) &&
    isVersion35(archive?.activeVersion ?? facts.etcd?.version) &&
    actions.filter((action) => action.host === name && getRound(action) <= 1).every(isUpgradeStep)
  );
}

/** As when a release archive takes the place of the package. */
const changesProgramOnly = ({ process, binary }: HostView, { before, content }: FileChange): boolean =>
  content.kind === 'text' && before === content.text.replaceAll(binary, process?.exe ?? binary);

const planRestartWithCount = ({ name, runtime, layout }: HostView): Action[] =>
  planAction('restart', name, {
    id: `restart:${name}:snapshot-count`,
    title: t`restart the member on etcd 3.5 with snapshot-count=${LOW_COUNT}`,
    why: t`The Raft snapshot then takes seconds instead of minutes. The setting ends with the next restart.`,
    commands: runtime.listStartCommands(layout, true),
    wasRunning: true,
    snapshotCount: LOW_COUNT,
    round: -1,
  });
