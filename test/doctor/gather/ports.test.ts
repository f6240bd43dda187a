/** What an inspection reports about a port, from servers on loopback that answer like etcd and other programs. */
import { connect, type Socket } from 'node:net';
import { expect, it } from 'vitest';
import type { DialEvidence } from '../../../src/doctor/evidence.ts';
import type { DialCredentials } from '../../../src/doctor/gather/client.ts';
import { inspectPort } from '../../../src/doctor/gather/dial.ts';
import { credentialsOf, makeAuthority } from '../../health/cluster.ts';
import { plainServer, type Running, respond, tlsServer } from '../../health/servers.ts';

type Answers = Readonly<Record<string, string | { body: string; head: string }>>;

const ETCD: Answers = {
  '/version': '{"etcdserver":"3.5.16","etcdcluster":"3.5.0"}',
  '/health': '{"health":"true","reason":""}',
  '/v3/maintenance/status': '{"version":"3.5.16"}',
};
const UNHEALTHY: Answers = {
  ...ETCD,
  '/health': { body: '{"health":"false","reason":"RAFT NO LEADER"}', head: 'HTTP/1.1 503 Service Unavailable' },
  '/v3/maintenance/status': { body: '{"code":14,"message":"connection refused"}', head: 'HTTP/1.1 503 Unavailable' },
};
const PEER: Answers = {
  '/members': {
    body: '[{"id":10276657743932975437,"peerURLs":["https://10.0.0.1:2380"],"name":"pi1"},{"id":1,"name":""}]',
    head: 'HTTP/1.1 200 OK\r\nX-Etcd-Cluster-Id: cdf818194e3a8c32',
  },
};
const DATE = '\r\nDate: Sun, 01 Mar 2026 10:00:00 GMT';

/** Answers a request; paths that it does not know with 404. */
const answering =
  (answers: Answers) =>
  (socket: Socket, request: string): void => {
    const path = /^(?:GET|POST) (\S+) HTTP/.exec(request)?.[1];
    if (path === undefined) return void socket.end('HTTP/1.1 400 Bad Request\r\n\r\n');
    const answer = answers[path] ?? { body: '404 page not found', head: 'HTTP/1.1 404 Not Found' };
    const { body, head } = typeof answer === 'string' ? { body: answer, head: 'HTTP/1.1 200 OK' } : answer;
    respond(socket, body, head + DATE);
  };
const plain = (answers: Answers) =>
  plainServer((socket) => void socket.on('data', (bytes) => answering(answers)(socket, bytes.toString('latin1'))));
const sending =
  (bytes: string | Buffer) =>
  (socket: Socket): void =>
    void socket.once('data', () => socket.end(bytes));
/** SETTINGS, with which servers of HTTP/2 begin. */
const HTTP2 = Buffer.from('000000040000000000', 'hex');

const authority = await makeAuthority();
const other = await makeAuthority('other-ca');
const names = { ipAddresses: ['127.0.0.1'] };
const [server, client, stranger, unnamed] = await Promise.all([
  authority.issue({ role: 'peer', commonName: 'pi1', ...names }),
  authority.issue({ role: 'client', commonName: 'root' }),
  other.issue({ role: 'client', commonName: 'root' }),
  authority.issue({ role: 'peer', commonName: 'pi1', dnsNames: ['pi1.lan'] }),
]);
const keys = { cert: server.certificatePem, key: server.keyPem };
const wanting = { ca: authority.caPem, requestCert: true, rejectUnauthorized: true };
const ours: DialCredentials = { ...credentialsOf(authority.caPem, client), peerCaPem: authority.caPem };
const theirs: DialCredentials = credentialsOf(authority.caPem, stranger);
const mistrusting: DialCredentials = { ...credentialsOf(other.caPem, client), peerCaPem: other.caPem };

/** With Go's answer to a request without TLS, where Node's servers stay silent. */
async function serveAsGo(): Promise<Running> {
  const inner = await tlsServer(keys, answering(ETCD));
  const outer = await plainServer((socket) =>
    socket.once('data', (first) => {
      if (first[0] !== 0x16)
        return socket.end('HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n');
      const next = connect(inner.port, '127.0.0.1').on('error', () => socket.destroy());
      next.write(first);
      return socket.pipe(next).pipe(socket);
    }),
  );
  return { ...outer, close: async () => void (await Promise.all([inner.close(), outer.close()])) };
}

interface Case {
  serve(): Promise<Running>;
  scheme?: 'http' | 'https';
  port?: DialEvidence['port'];
  credentials?: DialCredentials;
  certificates?: DialEvidence['certificate'][];
}

