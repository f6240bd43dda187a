/**
 * Adds to each host the address at which it was last seen. The host key that is known for that address then identifies
 * the member at a new one.
 */

import { X509Certificate } from 'node:crypto';
import type { ConnectHost } from '../hosts/connect.ts';
import { normalizeIp } from '../pki/ip.ts';
import type { ControllerState } from '../plan/controller-state.ts';

/** The profile may have been edited by hand, but a member's peer certificate still has its former address. */
function findCertifiedAddress({ name, address }: ConnectHost, { issued }: ControllerState): string {
  try {
    const certificate = new X509Certificate(issued[`${name}/peer`]?.certificatePem ?? '');
    if (certificate.checkIP(address) !== undefined) return address;
    return normalizeIp(/IP Address:([\da-f.:]+)/i.exec(certificate.subjectAltName ?? '')?.[1] ?? address);
  } catch {
    return address; // this computer has issued none
  }
}

/** @param beforeMove the hosts as the profile had them, if this run moves members */
export const withLastSeen = (
  hosts: readonly ConnectHost[],
  state: ControllerState,
  beforeMove?: readonly Pick<ConnectHost, 'name' | 'address'>[],
): ConnectHost[] =>
  hosts.map((host) => {
    if (state.bootstrappedAt === undefined && beforeMove === undefined) return host;
    const saved = beforeMove?.find(({ name, address }) => name === host.name && address !== host.address);
    const address = saved?.address ?? findCertifiedAddress(host, state);
    return { ...host, lastSeen: { address, hasMoved: beforeMove !== undefined && address !== host.address } };
  });
