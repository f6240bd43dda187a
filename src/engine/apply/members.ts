/** Changes the cluster's members through its API. etcd refuses what would cost the quorum. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { type EtcdMember, findListed } from '../../etcd/members.ts';
import type { EndpointClient } from '../../etcd-client/endpoint.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { changeCluster, UnknownOutcomeError } from '../../health/change.ts';
import { cannotMoveLearner } from '../../plan/preflight/release.ts';
import type { ActionOf } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { getHealthTarget } from './start.ts';

type MemberAction = ActionOf<'member-update' | 'member-add' | 'member-remove' | 'member-promote'>;

/** A learner on a Pi may have gigabytes to copy. */
const CAUGHT_UP_MS = 30 * 60_000;

/** @param change sends what the member list still lacks; it may run several times @throws WizardError `quorum` */
export async function changeMembership(
  context: ApplyContext,
  { host, kind, commands }: MemberAction,
  what: string,
  change: (client: EndpointClient, members: readonly EtcdMember[]) => Promise<void>,
): Promise<void> {
  context.touched.add(host);
  try {
    await changeCluster(
      await getHealthTarget(context),
      async (client) => change(client, (await client.members()).members),
      {
        signal: context.signal,
        ...(kind === 'member-promote' && { retryMs: CAUGHT_UP_MS }),
        onRetry: (reason) => context.emit({ type: 'waiting', host, reason }),
      },
    );
  } catch (thrown) {
    if (!(thrown instanceof EndpointError)) throw thrown;
    const details = { host, step: kind.replace('-', ' '), why: `${thrown.message}.`, cause: thrown };
    throw thrown instanceof UnknownOutcomeError
      ? new WizardError('quorum', t`etcd did not confirm the membership change for ${host}.`, {
          ...details,
          next: adviseAfterUnknownOutcome(context),
        })
      : new WizardError('quorum', what, { ...details, next: [t`To try it manually:`, ...commands] });
  }
}

/** Manual commands would repeat the change blindly; the same run reads the state first. */
export const adviseAfterUnknownOutcome = ({ profileArg, operation }: ApplyContext): string[] => [
  t`Check the cluster, then run the command again. It continues from the current state:`,
  `etcd-wizard health ${profileArg}`,
  operation.command ?? `etcd-wizard replay ${profileArg}`,
];

export const updateMember = (context: ApplyContext, action: ActionOf<'member-update'>): Promise<void> =>
  changeMembership(
    context,
    action,
    t`The peer URL of ${action.host} could not be changed in the cluster.`,
    async (client, members) => {
      const listed = members.find(({ id }) => id === action.memberId) ?? findListed(members, { name: action.host });
      if (listed === undefined) throw new EndpointError('etcd', 'etcd', t`the cluster has no member ${action.host}`);
      // The plan refuses it, too, if it knew the member list.
      if (listed.isLearner && cannotMoveLearner((await client.status()).version))
        throw new EndpointError(
          'etcd',
          'etcd',
          t`it has no vote yet, and this release of etcd would never give it one`,
        );
      await client.updateMember(listed.id, action.peerUrls);
    },
  );
