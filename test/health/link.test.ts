/** The routes to one member: direct and through its host, each a fake that may be closed. */
import type { Duplex } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Link } from '../../src/health/link.ts';
import { dialDirectly } from '../../src/hosts/dial.ts';
import { DialError } from '../../src/hosts/transport.ts';
import { WAIT_MS } from '../setup/limits.ts';
import { etcdServer } from './servers.ts';

it('returns from the detour to the direct route once that works', async () => {
  const server = await etcdServer();
  let isBlocked = true;
  const dial = () => dialDirectly('127.0.0.1', server.port, { timeoutMs: 5000 });
  const link = new Link(
    { name: 'a', url: `http://127.0.0.1:${server.port}` },
    { caPem: '' },
    {
      dial: () => (isBlocked ? Promise.reject(new DialError('timeout', 'timeout')) : dial()),
      fallback: dial,
      returnsToDirect: true,
    },
  );
  onTestFinished(() => {
    link.close();
    return server.close();
  });
  expect(await link.sample()).toMatchObject({ viaSsh: true });
  isBlocked = false;
  await vi.waitFor(async () => expect(await link.sample()).not.toHaveProperty('viaSsh'), WAIT_MS);
});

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
