/** Resolves host names with this computer's resolver. */

import { lookup } from 'node:dns/promises';
import { hostname } from 'node:os';
import { listOwnAddresses } from './own-addresses.ts';

/** A resolver may take 30 seconds to report a failure. */
const LOOKUP_TIMEOUT_MS = 4_000;

/** Resolves a name on this machine. Empty on failure or timeout; never rejects. */
export async function resolveAddresses(name: string): Promise<string[]> {
  let timer: NodeJS.Timeout | undefined;
  const timeout = new Promise<string[]>((resolve) => {
    timer = setTimeout(() => resolve([]), LOOKUP_TIMEOUT_MS);
  });
  const answer = lookup(name, { all: true }).then(
    (found) => [...new Set(found.map(({ address }) => address))],
    () => [], // unknown name or no resolver
  );
  return Promise.race([answer, timeout]).finally(() => clearTimeout(timer));
}

/** The addresses at which other hosts reach a host. This computer's own names usually resolve to loopback addresses. */
export async function resolveHostAddresses(name: string): Promise<string[]> {
  if (name.toLowerCase() === 'localhost') return listOwnAddresses();
  const found = await resolveAddresses(name);
  const isOwnName = name.toLowerCase() === hostname().toLowerCase().split('.')[0];
  return isOwnName ? [...found, ...listOwnAddresses()] : found;
}
