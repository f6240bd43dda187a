/** Client URLs that etcdctl can dial from this computer. */
import { listMembers } from '../../etcd/members.ts';
import { resolveAddresses } from '../../hosts/resolve.ts';
import { isLoopback } from '../../pki/ip.ts';
import type { ControllerState } from '../../plan/controller-state.ts';
import { isMulticastName } from '../../profile/names.ts';
import type { Profile, ProfileHost } from '../../profile/schema.ts';

/** The members' names may exist only in their own /etc/hosts. Their certificates also cover their addresses. */
export async function listUsableEndpoints(profile: Profile, { adopted }: ControllerState): Promise<string[]> {
  const isUsable = async ({ name, address, dnsNames: [dnsName = ''] }: ProfileHost) => {
    // The certificate of an adopted member may lack its address.
    if (isMulticastName(dnsName) && adopted?.[name] === undefined) return false;
    // Debian maps a host's own name to 127.0.1.1, where etcd does not listen.
    return (await resolveAddresses(dnsName)).some((each) => each === address || !isLoopback(each));
  };
  const hasNames = profile.addressing === 'dns' && (await Promise.all(profile.hosts.map(isUsable))).every(Boolean);
  return listMembers({ ...profile, addressing: hasNames ? 'dns' : 'ip' }).map(({ clientUrl }) => clientUrl);
}
