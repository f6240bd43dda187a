/** Changes the cluster's members through its API. etcd refuses what would cost the quorum. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { type EtcdMember, findListed } from '../../etcd/members.ts';
import type { EndpointClient } from '../../etcd-client/endpoint.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { changeCluster, UnknownOutcomeError } from '../../health/change.ts';
import { cannotMoveLearner } from '../../plan/preflight/release.ts';
import type { Action, ActionOf } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { getHealthTarget } from './start.ts';

type MemberAction = ActionOf<'member-update' | 'member-add' | 'member-remove' | 'member-promote'>;

/** How long a promotion is retried: a learner on a Raspberry Pi may have gigabytes to copy. */
const CATCH_UP_MS = 30 * 60_000;

interface ApiChange {
  step: string;
  code: 'quorum' | 'remote';
  /** Messages for a change that etcd refused, and for one whose outcome is unknown. */
  refused: string;
  unconfirmed: string;
  retryMs?: number;
}

/**
 * Runs an action through etcd's API.
 * @param change may run several times, so it must send only the requests that have not taken effect yet
 */
export async function changeThroughApi(
  context: ApplyContext,
  { host, commands }: Action,
  { step, code, refused, unconfirmed, retryMs }: ApiChange,
  change: (client: EndpointClient) => Promise<void>,
): Promise<void> {
  const { signal, emit, profileArg, operation } = context;
  context.touched.add(host);
  try {
    const onRetry = (reason: string) => emit({ type: 'waiting', host, reason });
    await changeCluster(await getHealthTarget(context), change, { signal, retryMs, onRetry });
  } catch (thrown) {
    if (!(thrown instanceof EndpointError)) throw thrown;
    const details = { host, step, why: `${thrown.message}.`, cause: thrown };
    if (!(thrown instanceof UnknownOutcomeError))
      throw new WizardError(code, refused, { ...details, next: [t`To try it manually:`, ...commands] });
    // Manual commands would repeat the change blindly; running the wizard's command again reads the state first.
    const next = [
      t`Check the cluster, then run the command again to resume from the current state:`,
      `etcd-wizard health ${profileArg}`,
      operation.command ?? `etcd-wizard replay ${profileArg}`,
    ];
    throw new WizardError(code, unconfirmed, { ...details, next });
  }
}

/**
 * @param change gets the current member list, and sends only the requests that have not taken effect yet
 * @throws WizardError `quorum`
 */
export const changeMembership = (
  context: ApplyContext,
  action: MemberAction,
  refused: string,
  change: (client: EndpointClient, members: readonly EtcdMember[]) => Promise<void>,
): Promise<void> =>
  changeThroughApi(
    context,
    action,
    {
      step: action.kind.replace('-', ' '),
      code: 'quorum',
      refused,
      unconfirmed: t`etcd did not confirm the membership change for ${action.host}.`,
      retryMs: action.kind === 'member-promote' ? CATCH_UP_MS : undefined,
    },
    async (client) => change(client, (await client.members()).members),
  );

/** Gives a member new peer URLs in the cluster's member list. */
export const updateMember = (context: ApplyContext, action: ActionOf<'member-update'>): Promise<void> =>
  changeMembership(
    context,
    action,
    t`The peer URL of ${action.host} could not be updated in the cluster.`,
    async (client, members) => {
      const listed = members.find(({ id }) => id === action.memberId) ?? findListed(members, { name: action.host });
      if (listed === undefined) throw new EndpointError('etcd', 'etcd', t`the cluster has no member ${action.host}`);
      // The plan refuses this, too, but only if it could read the member list.
      if (listed.isLearner && cannotMoveLearner((await client.status()).version))
        throw new EndpointError('etcd', 'etcd', t`it is still a learner, and this etcd version would never promote it`);
      await client.updateMember(listed.id, action.peerUrls);
    },
  );