const PORTS = {
  'etcd without TLS': { serve: () => plain(ETCD), scheme: 'http' },
  'etcd without TLS that has no quorum': { serve: () => plain(UNHEALTHY), scheme: 'http' },
  'a peer port without TLS': { serve: () => plain(PEER), scheme: 'http', port: 'peer' },
  'another web server': { serve: () => plain({}), scheme: 'http' },
  'a port for HTTP/2 alone': { serve: () => plainServer(sending(HTTP2)), scheme: 'http' },
  'a program that sends something else': { serve: () => plainServer(sending('SSH-2.0-x\r\n')), scheme: 'http' },
  'a program that closes': { serve: () => plainServer((socket) => socket.destroy()), scheme: 'http' },
  'https where TLS is off': { serve: () => plain(ETCD) },
  'http where TLS is on': { serve: serveAsGo, scheme: 'http' },
  'etcd with TLS, without a client certificate': { serve: () => tlsServer(keys, answering(ETCD)), credentials: {} },
  'etcd with mutual TLS': { serve: () => tlsServer(keys, answering(ETCD), wanting), certificates: ['none', 'client'] },
  'etcd that refuses our certificate': {
    serve: () => tlsServer(keys, answering(ETCD), wanting),
    credentials: theirs,
    certificates: ['client'],
  },
  'etcd whose CA we do not trust': {
    serve: () => tlsServer(keys, answering(ETCD), wanting),
    credentials: mistrusting,
    certificates: ['client'],
  },
  'etcd with another name in its certificate': {
    serve: () => tlsServer({ cert: unnamed.certificatePem, key: unnamed.keyPem }, answering(ETCD), wanting),
    certificates: ['client'],
  },
  'TLS 1.2 alone': {
    serve: () => tlsServer(keys, answering(ETCD), { ...wanting, maxVersion: 'TLSv1.2' }),
    certificates: ['none', 'client'],
  },
  'TLS 1.3 alone': {
    serve: () => tlsServer(keys, answering(ETCD), { ...wanting, minVersion: 'TLSv1.3' }),
    certificates: ['client'],
  },
  'a peer port with TLS': { serve: () => tlsServer(keys, answering(PEER)), port: 'peer' },
  'a peer port, up to its hello': {
    serve: () => tlsServer(keys, answering(PEER), wanting),
    port: 'peer',
    certificates: [],
  },
} satisfies Record<string, Case>;

const HEALTHY = { version: '3.5.16', health: { status: 200, healthy: true }, gateway: { status: 200 } };
const MEMBERS = {
  clusterId: 'cdf818194e3a8c32',
  members: [
    { id: '8e9e05c52164694d', name: 'pi1', peerUrls: ['https://10.0.0.1:2380'] },
    { id: '1', name: '', peerUrls: [] },
  ],
};
const NO_LEADER = { health: { healthy: false, reason: 'RAFT NO LEADER' }, gateway: { status: 503, code: 14 } };
const ASKS = { asksCertificate: true, acceptableCas: ['CN=test-ca'] };
const says = (text: string) => ({ said: expect.stringContaining(text) });

/** One entry for each dial. */
const EXPECTED: Record<keyof typeof PORTS, object[]> = {
  'etcd without TLS': [{ stage: 'ok', plain: 'http', etcd: HEALTHY, serverDate: Date.UTC(2026, 2, 1, 10) }],
  'etcd without TLS that has no quorum': [{ stage: 'ok', etcd: NO_LEADER }],
  'a peer port without TLS': [{ stage: 'ok', etcd: MEMBERS }],
  'another web server': [{ stage: 'http', httpStatus: 404 }],
  'a port for HTTP/2 alone': [{ stage: 'ok', etcd: { grpcOnly: true } }],
  'a program that sends something else': [{ plain: 'other', ...says('speaks neither TLS nor HTTP: "SSH-2.0-x"') }],
  'a program that closes': [{ plain: 'closed', ...says('accepts connections and closes them without responding') }],
  'https where TLS is off': [{ code: 'NOT_TLS', plain: 'http', ...says('speaks plain HTTP: TLS is off') }],
  'http where TLS is on': [{ code: 'TLS_PORT', plain: 'tls', chain: [{ subject: 'CN=pi1' }], ...says('https://') }],
  'etcd with TLS, without a client certificate': [
    { stage: 'tls', etcd: HEALTHY, ...says('not signed by the trusted CA') },
  ],
  'etcd with mutual TLS': [
    { certificate: 'none', stage: 'after-handshake', alert: 116, ...ASKS, ...says('requires a client certificate') },
    { certificate: 'client', stage: 'ok', protocol: 'TLSv1.3', etcd: HEALTHY },
  ],
  'etcd that refuses our certificate': [{ stage: 'after-handshake', ...says('certificate was probably rejected') }],
  'etcd whose CA we do not trust': [
    { stage: 'tls', etcd: HEALTHY, ...says('was issued by a CA other than the trusted one') },
  ],
  'etcd with another name in its certificate': [{ stage: 'tls', ...says('is for pi1.lan, not 127.0.0.1') }],
  'TLS 1.2 alone': [
    { stage: 'tls', alert: 40, ...ASKS, ...says('or there is no cipher in common') },
    { stage: 'ok', protocol: 'TLSv1.2', etcd: HEALTHY },
  ],
  'TLS 1.3 alone': [{ stage: 'ok', protocol: 'TLSv1.3', chain: [{ subject: 'CN=pi1' }, { subject: 'CN=test-ca' }] }],
  'a peer port with TLS': [{ stage: 'ok', asksCertificate: false, etcd: MEMBERS }],
  'a peer port, up to its hello': [{ stage: 'ok', ...ASKS }],
};

it.for(Object.keys(PORTS) as (keyof typeof PORTS)[])('recognizes %s', async (title, { onTestFinished }) => {
  const { serve, scheme = 'https', port = 'client', credentials = ours, certificates }: Case = PORTS[title];
  const running = await serve();
  onTestFinished(() => running.close());
  const target = { from: 'controller', to: 'pi1', port, url: `${scheme}://127.0.0.1:${running.port}` };
  const dials = await inspectPort(target, { credentials, ...(certificates && { certificates }) });
  expect(dials).toMatchObject(EXPECTED[title]);
});
