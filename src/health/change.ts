/**
 * Changes to a running cluster. A request that gets no answer may still have been applied, so it is neither a failure nor a success:
 * every change is written as "read the state, then send what is missing", and is run again until etcd has answered.
 */

import { t } from '../base/language.ts';
import { pause, unlessAborted } from '../base/parallel.ts';
import type { EndpointClient } from '../etcd-client/endpoint.ts';
import { EndpointError, type FailureKind, ignoreEndpointError } from '../etcd-client/failure.ts';
import { askWithQuorum, type ClusterTarget } from './wait.ts';

/** etcd confirmed neither the change nor its absence. */
export class UnknownOutcomeError extends EndpointError {
  constructor(cause: EndpointError) {
    super(cause.stage, cause.kind, t`${cause.message}; the change may or may not have been applied`, cause.code, cause);
  }
}

export interface ChangeOptions {
  signal?: AbortSignal | undefined;
  /** How long to keep trying after the first failure. There is always a second attempt. */
  retryMs?: number | undefined;
  /** Called when the reason for retrying changes. */
  onRetry?: (reason: string) => void;
}

/** Covers an election, and the seconds that etcd 3.4 stalls while it disconnects from a silent peer. */
const RETRY_MS = 60_000;
const PAUSE_MS = 500;

const CONNECTION_FAILURES: readonly FailureKind[] = ['silent', 'closed', 'timeout', 'refused', 'unreachable'];
/**
 * etcd stopped waiting for its own proposal (api/v3rpc/rpctypes/error.go). Older releases pass Go's context errors
 * through.
 */
const PROPOSAL_ABANDONED = /timed out|deadline exceeded|canceled|leader changed|server stopped/;
/**
 * Transient refusals. Members count as connected only after 5 s (etcd's HealthInterval), and a learner can be promoted
 * once it has 90% of the leader's log (server/etcdserver/server.go).
 */
const TEMPORARY_REFUSALS = [
  /no leader|not leader|proposal dropped|too many requests|auth store is old/,
  /unhealthy cluster|not enough started members|in sync with leader|too many learner/,
];

const isUnanswered = ({ kind, message }: EndpointError): boolean =>
  CONNECTION_FAILURES.includes(kind) || (kind === 'etcd' && PROPOSAL_ABANDONED.test(message));

/** No member could be asked, so nothing was sent. */
class NoQuorumError extends EndpointError {}

const isTemporary = (error: EndpointError): boolean =>
  error instanceof NoQuorumError || TEMPORARY_REFUSALS.some((pattern) => pattern.test(error.message));

/** Whether etcd rejected the request, and would do so again. */
export const isRefusal = (error: EndpointError): boolean => !isUnanswered(error) && !isTemporary(error);

/**
 * @param attempt reads the state and sends what is missing, or sends a request that is safe to repeat
 * @throws UnknownOutcomeError; EndpointError if etcd refused; the signal's reason
 */
export async function retryChange<T>(
  attempt: () => Promise<T>,
  { signal, retryMs = RETRY_MS, onRetry }: ChangeOptions,
): Promise<T> {
  let deadline: number | undefined;
  /** The failure of the latest request that got no answer, and so may have been applied. */
  let unansweredError: EndpointError | undefined;
  let reportedReason = '';
  const reportRetry = (error: EndpointError): void => {
    const reason = isUnanswered(error) ? t`${error.message}; checking whether the change was applied` : error.message;
    if (reason !== reportedReason) onRetry?.(reason);
    reportedReason = reason;
  };
  for (;;) {
    signal?.throwIfAborted();
    let error: EndpointError;
    try {
      return await unlessAborted(attempt(), signal);
    } catch (thrown) {
      if (!(thrown instanceof EndpointError)) throw thrown;
      error = thrown;
    }
    if (isRefusal(error)) {
      if (unansweredError === undefined) throw error;
      // The unanswered request may have been applied after this attempt read the state, which then fails with an
      // error such as "member not found". One more attempt reads the state again.
      unansweredError = undefined;
      continue;
    }
    if (isUnanswered(error)) unansweredError = error;
    const isTimeUp = deadline !== undefined && performance.now() > deadline;
    if (isTimeUp) throw unansweredError ? new UnknownOutcomeError(unansweredError) : error;
    deadline ??= performance.now() + retryMs;
    reportRetry(error);
    await pause(PAUSE_MS, signal);
  }
}

/**
 * Runs `attempt` on the leader, or on another member if the leader is out of reach. That member has just served a linearizable read, so
 * even its member list and its users, which etcd reads locally, include every committed change.
 * @throws as {@link retryChange}
 */
export const changeCluster = <T>(
  target: ClusterTarget,
  attempt: (client: EndpointClient) => Promise<T>,
  options: ChangeOptions,
): Promise<T> =>
  retryChange(async () => {
    // `allSettled` hides the attempt's error from `askWithQuorum`, which would try the next member without a fresh read.
    const [result] = await askWithQuorum(target, (client) => Promise.allSettled([attempt(client)])).catch(
      (thrown: unknown) => {
        throw thrown instanceof EndpointError ? new NoQuorumError(thrown.stage, thrown.kind, thrown.message) : thrown;
      },
    );
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  }, options);

const TRANSFER_MS = 5000;

/**
 * Moves leadership away from a member, if it still leads. This only avoids an election, so a failure is ignored. `from`
 * and `to` are decimal member IDs.
 * @throws the signal's reason
 */
export async function transferLeadership(
  target: ClusterTarget,
  { from, to }: { from: string; to: string },
  signal: AbortSignal,
): Promise<void> {
  const transfer = async (client: EndpointClient) => {
    if ((await client.status()).leaderId === from) await client.moveLeader(to);
  };
  await changeCluster(target, transfer, { signal, retryMs: TRANSFER_MS }).catch(ignoreEndpointError);
}
