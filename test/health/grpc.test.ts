/** Calls on one connection: their framing, when they are repeated, and how they fail. */
import { getEventListeners } from 'node:events';
import type { ServerHttp2Stream } from 'node:http2';
import { expect, it, onTestFinished } from 'vitest';
import { encodeMessage } from '../../src/etcd/protobuf.ts';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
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

it.each<[string, Answer, object]>([
  ['a refusal without a body', refuse, { kind: 'etcd', message: 'etcd reports: 100% busy' }],
  ['an answer that breaks off', cutOff, { kind: 'closed', code: 'ERR_CUT_OFF' }],
  [
    'an answer of more than a megabyte',
    (stream) => answerCall(stream, Buffer.alloc(1 << 20)),
    { kind: 'not-etcd', message: '127.0.0.1 sends an endless response: it is not etcd' },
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

it.each<[string, Answer, object]>([
  ['is refused', refuse, { message: 'etcd reports: 100% busy' }],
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

it('does not repeat a request on a new connection without TLS', async () => {
  const { client } = await start(drop, answer);
  await expect(client.status()).rejects.toMatchObject({ kind: 'closed' });
});

it('ends the request under way when it is closed, and sends no later one', async () => {
  const { client, server } = await start(answer, () => client.close(), answer);
  await client.status();
  await expect(client.status()).rejects.toMatchObject({ kind: 'closed' });
  await expect(client.status()).rejects.toMatchObject({ kind: 'closed' });
  expect(server.connections).toBe(1);
});
