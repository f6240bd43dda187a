/**
 * Runs the membership actions of a plan: adds, promotes and removes members through etcd's API, and sets a host's temporary
 * addresses.
 */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { getTransport } from '../../engine/apply/context.ts';
import { changeMembership } from '../../engine/apply/members.ts';
import { runScript } from '../../engine/apply/run-script.ts';
import { getHealthTarget } from '../../engine/apply/start.ts';
import type { ApplyContext, Operation } from '../../engine/options.ts';
import { findListed } from '../../etcd/members.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { transferLeadership } from '../../health/change.ts';
import { sampleCluster } from '../../health/wait.ts';
import { OLD_ADDRESSES_FILE } from '../../plan/questions.ts';
import type { ActionOf } from '../../plan/types.ts';
import SCRIPT from './wait-for-member.sh';

async function removeMember(context: ApplyContext, action: ActionOf<'member-remove'>): Promise<void> {
  if (action.clientUrl !== undefined) await handLeadershipOver(context, action, action.clientUrl);
  await changeMembership(
    context,
    action,
    t`${action.host} could not be removed from the cluster.`,
    async (client, members) => {
      if (members.some(({ id }) => id === action.memberId)) await client.removeMember(action.memberId);
    },
  );
}

/**
 * If the leaving member is the leader, it hands over to a follower first. Otherwise writes would wait a second or more for an
 * election.
 */
async function handLeadershipOver(
  context: ApplyContext,
  { host, memberId }: ActionOf<'member-remove'>,
  clientUrl: string,
): Promise<void> {
  const target = await getHealthTarget(context);
  const { members } = await sampleCluster(target);
  // No follower matches unless the leaving member is the leader.
  const followerId = members.find(
    ({ role, sample }) => role === 'follower' && sample.quorumRead && sample.leaderId === memberId,
  )?.sample.memberId;
  if (followerId === undefined) return;
  const leader = { ...target, members: [{ name: host, clientUrl }] };
  await transferLeadership(leader, { from: memberId, to: followerId }, context.signal);
}

/**
 * Guard: the host starts empty after this step, so its ID must be new. Only a learner that has never started can come from an
 * earlier try of the step; etcd lists it without a name.
 */
function addMember(context: ApplyContext, action: ActionOf<'member-add'>): Promise<void> {
  const { host, peerUrl } = action;
  const refused = t`${host} could not be added to the cluster.`;
  return changeMembership(context, action, refused, async (client, members) => {
    const listed = findListed(members, { name: host, peerUrl });
    if (listed === undefined) await client.addLearner([peerUrl]);
    else if (!listed.isLearner || listed.name !== '')
      throw new WizardError('quorum', refused, {
        host,
        step: 'member add',
        why: t`The cluster already has a member with its name or address, which must not start without its data.`,
        next: [t`To see what is left to do:`, `etcd-wizard plan ${context.profileArg}`],
      });
  });
}

const promoteMember = (context: ApplyContext, action: ActionOf<'member-promote'>): Promise<void> =>
  changeMembership(context, action, t`${action.host} could not be promoted.`, async (client, members) => {
    const learner = findListed(members, { name: action.host, peerUrl: action.peerUrl });
    if (learner === undefined) throw new EndpointError('etcd', 'etcd', t`the cluster has no member ${action.host}`);
    if (learner.isLearner) await client.promoteMember(learner.id);
  });

export const MEMBER_STEPS: Operation['steps'] = {
  'member-add': addMember,
  'member-promote': promoteMember,
  'member-remove': removeMember,
};

/** Longer than TimeoutStopSec of the unit. */
const STOP_MS = 90_000;

/** Turns the marker with which the script has failed into a sentence. */
function explainAddressFailure(output: string, oldAddress: string): string {
  if (output.includes('@taken')) return t`Another device is responding at ${oldAddress}.`;
  if (output.includes('@apart')) return t`A router between the members has no route to their old addresses.`;
  return t`Even root cannot change this host’s addresses, as in some containers.`;
}

/** Adds or removes the temporary addresses and routes by which members with new addresses find each other (reunite.ts). */
export async function setOldAddress(
  context: ApplyContext,
  { host, device, own: oldAddress = '', source, peers, stops }: ActionOf<'old-address'>,
): Promise<void> {
  const wasTouched = context.touched.has(host);
  // The member is stopped first, because it cannot shut down cleanly without its address.
  if (stops) await context.service.stop(getTransport(context, host), { timeoutMs: STOP_MS, signal: context.signal });
  await runScript(context, host, SCRIPT, {
    args: [OLD_ADDRESSES_FILE, device, oldAddress, source, ...peers.map(({ before, now }) => `${before},${now}`)],
    step: t`old address`,
    what: t`the old addresses cannot be used during the change`,
    explain: (output) => explainAddressFailure(output, oldAddress),
    next: [
      t`No data is lost. Restore the hosts’ old addresses in the router’s DHCP settings or in their network configuration, and put them back in the profile.`,
      t`The cluster will then work as before. After that, move one host at a time.`,
    ],
  }).catch((thrown: unknown) => {
    // The script undoes its own changes when it fails, so the host does not count as changed.
    if (!wasTouched) context.touched.delete(host);
    throw thrown;
  });
}
