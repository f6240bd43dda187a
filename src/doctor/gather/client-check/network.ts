/**
 * Lets a test connect as a client in a container would. The host reaches the same containers but cannot resolve their
 * names, so each name is replaced by the container's address.
 */

import type { ClientConfig } from '../../client/types.ts';
import type { ClientHost } from './host.ts';

export function enterNetwork(host: ClientHost, { containerAddresses }: ClientConfig): ClientHost {
  if (containerAddresses === undefined) return host;
  const resolve = (name: string) => containerAddresses.get(name) ?? name;
  return {
    ...host,
    dial: (name, port, timeoutMs) => host.dial(resolve(name), port, timeoutMs),
    connect: (request) => host.connect({ ...request, host: resolve(request.host) }),
  };
}
