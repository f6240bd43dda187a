/** What a look at an endpoint says of each kind of server behind it. After a change: npx vitest run test/health/endpoints.test.ts -u */
import type { ServerHttp2Stream } from 'node:http2';
import type { Socket } from 'node:net';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { encodeMessage } from '../../src/etcd/protobuf.ts';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { sampleEndpoint } from '../../src/health/sample.ts';
import type { TlsCredentials } from '../../src/pki/types.ts';
import { makeAuthority } from './cluster.ts';
import {
  answerCall,
  type EtcdTls,
  etcdServer,
  plainServer,
  type Running,
  respond,
  STATUS,
  tlsServer,
} from './servers.ts';

let pair: { cert: string; key: string };
let credentials: TlsCredentials;
let foreign: TlsCredentials;
beforeAll(async () => {
  const [authority, other] = await Promise.all([makeAuthority(), makeAuthority()]);
  const server = await authority.issue({ role: 'server', ipAddresses: ['127.0.0.1'] });
  const client = await authority.issue({ role: 'client', commonName: 'root' });
  pair = { cert: server.certificatePem, key: server.keyPem };
  credentials = { caPem: authority.caPem, certPem: client.certificatePem, keyPem: client.keyPem };
  foreign = { ...credentials, caPem: other.caPem };
});

/** Fields of the status that differ. */
const status = (fields: Parameters<typeof encodeMessage>[0]) => (stream: ServerHttp2Stream, path: string) =>
  answerCall(stream, encodeMessage(path.endsWith('/Status') ? { ...STATUS, ...fields } : {}));
const refuse = (call: string, code: number, text: string) => (stream: ServerHttp2Stream, path: string) =>
  path.endsWith(call)
    ? answerCall(stream, Buffer.alloc(0), { 'grpc-status': `${code}`, 'grpc-message': encodeURIComponent(text) })
    : answerCall(stream, encodeMessage(path.endsWith('/Status') ? STATUS : {}));
const etcd = (answer?: Parameters<typeof etcdServer>[1], more: EtcdTls = {}) => [
  () => etcdServer(undefined, answer),
  () => etcdServer({ ...pair, allowHTTP1: true, ...more }, answer),
];
const other = (answer: (socket: Socket) => void) => [
  () => plainServer((socket) => socket.once('data', () => answer(socket))),
  () => tlsServer(pair, answer),
];

/** Without TLS, and with it. */
const SERVERS: Readonly<Record<string, () => (() => Promise<Running>)[]>> = {
  etcd: () => etcd(),
  'a learner': () => etcd(status({ 10: true })),
  'no leader': () => etcd(status({ 4: 0n })),
  'an alarm': () => etcd(status({ 8: 'memberID:1 alarm:NOSPACE ' })),
  'another complaint': () => etcd(status({ 8: 'etcdserver: no leader' })),
  'a status that is refused': () => etcd(refuse('/Status', 7, 'etcdserver: permission denied')),
  'a read that is refused': () => etcd(refuse('/Range', 7, 'etcdserver: permission denied')),
  'a read without a quorum': () => etcd(refuse('/Range', 14, 'etcdserver: request timed out')),
  'a read that gets no answer': () =>
    etcd((stream, path) => path.endsWith('/Status') && answerCall(stream, encodeMessage(STATUS))),
  'etcd that trusts another CA': () =>
    etcd(undefined, { requestCert: true, rejectUnauthorized: true, ca: foreign.caPem }),
  'another gRPC service': () => etcd((stream) => answerCall(stream, Buffer.from('no protobuf'))),
  'one that knows no such call': () => etcd(refuse('', 12, 'unknown service')),
  'a web server with HTTP/2': () =>
    etcd((stream) => {
      stream.respond({ ':status': 404 });
      stream.end('nothing here');
    }),
  'a web server': () => other((socket) => respond(socket, 'hello', 'HTTP/1.1 400 Bad Request')),
  'something else': () => other((socket) => socket.write('SSH-2.0-OpenSSH_9.2\r\n')),
  'a server that closes': () => other((socket) => socket.destroy()),
  'a server that is silent': () => other(() => {}),
};

/** Ones whose answer is waited for in vain. */
const SILENT = ['a read that gets no answer', 'a server that is silent'];

async function look(
  start: () => Promise<Running>,
  scheme: string,
  given: TlsCredentials,
  timeoutMs: number,
): Promise<string> {
  const server = await start();
  const url = `${scheme}://127.0.0.1:${server.port}`;
  const client = new EndpointClient(url, given, {
    timeouts: { connect: timeoutMs, tls: timeoutMs, request: timeoutMs },
  });
  onTestFinished(async () => {
    client.close();
    await server.close();
  });
  const { healthy, reachable, tls, failedAt, failure, error, complaint, denied, quorumRead, alarms } =
    await sampleEndpoint(client, { name: 'pi1', url });
  const facts = [
    healthy ? 'healthy' : reachable ? 'not healthy' : 'not reachable',
    `tls ${tls}`,
    failedAt && `${failedAt}/${failure}`,
    quorumRead === undefined ? undefined : `quorum ${quorumRead}`,
    ...alarms,
  ];
  const texts = [error, complaint && `complaint: ${complaint}`, denied && `denied: ${denied}`];
  return [facts.filter(Boolean).join(', '), ...texts.filter(Boolean)]
    .join('\n    ')
    .replaceAll(`${server.port}`, 'PORT');
}

it('each server is described as in the file, for both schemes', async () => {
  const texts: string[] = [];
  // One after the other: on a busy machine all at once would be late.
  for (const [title, make] of Object.entries(SERVERS)) {
    const [plain, secure] = make();
    if (plain === undefined || secure === undefined) throw new Error('a server without TLS and one with it');
    const ways = [
      ['http', plain, 'http', credentials],
      ['https', secure, 'https', credentials],
      ['https, but the URL says http', secure, 'http', credentials],
      ['http, but the URL says https', plain, 'https', credentials],
      ['https, of another CA', secure, 'https', foreign],
    ] as const;
    texts.push(`=== ${title}`);
    for (const [way, start, scheme, given] of ['etcd', 'a web server'].includes(title) ? ways : ways.slice(0, 2))
      texts.push(`  ${way}: ${await look(start, scheme, given, SILENT.includes(title) ? 400 : 5000)}`);
    texts.push('');
  }
  await expect(texts.join('\n')).toMatchFileSnapshot('endpoints.txt');
});
