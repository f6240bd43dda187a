/** Which copies a run is asked to connect, and which get no new files. */
import type { ConvergeOptions } from '../../../engine/options.ts';
import type { Profile } from '../../../profile/schema.ts';
import type { Copy } from './copies.ts';

export const isUnlisted = ({ certificates }: Profile, { client, isConnected }: Copy): boolean =>
  isConnected && client !== undefined && certificates.clients.every(({ commonName }) => commonName !== client);

export function isWithheld(options: ConvergeOptions, { hosts }: Profile, copy: Copy): boolean {
  if (isRequested(options, copy)) return false;
  if (copy.isRevoked) return true;
  const isMember = hosts.some(({ address }) => address === copy.host.address);
  return options.operation.distrustsClients === true && copy.client !== undefined && !isMember;
}

export const isRequested = ({ operation }: ConvergeOptions, { kind, isConnected }: Copy): boolean =>
  isConnected && operation.connects?.kind === kind;
