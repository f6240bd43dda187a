/** The routes to one member: direct and through its host, each a fake that may be closed. */
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { Link } from '../../src/health/link.ts';
import { dialDirectly } from '../../src/hosts/dial.ts';
import { DialError } from '../../src/hosts/transport.ts';
import { makeAuthority } from './cluster.ts';
import { etcdServer, plainServer } from './servers.ts';

it('keeps to the route that worked last, and reports the direct one if none does', async () => {
  const server = await etcdServer();
  const sockets: Duplex[] = [];
  let dialled: string[] = [];
  let open = '';
  const route = (name: string, failure: 'timeout' | 'refused') => async () => {
    dialled.push(name);
    if (open !== name) throw new DialError(failure, failure);
    const socket = await dialDirectly('127.0.0.1', server.port, { timeoutMs: 5000 });
    sockets.push(socket);
    return socket;
  };
  const link = new Link(
    { name: 'a', url: `http://127.0.0.1:${server.port}` },
    { caPem: '' },
    { dial: route('direct', 'timeout'), fallback: route('ssh', 'refused') },
  );
  onTestFinished(() => {
    link.close();
    return server.close();
  });
  const sample = async (way: string) => {
    [open, dialled] = [way, []];
    for (const socket of sockets.splice(0)) await new Promise((resolve) => socket.once('close', resolve).destroy());
    const { viaSsh, failure, memberId } = await link.sample();
    return { dialled: [...new Set(dialled)], viaSsh, failure, memberId, isViaSsh: link.isViaSsh };
  };
  expect([await sample('ssh'), await sample('ssh'), await sample('none'), await sample('direct')]).toEqual([
    { dialled: ['direct', 'ssh'], viaSsh: true, memberId: '1', isViaSsh: true },
    { dialled: ['ssh'], viaSsh: true, memberId: '1', isViaSsh: true },
    { dialled: ['ssh', 'direct'], failure: 'timeout', memberId: '1', isViaSsh: true },
    { dialled: ['ssh', 'direct'], memberId: '1', isViaSsh: false },
  ]);
});

it.each([
  ['also without TLS', true, true, { healthy: true, tls: 'plain' }, ['direct', 'direct', 'direct']],
  ['only without TLS if there is no CA', true, false, { healthy: true, tls: 'plain' }, ['direct']],
  ['on no other route if it answers in the wrong scheme', false, true, { failure: 'plain-http' }, ['direct', 'direct']],
])('asks a member %s', async (_, plain, hasCa, sample, routes) => {
  const server = await etcdServer();
  const dialled: string[] = [];
  // As etcd without TLS: it closes at a handshake, and answers HTTP/1.
  const front = await plainServer((socket) =>
    socket.once('data', (first: Buffer) => {
      if (first.includes('GET /')) socket.end('HTTP/1.1 200 OK\r\n\r\n');
      else if (!first.includes('PRI *')) socket.destroy();
      else {
        const inner = connect(server.port, '127.0.0.1').on('error', () => undefined);
        inner.write(first);
        socket.pipe(inner).pipe(socket);
      }
    }),
  );
  const dial = () => {
    dialled.push('direct');
    return dialDirectly('127.0.0.1', front.port, { timeoutMs: 5000 });
  };
  const fallback = () => {
    if (!plain) dialled.push('ssh');
    return Promise.reject(new DialError('prohibited', 'prohibited'));
  };
  const caPem = hasCa ? (await makeAuthority()).caPem : '';
  const link = new Link({ name: 'a', url: 'https://127.0.0.1:2379' }, { caPem }, { dial, fallback, plain });
  onTestFinished(async () => {
    link.close();
    await Promise.all([front.close(), server.close()]);
  });
  expect(await link.sample()).toMatchObject(sample);
  expect(dialled).toEqual(routes);
});
