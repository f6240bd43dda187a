/** Which copies a run is asked to connect, and which get no new files. */
import type { ConvergeOptions } from '../../../engine/options.ts';
import type { Profile, ProfileHost } from '../../../profile/schema.ts';
import type { Copy } from './copies.ts';

export const isUnlisted = ({ certificates }: Profile, { client, isConnected }: Copy): boolean =>
  isConnected && client !== undefined && certificates.clients.every(({ commonName }) => commonName !== client);

/** @param members those that the run has reached */
export function isWithheld(options: ConvergeOptions, members: readonly ProfileHost[], copy: Copy): boolean {
  if (isRequested(options, copy)) return false;
  if (copy.isRevoked) return true;
  const isMember = members.some(({ address }) => address === copy.host.address);
  return options.operation.distrustsClients === true && copy.client !== undefined && !isMember;
}

export const isRequested = ({ operation }: ConvergeOptions, { kind, isConnected }: Copy): boolean =>
  isConnected && operation.connects?.kind === kind;
