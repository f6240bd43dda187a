/**
 * Adds to each host the address at which it was last seen. If a member's address has changed, the SSH host key that is
 * known for the old address can then identify it.
 */

import { X509Certificate } from 'node:crypto';
import type { ConnectHost } from '../hosts/connect.ts';
import { normalizeIp } from '../pki/ip.ts';
import type { ControllerState } from '../plan/controller-state.ts';

/**
 * Returns the profile's address if the member's peer certificate has it, and otherwise the certificate's first IP
 * address. After the user has edited the address in the profile, that is the former one.
 */
function findCertifiedAddress({ name, address }: ConnectHost, { issued }: ControllerState): string {
  try {
    const certificate = new X509Certificate(issued[`${name}/peer`]?.certificatePem ?? '');
    if (certificate.checkIP(address) !== undefined) return address;
    return normalizeIp(/IP Address:([\da-f.:]+)/i.exec(certificate.subjectAltName ?? '')?.[1] ?? address);
  } catch {
    return address; // this computer has no peer certificate of that member
  }
}

/** @param beforeMove the hosts as the profile had them, if this run moves members */
export const withLastSeen = (
  hosts: readonly ConnectHost[],
  state: ControllerState,
  beforeMove?: readonly Pick<ConnectHost, 'name' | 'address'>[],
): ConnectHost[] =>
  hosts.map((host) => {
    const isNewCluster = state.bootstrappedAt === undefined && beforeMove === undefined;
    if (isNewCluster) return host;
    const saved = beforeMove?.find(({ name, address }) => name === host.name && address !== host.address);
    const address = saved?.address ?? findCertifiedAddress(host, state);
    return { ...host, lastSeen: { address, hasMoved: beforeMove !== undefined && address !== host.address } };
  });
