/** Calls on one connection: their framing, when they are repeated, and how they fail. */
import { getEventListeners } from 'node:events';
import type { ServerHttp2Stream } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { encodeMessage } from '../../src/etcd/protobuf.ts';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { changeUsers } from '../../src/etcd-client/users.ts';
import { answerCall, etcdServer, STATUS } from './servers.ts';

type Answer = (stream: ServerHttp2Stream) => unknown;
const answer: Answer = (stream) => answerCall(stream, encodeMessage(STATUS));
const drop: Answer = (stream) => stream.session?.destroy();
const refuse: Answer = (stream) =>
  stream.respond({ 'grpc-status': '14', 'grpc-message': 'etcdserver: 100% busy' }, { endStream: true });
const cutOff: Answer = (stream) => {
  stream.respond({}, { waitForTrailers: true });
  stream.write('x', () => stream.close(2));
};

/** @param answers one for each request, in their order */
async function start(...answers: Answer[]) {
  const server = await etcdServer(undefined, (stream) => {
    stream.on('error', () => undefined);
    answers.shift()?.(stream);
  });
  const client = new EndpointClient(`http://127.0.0.1:${server.port}`, { caPem: '' });
  onTestFinished(() => {
    client.close();
    return server.close();
  });
  return { client, server, answers };
}

it('sends the scheme, the authority and the length of its message', async () => {
  const seen: unknown[] = [];
  const server = await etcdServer(undefined, async (stream, _path, headers) => {
    const body = await buffer(stream.iterator({ destroyOnReturn: false }));
    seen.push(headers[':scheme'], headers[':authority'], body.toString('hex'));
    answerCall(stream, Buffer.alloc(0));
  });
  const client = new EndpointClient(`http://127.0.0.1:${server.port}`, { caPem: '' });
  await client.removeMember('7');
  client.close();
  await server.close();
  expect(seen).toEqual(['http', `127.0.0.1:${server.port}`, '00000000020807']);
});

it.each<[string, Answer, object]>([
  ['a refusal without a body', refuse, { kind: 'etcd', message: 'etcd says: 100% busy' }],
  ['an answer that breaks off', cutOff, { kind: 'closed', code: 'ERR_CUT_OFF' }],
  [
    'an answer of more than a megabyte',
    (stream) => answerCall(stream, Buffer.alloc(1 << 20)),
    { kind: 'not-etcd', message: '127.0.0.1 sends an answer without end: that is not etcd' },
  ],
])('reports %s, and does not ask again', async (_, first, failure) => {
  const { client, answers } = await start(first, answer);
  await expect(client.status()).rejects.toMatchObject(failure);
  expect(answers).toHaveLength(1);
});

it('repeats a request once on a kept connection that the server closes', async () => {
  const { client, server, answers } = await start(answer, drop, answer, drop, drop, answer);
  await client.status();
  expect(await client.status()).toMatchObject({ version: '3.5.16' });
  expect(server.connections).toBe(2);
  await expect(client.status()).rejects.toMatchObject({ kind: 'closed' });
  expect(answers).toHaveLength(1);
});

it('does not repeat a request on a new connection without TLS', async () => {
  const { client } = await start(drop, answer);
  await expect(client.status()).rejects.toMatchObject({ kind: 'closed' });
});

it('leaves no timer that would keep the program running', async () => {
  const { client } = await start(answer, answer, refuse);
  await client.status();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  await client.status();
  await expect(client.status()).rejects.toMatchObject({ kind: 'etcd' });
  expect(vi.getTimerCount()).toBe(0);
});

it('ends the request under way when it is closed, and sends no later one', async () => {
  const { client, server } = await start(answer, () => client.close(), answer);
  await client.status();
  await expect(client.status()).rejects.toMatchObject({ kind: 'closed' });
  await expect(client.status()).rejects.toMatchObject({ kind: 'closed' });
  expect(server.connections).toBe(1);
});

it.each<[string, Answer, object]>([
  ['is refused', refuse, { message: 'etcd says: 100% busy' }],
  ['breaks off', cutOff, { code: 'ERR_CUT_OFF' }],
])('fails if a stream %s, and stops listening to its signal', async (_, first, failure) => {
  const { client } = await start(first);
  const { signal } = new AbortController();
  await expect(client.snapshot({ idleMs: 5000, signal }).next()).rejects.toMatchObject(failure);
  expect(getEventListeners(signal, 'abort')).toEqual([]);
});

it('asks for no stream after an interruption', async () => {
  const { client, answers } = await start(answer);
  const signal = AbortSignal.abort('stopped');
  await expect(client.snapshot({ idleMs: 5000, signal }).next()).rejects.toMatchObject({ cause: 'stopped' });
  expect(answers).toHaveLength(1);
});

it('lets 4 MB of a stream be under way, and closes it when its reader stops', async () => {
  const windows: unknown[] = [];
  let closed: Promise<unknown> | undefined;
  const { client } = await start((stream) => {
    closed = new Promise((resolve) => stream.once('close', resolve));
    windows.push(stream.session?.remoteSettings.initialWindowSize, stream.session?.state.remoteWindowSize);
    stream.respond();
    stream.write(Buffer.alloc(5));
  });
  for await (const _ of client.snapshot({ idleMs: 60_000 })) break;
  await closed;
  expect(windows).toEqual([1 << 22, 1 << 22]);
});

it('reports a change of users that etcd refuses', async () => {
  const { client } = await start(refuse);
  await expect(changeUsers(client, { method: 'AuthEnable', request: {}, command: '' })).rejects.toThrow('100% busy');
});
