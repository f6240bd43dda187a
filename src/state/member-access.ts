/** The credentials with which this computer reaches a cluster's members. */

import { WizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { TlsCredentials } from '../pki/types.ts';
import type { Profile } from '../profile/schema.ts';
import { type ClusterState, readMemberAccess } from './cluster.ts';

/**
 * @returns `plain`: the members may serve without TLS, as in an adopted cluster before its first replay
 * @throws WizardError `state` where no client bundle is on this machine
 */
export async function requireMemberAccess(
  profile: Profile,
  state: ClusterState,
): Promise<{ credentials: TlsCredentials; plain: boolean }> {
  const access = await readMemberAccess(profile, state);
  if (access !== undefined) return access;
  throw new WizardError('state', t`This computer has no client certificate for ${profile.name}.`, {
    next: [t`Run the replay on the computer that created the cluster, or copy its state folder to this one.`],
  });
}
