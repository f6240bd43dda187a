/** Makes etcd's own users and roles those of the profile. */
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { isManaged, listStepsBack, listUserSteps, switchOff } from '../../etcd/users.ts';
import type { EndpointClient } from '../../etcd-client/endpoint.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { changeUsers, readUsers } from '../../etcd-client/users.ts';
import { changeCluster, UnknownOutcomeError } from '../../health/change.ts';
import type { ActionOf } from '../../plan/types.ts';
import { listWantedUsers } from '../../plan/users.ts';
import type { ApplyContext } from '../options.ts';
import { adviseAfterUnknownOutcome } from './members.ts';
import { getHealthTarget } from './start.ts';

/** Compares again: an interrupted run may have done a part, and a restored snapshot has brought others. @throws WizardError */
export async function setUsers(context: ApplyContext, { host, commands, pauses }: ActionOf<'users'>): Promise<void> {
  const { profile, state, operation } = context;
  context.touched.add(host);
  const wanted = listWantedUsers(profile);
  const change = async (client: EndpointClient) => {
    const isOn = await client.usesAuth();
    if (pauses) {
      if (isOn) await changeUsers(client, switchOff());
      return;
    }
    const present = await readUsers(client);
    const steps = wanted
      ? listUserSteps(wanted, present, { isOn, removes: operation.allowed.off === undefined })
      : isManaged(present)
        ? listStepsBack(present)
        : [];
    for (const step of steps)
      await changeUsers(client, step, step.passwordOf && (await state.clients.readPassword(step.passwordOf)));
  };
  try {
    await changeCluster(await getHealthTarget(context), change, {
      signal: context.signal,
      onRetry: (reason) => context.emit({ type: 'waiting', host, reason }),
    });
  } catch (thrown) {
    if (!(thrown instanceof EndpointError)) throw thrown;
    const details = { host, step: 'users', why: `${thrown.message}.`, cause: thrown };
    throw thrown instanceof UnknownOutcomeError
      ? new WizardError('remote', t`etcd did not confirm the change to its users.`, {
          ...details,
          next: adviseAfterUnknownOutcome(context),
        })
      : new WizardError('remote', t`etcd’s own users could not be changed.`, {
          ...details,
          next: [t`To try it manually:`, ...commands],
        });
  }
}
