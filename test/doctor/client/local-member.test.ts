/** A client that dials loopback, where nothing listens. The host's etcd is a fake, and so is its discovery. */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { afterAll, expect, it } from 'vitest';
import { diagnoseClient } from '../../../src/doctor/client/diagnose-client.ts';
import { readClientConfigs } from '../../../src/doctor/client/read/index.ts';
import type { ClientConfig } from '../../../src/doctor/client/types.ts';
import { testClient } from '../../../src/doctor/gather/client-check/index.ts';
import { createLocalHost } from '../../../src/doctor/gather/client-check/local-host.ts';
import { NO_SCRIPTS } from './no-scripts.ts';

const server = createServer((_, response) => response.end('{}'));
await once(server.listen(0, '127.0.0.2'), 'listening');
const { port } = server.address() as AddressInfo;
afterAll(() => void server.close());

const host = {
  ...createLocalHost({ HOME: tmpdir() }, NO_SCRIPTS),
  findEtcds: async () => ({
    etcds: [{ isRunning: true, urlsByFlag: { 'listen-client-urls': [`http://127.0.0.2:${port}`] } }],
  }),
};

it.each([
  ['the member’s port', `etcdctl --endpoints=127.0.0.1:${port} get a`, 'listens-elsewhere'],
  ['a port that may be a tunnel’s', 'etcdctl --endpoints=127.0.0.1:9 get a', 'member-down'],
  ['further endpoints', `etcdctl --endpoints=127.0.0.1:${port},127.0.0.3:${port} get a`, 'member-down'],
  ['a network of its own', `docker run etcd sh -c 'etcdctl --endpoints=127.0.0.1:${port} get a'`, 'member-down'],
  ['a container of its own', `docker run etcd etcdctl --endpoints=127.0.0.1:${port} get a`, 'listens-elsewhere'],
])('with %s, %j gets %s', async (_, line, id) => {
  const config = readClientConfigs(line)[0] as ClientConfig;
  const user = host.login;
  const test = await testClient({ host, config, user, signal: AbortSignal.timeout(20_000) });
  expect(diagnoseClient([test], []).findings).toMatchObject([{ id }]);
});
