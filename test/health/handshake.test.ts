/** What a TLS handshake tells the server, what it learns of it, and what it leaves open. */
import { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { getSecureContext, openTls, readFirstBytes, requireAnswer, TIMEOUTS } from '../../src/etcd-client/connect.ts';
import { EndpointClient } from '../../src/etcd-client/endpoint.ts';
import { dialDirectly } from '../../src/hosts/dial.ts';
import { inspectCertificate } from '../../src/pki/certificate.ts';
import type { TlsCredentials } from '../../src/pki/types.ts';
import { makeAuthority } from './cluster.ts';
import { startFakeEtcd } from './fake-etcd.ts';
import { respond, tlsServer } from './servers.ts';

let pair: { cert: string; key: string };
let nameless: typeof pair;
let credentials: TlsCredentials;
beforeAll(async () => {
  const authority = await makeAuthority();
  const server = await authority.issue({ role: 'server', dnsNames: ['pi1.home'], ipAddresses: ['127.0.0.1'] });
  const bare = await authority.issue({ role: 'server', commonName: 'pi1.home' });
  const client = await authority.issue({ role: 'client', commonName: 'root' });
  pair = { cert: server.certificatePem, key: server.keyPem };
  nameless = { cert: bare.certificatePem, key: bare.keyPem };
  credentials = { caPem: authority.caPem, certPem: client.certificatePem, keyPem: client.keyPem };
});

async function serve(...parameters: Parameters<typeof tlsServer>) {
  const server = await tlsServer(...parameters);
  onTestFinished(() => server.close());
  return { server, dial: () => dialDirectly('127.0.0.1', server.port, { timeoutMs: 3000 }) };
}
const at = (host: string) => ({ host, port: 2379, secure: true });
const fakeConnection = () => new Duplex({ read() {}, write: (_chunk, _encoding, done) => done() });
const OPTIONS = { clientCertificate: false, timeoutMs: 5000 };

it.each([
  ['pi1.home', 'pi1.home'],
  ['127.0.0.1', false],
])('presents the client certificate to %s, and sends a server name only for a name', async (host, servername) => {
  const seen: unknown[] = [];
  const { dial } = await serve(
    pair,
    (socket, request) => {
      const secure = socket as TLSSocket;
      seen.push(secure.servername, secure.getPeerCertificate().subject.CN, request);
      respond(socket, '{}');
    },
    { requestCert: true, ca: credentials.caPem },
  );
  await requireAnswer(at(host), credentials, TIMEOUTS, dial);
  expect(seen).toEqual([servername, 'root', `GET /version HTTP/1.0\r\nHost: ${host}\r\n\r\n`]);
});

describe('the certificate of a server', () => {
  it.each([
    ['pi2.home', () => pair, 'the server’s certificate is for pi1.home, 127.0.0.1, not pi2.home'],
    [
      'pi1.home',
      () => nameless,
      'the server’s certificate names no host at all (no subject alternative name); etcd and its clients need pi1.home in it',
    ],
  ])('is refused for %s without that name, and the connection closed', async (host, getPair, message) => {
    const raw = await (await serve(getPair(), () => {})).dial();
    const chain = ['of the last connection'];
    await expect(openTls(raw, at(host), getSecureContext(credentials), { ...OPTIONS, chain })).rejects.toMatchObject({
      kind: 'server-certificate',
      message,
    });
    expect(raw.destroyed).toBe(true);
    expect(chain.map((pem) => inspectCertificate(pem).isCa)).toEqual([false, true]);
  });

  it.each([
    ['pi1.home', undefined],
    ['pi2.home', 'ERR_TLS_CERT_ALTNAME_INVALID'],
  ])('is only judged for %s where no secrets are sent', async (host, code) => {
    const raw = await (await serve(pair, () => {})).dial();
    const options = { ...OPTIONS, chain: [], tolerant: true };
    const { socket, refusal } = await openTls(raw, at(host), getSecureContext(credentials), options);
    expect([refusal?.code, socket.destroyed]).toEqual([code, false]);
    socket.destroy();
  });
});

describe('a server that refuses the client after the handshake', () => {
  it('is explained by its alert', async () => {
    const tls = { ...pair, allowHTTP1: true, requestCert: true, rejectUnauthorized: true, ca: credentials.caPem };
    const { url, port } = await startFakeEtcd({}, tls);
    const client = new EndpointClient(url, { caPem: credentials.caPem });
    onTestFinished(() => client.close());
    const refusal = { kind: 'client-certificate', message: 'the server wants a client certificate and none was given' };
    await expect(client.status()).rejects.toMatchObject(refusal);
    const address = { host: '127.0.0.1', port, secure: true };
    await expect(requireAnswer(address, { caPem: credentials.caPem }, TIMEOUTS)).rejects.toMatchObject(refusal);
  });

  it('is asked once more if it closes without an alert', async () => {
    const { server, dial } = await serve(pair, (socket) => socket.destroy());
    await expect(requireAnswer(at('pi1.home'), credentials, TIMEOUTS, dial)).rejects.toMatchObject({
      kind: 'client-certificate',
    });
    expect(server.connections).toBe(2);
  });
});

it('reports a connection that closes during the handshake, without waiting for its timeout', async () => {
  const raw = fakeConnection();
  const opening = openTls(raw, at('pi1'), getSecureContext(credentials), { ...OPTIONS, chain: [] });
  raw.destroy();
  await expect(opening).rejects.toMatchObject({ kind: 'closed' });
});

describe('the first bytes of an answer', () => {
  const send = (text: string) => (raw: Duplex) => raw.push(text);

  it.each<[string, (raw: Duplex) => unknown, number, string, number]>([
    ['are waited for until the timeout', () => {}, 0, 'silent', 3000],
    ['are complete a moment after the first ones', send('HTTP/'), 5, 'enough', 150],
    ['are complete at 512', send('x'.repeat(512)), 512, 'enough', 0],
    ['end with the connection', (raw) => raw.destroy(), 0, 'closed', 0],
    ['end with its error', (raw) => raw.emit('error', new Error('reset')), 0, 'closed', 0],
  ])('%s, and leave no timer behind', async (_, act, length, ended, ms) => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'], now: 0 });
    onTestFinished(() => void vi.useRealTimers());
    const raw = fakeConnection();
    const reading = readFirstBytes(raw, 'GET', 3000).then((end) => [end.received.length, end.ended, Date.now()]);
    act(raw);
    await new Promise(setImmediate);
    await vi.advanceTimersByTimeAsync(ms);
    expect(vi.getTimerCount()).toBe(0);
    expect(await reading).toEqual([length, ended, ms]);
    expect(raw.destroyed).toBe(true);
  });
});
