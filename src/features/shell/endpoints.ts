/**
 * Chooses the client URLs for the shell's etcdctl: by DNS name if this computer can use the names, else by IP address.
 */
import { listMembers } from '../../etcd/members.ts';
import { resolveAddresses } from '../../hosts/resolve.ts';
import { isLoopback } from '../../pki/ip.ts';
import type { ControllerState } from '../../plan/controller-state.ts';
import { isMulticastName } from '../../profile/names.ts';
import type { Profile, ProfileHost } from '../../profile/schema.ts';

/**
 * This computer may be unable to resolve the names, if only the members' /etc/hosts has them. Addresses
 * work instead, because the certificates cover them.
 */
export async function listUsableEndpoints(profile: Profile, { adopted }: ControllerState): Promise<string[]> {
  const isUsable = async ({ name, address, dnsNames: [dnsName = ''] }: ProfileHost) => {
    // An mDNS name is avoided, except for a member that was set up without the wizard (adopted): its certificate may lack
    // its address.
    if (isMulticastName(dnsName) && adopted?.[name] === undefined) return false;
    // Debian maps a host's own name to 127.0.1.1, where etcd does not listen.
    return (await resolveAddresses(dnsName)).some((each) => each === address || !isLoopback(each));
  };
  const canUseNames = profile.addressing === 'dns' && (await Promise.all(profile.hosts.map(isUsable))).every(Boolean);
  return listMembers({ ...profile, addressing: canUseNames ? 'dns' : 'ip' }).map(({ clientUrl }) => clientUrl);
}
