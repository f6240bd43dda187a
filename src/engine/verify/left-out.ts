/** Tells the start check of hosts that return after a restore that the cluster has moved on without them. */

import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { askWithQuorum, type ClusterTarget } from '../../health/wait.ts';
import { LEFT_OUT_KEY } from '../../runtimes/start-check/index.ts';
import { readLostHosts } from '../../state/lost-hosts.ts';
import type { ConvergeOptions } from '../options.ts';

/**
 * Names the lost hosts in the restored cluster. Revoking them is not enough: a host that renews its own certificates has
 * some that the wizard has never seen.
 * @throws WizardError `proof`
 */
export async function storeLeftOut(
  { state, profile }: Pick<ConvergeOptions, 'state' | 'profile'>,
  target: ClusterTarget,
): Promise<void> {
  if ((await state.read()).restore === undefined) return;
  const lines = (await readLostHosts(state))
    .filter(({ name }) => profile.hosts.every((host) => host.name !== name))
    .map(({ name }) => `${profile.name} ${name}`);
  if (lines.length === 0) return;
  await askWithQuorum(target, async (client) => {
    const earlierLines = (await client.get(LEFT_OUT_KEY))?.split('\n') ?? [];
    await client.put(LEFT_OUT_KEY, [...new Set([...earlierLines, ...lines])].join('\n'));
  }).catch((cause: Error) => {
    throw new WizardError('proof', t`The names of the lost hosts could not be stored in the cluster.`, {
      step: 'proof',
      why: `${cause.message}.`,
      cause,
    });
  });
}
