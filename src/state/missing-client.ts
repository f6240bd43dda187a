/**
 * Advises the user how to get a client certificate that this computer lacks. The command `replay`, which applies the
 * cluster's profile, normally issues it. That needs the CA's key, which is missing after `profile recover` has rebuilt
 * the state from the hosts.
 */

import { t } from '../base/language.ts';
import { hasOwnAuthority } from '../profile/authority.ts';
import type { Profile } from '../profile/schema.ts';
import type { ClusterState } from './cluster.ts';

/** @param profileArg the profile as the user typed it, for the printed commands */
export async function adviseOnMissingClient(
  profile: Profile,
  state: ClusterState,
  profileArg: string,
): Promise<{ why: string; next: string[] }> {
  const lacksKey = hasOwnAuthority(profile) && (await state.cas.read('client'))?.hasKey === false;
  if (!lacksKey)
    return {
      why: t`A replay issues it on the computer where the replay runs.`,
      next: [`etcd-wizard replay ${profileArg}`],
    };
  return {
    why: t`This computer cannot issue it without the CA’s key.`,
    next: [
      t`Use the computer that has the key. If it is lost, switch to a new CA; every client then needs new files:`,
      `etcd-wizard certs rotate-ca ${profileArg} --lost`,
    ],
  };
}
