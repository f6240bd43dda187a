/**
 * Advises the user how to get a client certificate that this computer lacks. A replay normally issues it, but cannot
 * without the CA's key, as after "profile recover".
 */

import { t } from '../base/language.ts';
import { hasOwnAuthority } from '../profile/authority.ts';
import type { Profile } from '../profile/schema.ts';
import type { ClusterState } from './cluster.ts';

/** How this computer gets a client's certificate. After "profile recover" without the CA's key, a replay has nothing to do. */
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
