/** The `users` action: makes etcd's own users and roles match the profile, or turns authentication off. */
import { t } from '../../base/language.ts';
import { switchOff } from '../../etcd/users.ts';
import type { EndpointClient } from '../../etcd-client/endpoint.ts';
import { changeUsers, readUsers } from '../../etcd-client/users.ts';
import type { ActionOf } from '../../plan/types.ts';
import { listUserChanges } from '../../plan/users.ts';
import type { ApplyContext } from '../options.ts';
import { changeThroughApi } from './members.ts';

/**
 * Reads etcd's users again instead of following the plan: an interrupted run may have done a part, and a restored
 * snapshot brings its own.
 * @throws WizardError
 */
export async function setUsers(context: ApplyContext, action: ActionOf<'users'>): Promise<void> {
  const { profile, state, operation } = context;
  const change = async (client: EndpointClient) => {
    const isAuthOn = await client.usesAuth();
    if (action.pauses) {
      if (isAuthOn) await changeUsers(client, switchOff());
      return;
    }
    const steps = listUserChanges({ profile, allowed: operation.allowed }, await readUsers(client), isAuthOn);
    // Recorded first: once the rights have changed, nothing else shows that the restarts are due.
    if (action.endsWatches) for (const { name } of profile.hosts) await state.saveUnreadTrust(name, true);
    for (const step of steps)
      await changeUsers(client, step, step.passwordOf && (await state.clients.ensurePassword(step.passwordOf)));
  };
  const refused = t`etcd’s users could not be updated.`;
  const unconfirmed = t`etcd did not confirm the change to its users.`;
  await changeThroughApi(context, action, { step: 'users', code: 'remote', refused, unconfirmed }, change);
}
