/**
 * Detects that etcd's user for a client, such as Patroni, has a different password than the one stored on this
 * computer. That happens if the state folder was lost, because a new password is then generated.
 */
import { cleanLine } from '../../base/clean.ts';
import { t } from '../../base/language.ts';
import { listMembers } from '../../etcd/members.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { changePassword, hasOtherPassword } from '../../etcd-client/users.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { changeCluster } from '../../health/change.ts';
import { askWithQuorum } from '../../health/wait.ts';
import type { Profile } from '../../profile/schema.ts';
import { ClusterState, readMemberAccess } from '../../state/cluster.ts';

/**
 * @returns the user, with `change`, which sets its password in etcd to the stored one. Undefined if etcd has no such
 * user, already has that password, or cannot be asked.
 */
export async function findOtherLogin(
  io: CommandIo,
  profile: Profile,
  user: string,
): Promise<{ user: string; change(): Promise<unknown> } | undefined> {
  const state = new ClusterState(io.paths.state, profile.name);
  const access = await readMemberAccess(profile, state);
  if (access === undefined) return undefined;
  const password = await state.clients.readPassword(user);
  const target = { members: listMembers(profile), ...access };
  try {
    if (!(await askWithQuorum(target, (client) => hasOtherPassword(client, user, password)))) return undefined;
  } catch (thrown) {
    if (!(thrown instanceof EndpointError)) throw thrown;
    io.err(cleanLine(t`Could not verify the password of etcd user ${user}: ${thrown.message}`));
    return undefined;
  }
  return {
    user,
    change: () => changeCluster(target, (client) => changePassword(client, user, password), { signal: io.signal }),
  };
}
