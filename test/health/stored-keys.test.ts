import { expect, it } from 'vitest';
import type { EtcdProcess } from '../../src/base/facts.ts';
import { countStoredKeys } from '../../src/health/stored-keys.ts';
import { dialDirectly } from '../../src/hosts/dial.ts';
import { DialError } from '../../src/hosts/transport.ts';
import { loopback } from '../support/fake-transport.ts';
import { type Reply, startFakeEtcd } from './fake-etcd.ts';

/** @param reply absent: the host forbids forwarding */
async function count(urls: string | undefined, reply?: Reply) {
  const etcd = await startFakeEtcd({ range: (request) => (request.text(1) === '\0' && reply) || {} });
  const dialled: string[] = [];
  const fakeHost = loopback('pi1');
  fakeHost.dial = async (address, port, options) => {
    dialled.push(`${address}:${port}`);
    if (reply === undefined) throw new DialError('prohibited', 'administratively prohibited');
    return dialDirectly('127.0.0.1', etcd.port, options);
  };
  const process = { environment: urls === undefined ? {} : { ETCD_LISTEN_CLIENT_URLS: urls } } as EtcdProcess;
  return { keys: await countStoredKeys(fakeHost, process), dialled };
}

it.each([
  [undefined, '127.0.0.1:2379'],
  ['', '127.0.0.1:2379'],
  ['http://10.0.0.1:2379,http://localhost:3379/', '127.0.0.1:3379'],
  ['https://127.0.0.1:2379,http://127.0.0.1:4379', '127.0.0.1:4379'],
])('counts the keys of an etcd that listens on %j at %s of its host', async (urls, address) => {
  expect(await count(urls, { 4: 3n })).toEqual({ keys: 3, dialled: [address] });
});

it.each(['https://127.0.0.1:2379', 'http://10.0.0.1:2379', 'http://localhost.example:2379'])(
  'does not dial %s',
  async (urls) => {
    expect(await count(urls, { 4: 3n })).toEqual({ keys: undefined, dialled: [] });
  },
);

it.each(['permission denied', undefined])('does not take an etcd for empty that cannot be asked: %s', async (reply) => {
  expect(await count(undefined, reply)).toEqual({ keys: undefined, dialled: ['127.0.0.1:2379'] });
});
