/** An etcd on loopback whose answers the test writes, and which keeps each request. */
import { onTestFinished } from 'vitest';
import { encodeMessage, Message } from '../../src/etcd/protobuf.ts';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { answerCall, type EtcdTls, etcdServer, STATUS } from './servers.ts';

export type Fields = Parameters<typeof encodeMessage>[0];
/** A list has repeated fields; a text is etcd's refusal. */
export type Reply = Fields | Fields[] | string;
/** By method, such as `leaseGrant`. Other calls succeed with an empty message. */
export type Replies = Record<string, Reply | ((request: Message) => Reply)>;

export const nameMethod = (path: string): string => path.replace(/^.*\/(.)/, (_, first: string) => first.toLowerCase());

/** Ends with the test. */
export async function startFakeEtcd(replies: Replies = {}, tls?: EtcdTls) {
  const calls: { method: string; request: Buffer }[] = [];
  const server = await etcdServer(tls, (stream, path) => {
    const chunks: Buffer[] = [];
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('end', () => {
      // The first five bytes are gRPC's.
      const request = Buffer.concat(chunks).subarray(5);
      calls.push({ method: path.replace('/etcdserverpb.', ''), request });
      const name = nameMethod(path);
      const given = replies[name] ?? (name === 'status' ? STATUS : {});
      const reply = typeof given === 'function' ? given(new Message(request)) : given;
      if (typeof reply !== 'string') answerCall(stream, Buffer.concat([reply].flat().map(encodeMessage)));
      else answerCall(stream, Buffer.alloc(0), { 'grpc-status': '9', 'grpc-message': `etcdserver: ${reply}` });
    });
  });
  const url = `${tls ? 'https' : 'http'}://127.0.0.1:${server.port}`;
  const client = new EndpointClient(url, { caPem: '' });
  onTestFinished(() => {
    client.close();
    return server.close();
  });
  return { url, port: server.port, client, calls };
}
