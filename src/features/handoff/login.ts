/**
 * The password that `handoff patroni --install` copies. It is the one command that replaces a password: etcd's user gets
 * the copied one, if the user confirms that.
 */
import { cleanLine } from '../../base/clean.ts';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { listMembers } from '../../etcd/members.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { changePassword, hasOtherPassword } from '../../etcd-client/users.ts';
import type { CommandIo } from '../../frontends/io.ts';
import { createInteraction } from '../../frontends/run.ts';
import { changeCluster } from '../../health/change.ts';
import { askWithQuorum } from '../../health/wait.ts';
import { listConsumerHosts } from '../../profile/consumers.ts';
import type { Profile } from '../../profile/schema.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import { generatePassword } from '../../state/clients.ts';
import { ClusterState, readMemberAccess } from '../../state/cluster.ts';
import { readInstalledPassword } from './connect/password.ts';

/**
 * This computer's password, else that of Patroni's hosts, else a new one. It saves nothing.
 * @throws WizardError if a host that may have it cannot be read
 */
export async function chooseInstallPassword(
  io: CommandIo,
  profile: Profile,
  client: string,
  access: AccessOptions,
): Promise<string> {
  const saved = await new ClusterState(io.paths.state, profile.name).clients.findPassword(client);
  if (saved !== undefined) return saved;
  const connect = buildConnectOptions(io, createInteraction(io), io.signal, access);
  return withTransports(listConsumerHosts(profile, 'patroni'), connect, async (connections) => {
    for (const connection of connections.values()) {
      if (connection instanceof WizardError) throw connection;
      const installed = await readInstalledPassword({ io, profile }, client, connection);
      if (installed !== undefined) return installed;
    }
    return generatePassword();
  });
}

/**
 * @returns the user, with `change`, which sets its password in etcd to the given one. Undefined if etcd has no such
 * user, already has that password, or cannot be asked.
 */
export async function findOtherLogin(
  io: CommandIo,
  profile: Profile,
  user: string,
  password: string,
): Promise<{ user: string; change(): Promise<unknown> } | undefined> {
  const state = new ClusterState(io.paths.state, profile.name);
  const access = await readMemberAccess(profile, state);
  if (access === undefined) return undefined;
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
