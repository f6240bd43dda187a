/**
 * A copy is a client's certificate and settings on one host. These functions decide for one run which copies the user has asked
 * to connect, and which get no new files.
 */
import type { ConvergeOptions } from '../../../engine/options.ts';
import type { Profile, ProfileHost } from '../../../profile/schema.ts';
import type { Copy } from './copies.ts';

/** Whether the profile connects the program with a client that `certificates.clients` does not list. */
export const isUnlisted = ({ certificates }: Profile, { client, isConnected }: Copy): boolean =>
  isConnected && client !== undefined && certificates.clients.every(({ commonName }) => commonName !== client);

/**
 * Whether the copy gets no new certificate, because its host may be compromised. That holds after a revocation, and after a
 * theft for every host that is not a member. Connecting the program again overrides it.
 * @param members the members that the run has reached
 */
export function isWithheld(options: ConvergeOptions, members: readonly ProfileHost[], copy: Copy): boolean {
  if (isRequested(options, copy)) return false;
  if (copy.isRevoked) return true;
  const isMember = members.some(({ address }) => address === copy.host.address);
  const isAfterTheft = options.operation.distrustsClients === true;
  const hasCertificate = copy.client !== undefined;
  return isAfterTheft && hasCertificate && !isMember;
}

/** Whether this run is `handoff KIND --hosts` for the copy's program. */
export const isRequested = ({ operation }: ConvergeOptions, { kind, isConnected }: Copy): boolean =>
  isConnected && operation.connects?.kind === kind;
