/** Sends the requests of `snapshot show` and `snapshot restore-keys` to the cluster, and explains a failure to the user. */

import { WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import type { EndpointClient } from '../../../etcd-client/endpoint.ts';
import { EndpointError } from '../../../etcd-client/failure.ts';
import { type ChangeOptions, changeCluster } from '../../../health/change.ts';
import { askWithQuorum } from '../../../health/wait.ts';
import type { NamedTarget } from '../../../runner/saved-target.ts';

/**
 * Runs `ask` on one member after another, until it succeeds.
 * @param change the retry options of a write, which is repeated for a while if etcd does not answer; absent for a read
 * @throws WizardError `quorum`
 */
export async function askCluster<T>(
  target: NamedTarget,
  ask: (client: EndpointClient) => Promise<T>,
  change?: ChangeOptions,
): Promise<T> {
  try {
    return await (change ? changeCluster(target, ask, change) : askWithQuorum(target, ask));
  } catch (thrown) {
    if (!(thrown instanceof EndpointError)) throw thrown;
    throw new WizardError('quorum', t`The keys in ${target.cluster} cannot be read or written right now.`, {
      why: `${thrown.message}.`,
      next: [t`Check the cluster’s health:`, target.commands.health],
      cause: thrown,
    });
  }
}
