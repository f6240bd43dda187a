/** Runs the action `member-swap` (swap.ts): changes the peer URLs of members whose old address now belongs to another member. */

import { t } from '../../base/language.ts';
import { changeThroughApi } from '../../engine/apply/members.ts';
import { rememberMembers, startTogether } from '../../engine/apply/start.ts';
import type { ApplyContext } from '../../engine/options.ts';
import { findListed } from '../../etcd/members.ts';
import type { EndpointClient } from '../../etcd-client/endpoint.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { planAction } from '../../plan/action.ts';
import { cannotMoveLearner } from '../../plan/preflight/release.ts';
import { isStart } from '../../plan/rounds.ts';
import type { ActionOf } from '../../plan/types.ts';

type Swap = ActionOf<'member-swap'>;

/** How long the change is retried while there is no quorum. Members on slow disks take long to start. */
const QUORUM_MS = 180_000;

/**
 * etcd refuses a peer URL that another member has, so the URL's holder is first moved to port 1. The holder keeps the
 * IP address, by which a resumed run finds it.
 */
const toUnusedPort = (url: string): string => url.replace(/:\d+$/, ':1');

async function updateUrls(client: EndpointClient, wanted: Swap['members']): Promise<void> {
  for (const { name, peerUrl } of wanted) {
    const { members } = await client.members();
    const member = findListed(members, { name });
    if (member === undefined) throw new EndpointError('etcd', 'etcd', t`the cluster has no member ${name}`);
    const holder = members.find(({ peerUrls }) => peerUrls.includes(peerUrl));
    if (holder === member) continue;
    if (member.isLearner && cannotMoveLearner((await client.status()).version))
      throw new EndpointError('etcd', 'etcd', t`it is still a learner, and this etcd version would never promote it`);
    if (holder) await client.updateMember(holder.id, [toUnusedPort(peerUrl)]);
    await client.updateMember(member.id, [peerUrl]);
  }
}

/**
 * Restarts the members and changes their URLs at the same time, because a member that cannot reach the leader finishes its start
 * only after the change. If either fails, the other is aborted.
 */
export async function swapMembers(context: ApplyContext, action: Swap): Promise<void> {
  const abortOnFailure = new AbortController();
  const sharedContext = { ...context, signal: AbortSignal.any([context.signal, abortOnFailure.signal]) };
  // These restart actions are not shown, so they need no texts.
  const starts = action.starts
    .flatMap((host) => planAction('restart', host, { title: '', why: '', wasRunning: false }))
    .filter(isStart);
  const statesBefore = await rememberMembers(context, starts);
  const change = {
    step: 'member update',
    code: 'quorum' as const,
    refused: t`The peer URL of ${action.host} could not be updated in the cluster.`,
    unconfirmed: t`etcd did not confirm the membership change for ${action.host}.`,
    retryMs: QUORUM_MS,
  };
  try {
    await Promise.all([
      // The callback runs each start as it is, without reporting it as a step of its own.
      starts.length > 0 && startTogether(sharedContext, starts, (_context, _start, work) => work(), statesBefore),
      changeThroughApi(sharedContext, action, change, (client) => updateUrls(client, action.members)),
    ]);
  } catch (thrown) {
    abortOnFailure.abort();
    throw thrown;
  }
}
