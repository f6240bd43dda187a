import { t } from '../../base/language.ts';
import { isManaged, listStepsBack, listUserSteps, switchOff } from '../../etcd/users.ts';
import type { EndpointClient } from '../../etcd-client/endpoint.ts';
import { changeUsers, readUsers } from '../../etcd-client/users.ts';
import type { ActionOf } from '../../plan/types.ts';
import { listWantedUsers } from '../../plan/users.ts';
import type { ApplyContext } from '../options.ts';
import { changeThroughApi } from './members.ts';

/** Compares again: an interrupted run may have done a part, and a restored snapshot has brought others. @throws WizardError */
export async function setUsers(context: ApplyContext, action: ActionOf<'users'>): Promise<void> {
  const { profile, state, operation } = context;
  const wanted = listWantedUsers(profile);
  const change = async (client: EndpointClient) => {
    const isOn = await client.usesAuth();
    if (action.pauses) {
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
  const refused = t`etcd’s users could not be updated.`;
  const unconfirmed = t`etcd did not confirm the change to its users.`;
  await changeThroughApi(context, action, { step: 'users', code: 'remote', refused, unconfirmed }, change);
}
