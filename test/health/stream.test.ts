/** An answer of many messages, such as a member's whole database, and what ends it early. */
import type { ServerHttp2Stream } from 'node:http2';
import { expect, it, onTestFinished } from 'vitest';
import { encodeMessage } from '../../src/etcd/protobuf.ts';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { etcdServer } from './servers.ts';

/** One message with these bytes and the number that remain. */
function frame(bytes: string, remaining: number): Buffer {
  const message = encodeMessage({ 2: BigInt(remaining), 3: Buffer.from(bytes) });
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}
const pause = () => new Promise((resolve) => setTimeout(resolve, 5));

async function receive(
  send: (stream: ServerHttp2Stream) => unknown,
  { idleMs = 5000, signal }: { idleMs?: number; signal?: AbortSignal } = {},
) {
  const server = await etcdServer(undefined, (stream) => {
    stream.on('error', () => undefined);
    stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    void send(stream);
  });
  const client = new EndpointClient(`http://127.0.0.1:${server.port}`, { caPem: '', certPem: '', keyPem: '' });
  onTestFinished(async () => {
    client.close();
    await server.close();
  });
  const parts: string[] = [];
  for await (const { bytes, remaining } of client.snapshot({ idleMs, signal })) parts.push(`${bytes} ${remaining}`);
  return parts;
}

it('has each message whole, however the connection cuts them', async () => {
  const all = Buffer.concat([frame('first', 11), frame('second', 5), frame('', 0)]);
  const byCuts = (...cuts: number[]) =>
    receive(async (stream) => {
      for (const [index, cut] of [0, ...cuts].entries()) {
        stream.write(all.subarray(cut, cuts[index] ?? all.length));
        await pause();
      }
      stream.end();
    });
  const expected = ['first 11', 'second 5', ' 0'];
  expect(await byCuts()).toEqual(expected);
  expect(await byCuts(3, 5, 6, 14, 16, 17)).toEqual(expected);
});

it('fails if nothing comes for too long', async () => {
  const send = (stream: ServerHttp2Stream) => stream.write(frame('first', 11));
  await expect(receive(send, { idleMs: 100 })).rejects.toMatchObject({ name: 'EndpointError', kind: 'silent' });
});

it('fails if it breaks off', async () => {
  const send = async (stream: ServerHttp2Stream) => {
    stream.write(frame('first', 11));
    await pause();
    stream.close(2);
  };
  await expect(receive(send)).rejects.toMatchObject({ name: 'EndpointError' });
});

it('fails if a message is larger than any that etcd sends', async () => {
  const send = (stream: ServerHttp2Stream) => stream.write(Buffer.from([0, 0x7f, 0xff, 0xff, 0xff, 1]));
  await expect(receive(send)).rejects.toMatchObject({ name: 'EndpointError' });
});

it('ends with the run', async () => {
  const stop = new AbortController();
  const send = async (stream: ServerHttp2Stream) => {
    stream.write(frame('first', 11));
    await pause();
    stop.abort(new Error('stopped by the user'));
  };
  await expect(receive(send, { signal: stop.signal })).rejects.toMatchObject({
    cause: { message: 'stopped by the user' },
  });
});
