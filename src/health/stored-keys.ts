/** Counts the keys of an etcd that serves plain http on its host's loopback: only an empty one may be moved aside. */
import type { EtcdProcess } from '../base/facts.ts';
import { EndpointClient } from '../etcd-client/endpoint.ts';
import { EndpointError } from '../etcd-client/failure.ts';
import type { Transport } from '../hosts/transport.ts';
import { DialError } from '../hosts/transport.ts';
import { dialFrom } from './link.ts';

/**
 * @returns undefined if it cannot be reached (TLS, another address, forwarding forbidden, no response): it may hold data
 */
export async function countStoredKeys(transport: Transport, etcd: EtcdProcess): Promise<number | undefined> {
  const urls = (etcd.environment.ETCD_LISTEN_CLIENT_URLS || 'http://localhost:2379').split(',');
  const local = urls.find((url) => /^http:\/\/(localhost|127\.0\.0\.1)(:\d+)?\/?$/.test(url));
  if (local === undefined) return undefined;
  const url = local.replace('localhost', '127.0.0.1');
  const client = new EndpointClient(url, { caPem: '' }, { dial: dialFrom(transport, url) });
  try {
    return await client.count('');
  } catch (thrown) {
    if (thrown instanceof EndpointError || thrown instanceof DialError) return undefined;
    throw thrown;
  } finally {
    client.close();
  }
}
