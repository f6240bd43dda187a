/** A client that dials another port than the member's. The member, the other servers and the discovery are fakes. */

import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import type { AddressInfo, Server } from 'node:net';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readClientConfigs } from '../../../src/doctor/client/read/index.ts';
import { listOutcomes } from '../../../src/doctor/client/run-checks.ts';
import type { ClientConfig } from '../../../src/doctor/client/types.ts';
import { testClient } from '../../../src/doctor/gather/client-check/index.ts';
import { createLocalHost } from '../../../src/doctor/gather/client-check/local-host.ts';
import { Home } from '../../support/home.ts';
import { Certificates } from '../clients/certificates.ts';
import { NO_SCRIPTS } from './no-scripts.ts';

const { path: folder } = new Home();
const certificates = new Certificates(join(folder, 'certificates'));

type Handler = (request: Http2ServerRequest, response: Http2ServerResponse) => void;

const likeEtcd: Handler = (request, response) => {
  if (request.method !== 'POST') return void response.end('{"health":"true"}');
  response.writeHead(200, { 'content-type': 'application/grpc', 'grpc-status': '7' }).end();
};
const withStatus =
  (status: number): Handler =>
  (_, response) =>
    void response.writeHead(status).end('{"error":"no"}');

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

async function serveTls(issuer: 'root' | 'other-root', handler: Handler, rejectUnauthorized = false) {
  const pair = await certificates.issue('server', { issuer, subject: '/CN=a', sans: ['IP:127.0.0.1'], isEcdsa: true });
  const tls = { cert: pair.certificate, key: pair.key, requestCert: true, rejectUnauthorized };
  return listen(createSecureServer({ ...tls, allowHTTP1: true }, handler));
}

const servePlain = (handler: Handler) => listen(createServer(handler as never));

/** @returns the first failure, and whether its fix moves the client to the member's port */
async function diagnose(command: string, port: number, { hasMember = true, isFile = false } = {}) {
  const memberPort = await serveTls('root', likeEtcd);
  const line = `${command} --cacert ${await certificates.findCa('root')}`.replace('URL', `https://127.0.0.1:${port}`);
  const scripts = {
    findUse: async () => ({}),
    findEtcds: async () => ({
      etcds: hasMember
        ? [{ isRunning: true, urlsByFlag: { 'listen-client-urls': [`https://127.0.0.1:${memberPort}`] } }]
        : [],
    }),
  };
  const host = { ...createLocalHost({ HOME: folder }, scripts as never), ...scripts };
  const file = isFile ? join(folder, 'job.sh') : undefined;
  if (file !== undefined) await writeFile(file, line);
  const config = readClientConfigs(line)[0] as ClientConfig;
  const test = await testClient({ host, config, file, user: host.login, signal: AbortSignal.timeout(20_000) });
  const failure = listOutcomes(test)[0]?.failure;
  return [failure?.id, failure?.fix.change?.endpoint?.port === memberPort];
}

const ETCDCTL = 'etcdctl get a --endpoints URL';
const CURL = 'curl URL/health';

it.each([
  ['a server with another CA', ETCDCTL, () => serveTls('other-root', withStatus(403))],
  ['a server with another CA, for curl', CURL, () => serveTls('other-root', withStatus(403))],
  ['a server with etcd’s CA', ETCDCTL, () => serveTls('root', withStatus(404))],
  ['a server without TLS', ETCDCTL, () => servePlain(withStatus(404))],
  ['a server that refuses the handshake', ETCDCTL, () => serveTls('other-root', withStatus(403), true)],
])('moves a client from %s to the member’s port', async (_, command, serve) => {
  expect(await diagnose(command, await serve())).toEqual(['listens-elsewhere', true]);
});

it.each([
  ['has a CA of its own', ETCDCTL, () => serveTls('other-root', likeEtcd), 'wrong-ca'],
  ['has no TLS', CURL, () => servePlain(likeEtcd), 'tls-to-http-port'],
  ['wants a password', CURL, () => serveTls('root', withStatus(401)), 'request-wrong'],
  ['wants a certificate', ETCDCTL, () => serveTls('root', likeEtcd, true), 'client-without-certificate'],
  ['works', CURL, () => serveTls('root', likeEtcd), undefined],
])('leaves a client on a proxy that %s', async (_, command, serve, id) => {
  expect(await diagnose(command, await serve())).toEqual([id, false]);
});

it('does not ask for a client certificate if the server’s ciphers do not fit its key', async () => {
  const pair = await certificates.issue('server', { issuer: 'root', subject: '/CN=a', isEcdsa: true });
  const tls = { cert: pair.certificate, key: pair.key, ciphers: 'ECDHE-RSA-AES128-GCM-SHA256' };
  const port = await listen(createSecureServer({ ...tls, maxVersion: 'TLSv1.2' }, likeEtcd));
  expect(await diagnose(ETCDCTL, port, { hasMember: false })).toEqual(['no-common-version', false]);
});

it('does not edit a file if the server may be a proxy', async () => {
  const port = await serveTls('other-root', likeEtcd, true);
  expect(await diagnose(ETCDCTL, port, { isFile: true })).toEqual(['listens-elsewhere', false]);
});

it('does not blame the port of a host without a known member', async () => {
  const port = await serveTls('other-root', withStatus(403));
  expect(await diagnose(ETCDCTL, port, { hasMember: false })).toEqual(['wrong-ca', false]);
});

it('gives python-etcd3 a CA file, without which it ignores its certificate', async () => {
  const port = await serveTls('root', likeEtcd);
  const pair = await certificates.issue('client', { subject: '/CN=app', isEcdsa: true });
  const path = join(folder, 'app.pem');
  await writeFile(path, pair.certificate + pair.key);
  const call = `etcd3.client(host="127.0.0.1", port=${port}, cert_cert="${path}", cert_key="${path}")`;
  const host = { ...createLocalHost({ HOME: folder }, NO_SCRIPTS), findEtcds: async () => ({ etcds: [] }) };
  const config = readClientConfigs(call)[0] as ClientConfig;
  const test = await testClient({ host, config, user: host.login, signal: AbortSignal.timeout(20_000) });
  expect(listOutcomes(test)[0]?.failure).toMatchObject({
    id: 'http-to-tls-port',
    fix: { change: { ca: expect.any(String) } },
  });
});
