/** Gives commands that talk to etcd without a plan, such as `snapshot save`, access to a saved cluster's members. */
import { quoteAll } from '../base/quote.ts';
import { listMembers } from '../etcd/members.ts';
import { getQuota } from '../etcd/quota.ts';
import type { CommandIo } from '../frontends/io.ts';
import { askWithQuorum, type ClusterTarget } from '../health/wait.ts';
import type { Profile } from '../profile/schema.ts';
import { ClusterState } from '../state/cluster.ts';
import { requireMemberAccess } from '../state/member-access.ts';
import { SshTunnels } from './ssh-tunnels.ts';

export interface NamedTarget extends ClusterTarget {
  cluster: string;
  commands: { health: string };
}

/**
 * Runs `work` with access to a profile's members: with this computer's client certificate, and through SSH where there
 * is no direct route.
 * @param reference the profile's name or path, as the user typed it
 * @throws WizardError `state` without a client certificate
 */
export async function withSavedTarget<T>(
  io: CommandIo,
  profile: Profile,
  reference: string,
  work: (target: NamedTarget, tunnels: SshTunnels) => Promise<T>,
): Promise<T> {
  const access = await requireMemberAccess(profile, new ClusterState(io.paths.state, profile.name));
  const tunnels = new SshTunnels(io, profile);
  try {
    const members = listMembers(profile);
    return await work(
      {
        cluster: profile.name,
        members,
        ...access,
        dialers: new Map(members.map((member) => [member.name, tunnels.dialer(member)])),
        quotaBytes: getQuota(profile.etcd.extraArgs),
        commands: { health: quoteAll(['etcd-wizard', 'health', reference]) },
      },
      tunnels,
    );
  } finally {
    await tunnels.close();
  }
}

/** Whether the member with this client URL serves a read that needs a quorum. */
export async function isMemberServing(io: CommandIo, profile: Profile, url: string): Promise<boolean> {
  const ask = async (target: NamedTarget) => {
    const members = target.members.filter(({ clientUrl }) => clientUrl === url);
    if (members.length === 0) return false;
    await askWithQuorum({ ...target, members }, (client) => client.revision());
    return true;
  };
  return withSavedTarget(io, profile, profile.name, ask).catch(() => false);
}
