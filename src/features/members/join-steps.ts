/**
 * Orders the steps by which hosts join a running cluster: each is added as a learner, starts, and is promoted. Pure.
 *
 * Guard: one learner joins at a time, because etcd accepts no more. Every `member add` and `member replace` passes here.
 * `listPeers` in plan/member-files.ts keeps later hosts out of a learner's first configuration.
 */

import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { findListed } from '../../etcd/members.ts';
import { planAction } from '../../plan/action.ts';
import { buildFilesAction } from '../../plan/host-actions.ts';
import { LAST_ROUND } from '../../plan/host-jobs.ts';
import { renderMemberFiles } from '../../plan/member-files.ts';
import { getRound, isStart, toRound } from '../../plan/rounds.ts';
import type { Action, FileChange } from '../../plan/types.ts';
import { type HostView, isRunning } from '../../plan/view.ts';
import type { ServingCluster } from './serving-cluster.ts';

/**
 * Moves the plan's actions into rounds, which run in ascending order (plan/rounds.ts). Round 1 is the default.
 * A new member starts between its addition and its promotion. Existing members restart only after the last promotion,
 * because the cluster may have no member to spare until then. So round 3 has the last promotion, the updates of the
 * new members' configurations, and the postponed restarts.
 */
export function arrangeJoins(cluster: ServingCluster, joining: readonly HostView[], actions: Action[]): Action[] {
  // A host that already votes and runs has finished joining in an earlier run.
  const newcomers = joining.filter((view) => !hasVote(cluster, view) || !isRunning(view));
  const firstStarts = actions.filter((action) => isStart(action) && newcomers.some(({ name }) => name === action.host));
  const restartedHosts = actions
    .filter((action) => isStart(action) && !firstStarts.includes(action))
    .map(({ host }) => host);
  const postponedActions = actions.filter((action) => restartedHosts.includes(action.host) && getRound(action) === 1);
  // Round 3 sets up etcd's users. That has to follow the postponed restarts, after which all members run their final version.
  const finalActions = actions.filter((action) => postponedActions.length > 0 && getRound(action) === 3);
  // The last host starts in round 2 and is promoted in round 3, which other steps rely on. Earlier hosts get fractional rounds
  // between 1 and 2.
  const getJoinRound = (index: number) => (index < newcomers.length ? 1 + (index + 1) / newcomers.length : 3);
  const joinActions = newcomers.flatMap((view, index) => {
    const start = firstStarts.filter(({ host }) => host === view.name);
    return [
      ...toRound(getJoinRound(index), [...planLearnerAddition(cluster, view), ...start]),
      // The promotion shares its round with the next host's start. It comes first there, like all steps without a start.
      ...toRound(getJoinRound(index + 1), planPromotion(cluster, view)),
    ];
  });
  const movedActions = [...firstStarts, ...postponedActions, ...finalActions];
  return [
    ...toRound(LAST_ROUND, finalActions),
    ...actions.filter((action) => !movedActions.includes(action)),
    ...joinActions,
    ...newcomers.flatMap((view) => planFinalMemberList(cluster, view)),
    ...toRound(3, postponedActions),
  ];
}

function hasVote({ input }: ServingCluster, { member }: HostView): boolean {
  const listed = findListed(input.observed.members, member);
  // etcd lists a member without a name until its first start.
  return listed !== undefined && !listed.isLearner && listed.name !== '';
}

function planLearnerAddition({ input }: ServingCluster, { name, member }: HostView): Action[] {
  if (findListed(input.observed.members, member)) return [];
  return planAction('member-add', name, {
    title: t`add it to the cluster as a learner at ${member.peerUrl}`,
    why: t`A learner receives all data but cannot vote yet.`,
    commands: [quoteAll(['etcdctl', 'member', 'add', name, `--peer-urls=${member.peerUrl}`, '--learner'])],
    peerUrl: member.peerUrl,
  });
}

function planPromotion(cluster: ServingCluster, view: HostView): Action[] {
  if (hasVote(cluster, view)) return [];
  return planAction('member-promote', view.name, {
    title: t`promote it to a voting member`,
    why: t`It then counts toward quorum.`,
    commands: ['etcdctl member list', 'etcdctl member promote ID'],
    peerUrl: view.member.peerUrl,
  });
}

/** Adds the hosts that joined later to a member's configuration. A static pod keeps its list, since a change would restart it. */
function planFinalMemberList(cluster: ServingCluster, view: HostView): Action[] {
  if (view.runtime.usesKubelet) return [];
  const { input } = cluster;
  const clusterAfterJoins = { ...cluster, input: { ...input, allowed: { ...input.allowed, joining: undefined } } };
  // The first of a member's files is its configuration.
  const [firstConfig] = renderMemberFiles(cluster, view).files;
  const [finalConfig] = renderMemberFiles(clusterAfterJoins, view).files;
  if (firstConfig === undefined || finalConfig === undefined || firstConfig.text === finalConfig.text) return [];
  const { path, text, owned: ownerAndMode } = finalConfig;
  const file: FileChange = {
    path,
    content: { kind: 'text', text },
    ...ownerAndMode,
    change: 'replace',
    before: firstConfig.text,
  };
  const actions = buildFilesAction(view, { files: [file], reasons: [t`more members have joined since its start`] });
  return actions.map((action) => ({ ...action, id: `${action.id}:members`, round: 3 }));
}
