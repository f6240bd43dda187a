/** What a TLS handshake tells the server, what it learns of it, and what it leaves open. */
import type { TLSSocket } from 'node:tls';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { getSecureContext, openTls, requireAnswer, TIMEOUTS } from '../../src/etcd-client/connect.ts';
import { dialDirectly } from '../../src/hosts/dial.ts';
import type { TlsCredentials } from '../../src/pki/types.ts';
import { makeAuthority } from './cluster.ts';
import { respond, tlsServer } from './servers.ts';

let pair: { cert: string; key: string };
let credentials: TlsCredentials;
beforeAll(async () => {
  const authority = await makeAuthority();
  const server = await authority.issue({ role: 'server', dnsNames: ['pi1.home'], ipAddresses: ['127.0.0.1'] });
  const client = await authority.issue({ role: 'client', commonName: 'root' });
  pair = { cert: server.certificatePem, key: server.keyPem };
  credentials = { caPem: authority.caPem, certPem: client.certificatePem, keyPem: client.keyPem };
});

async function serve(...parameters: Parameters<typeof tlsServer>) {
  const server = await tlsServer(...parameters);
  onTestFinished(() => server.close());
  return { server, dial: () => dialDirectly('127.0.0.1', server.port, { timeoutMs: 3000 }) };
}
const at = (host: string) => ({ host, port: 2379, secure: true });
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

it.each([
  // Like etcd 3.4, which would ask again for its first choice.
  ['P-384:P-256', 'prime256v1'],
  ['X25519', 'X25519'],
  ['P-521', 'secp521r1'],
])('agrees with a server that offers %s on %s', async (ecdhCurve, name) => {
  const raw = await (await serve(pair, () => {}, { ecdhCurve })).dial();
  const { socket } = await openTls(raw, at('pi1.home'), getSecureContext(credentials), { ...OPTIONS, chain: [] });
  expect(socket.getEphemeralKeyInfo()).toMatchObject({ name });
  socket.destroy();
});

describe('the certificate of a server', () => {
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
