/** Connections to Vault, their errors and retries. All servers run on loopback. */

import { createServer, type RequestListener } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { createServer as createTcp } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { WizardError } from '../../../src/base/errors.ts';
import { subjectAltName } from '../../../src/pki/extension-builder.ts';
import { client, health, homeCa, homeCaFile, listening, lookup, makeKeyPair } from './connections.ts';
import { refusal } from './proxy.ts';
import { post } from './set-up.ts';
import { describeVault, type UnderTest, vaultUnderTest } from './under-test.ts';

const silent = async (): Promise<string> => `http://127.0.0.1:${await listening(createServer(() => undefined))}`;

it('errors omit secrets that a server repeats', async () => {
  const echo = createServer((request, response) => {
    let text = '';
    request.on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
    request.on('end', () => {
      response.statusCode = 400;
      response.end(JSON.stringify({ errors: [`${text} by ${request.headers['x-vault-token']}`] }));
    });
  });
  const made = client({ address: `http://127.0.0.1:${await listening(echo)}` });
  const body = { role_id: 'etcd-pi1', secret_id: 'hunter2', password: 'open sesame' };
  const error = await made
    .request({ method: 'POST', path: 'auth/approle/login', token: 's.secret', body })
    .catch((thrown: WizardError) => thrown);
  expect(error).toMatchObject({ why: expect.stringContaining('etcd-pi1') });
  const { message, why, next } = error as WizardError;
  expect([message, why, ...next].join('\n')).not.toMatch(/hunter2|open sesame|s\.secret/);
});

const redirectTo =
  (origin: string): RequestListener =>
  ({ url }, response) =>
    response.writeHead(307, { location: `${origin}${url}` }).end();
/** A server that fails its test when it is asked. */
async function unvisited(): Promise<string> {
  const asked = vi.fn();
  onTestFinished(() => expect(asked).not.toHaveBeenCalled());
  return `http://127.0.0.1:${await listening(createServer(asked))}`;
}

describe('the Vault client', () => {
  it('reports refused connections, unknown names and timeouts', async () => {
    await expect(health(client({ address: 'http://127.0.0.1:1' }))).rejects.toMatchObject({
      kind: 'refused',
      code: 'connect',
    });
    await expect(health(client({ address: 'http://vault.invalid:8200' }))).rejects.toMatchObject({
      kind: expect.stringMatching(/unresolved/),
    });
    await expect(health(client({ address: await silent() }, { timeouts: { request: 150 } }))).rejects.toMatchObject({
      kind: 'timeout',
      code: 'timeout',
    });
  });

  it('reports servers that are not Vault', async () => {
    const page = await listening(createServer((_request, response) => response.end('<html>Welcome to nginx</html>')));
    await expect(health(client({ address: `http://127.0.0.1:${page}` }))).rejects.toMatchObject({
      kind: 'not-vault',
      why: expect.stringContaining('non-JSON'),
    });
    const ssh = await listening(createTcp((socket) => socket.end('SSH-2.0-OpenSSH_9.2\r\n')));
    await expect(health(client({ address: `http://127.0.0.1:${ssh}` }))).rejects.toMatchObject({ kind: 'not-vault' });
    const endless = await listening(
      createServer((_request, response) => {
        const more = () => void (response.destroyed || response.write('x'.repeat(65536), () => setImmediate(more)));
        more();
      }),
    );
    await expect(health(client({ address: `http://127.0.0.1:${endless}` }))).rejects.toMatchObject({
      kind: 'not-vault',
      why: expect.stringContaining('endless response'),
    });
    const cut = await listening(createTcp((socket) => socket.once('data', () => socket.destroy())));
    await expect(health(client({ address: `http://127.0.0.1:${cut}` }))).rejects.toMatchObject({ kind: 'closed' });
  });

  it('follows redirects only within the same origin', async () => {
    const other = await unvisited();
    const address = `http://127.0.0.1:${await listening(createServer(redirectTo(other)))}`;
    await expect(lookup(client({ address }))).rejects.toMatchObject({
      kind: 'redirect',
      message: `Vault at ${address} redirects to ${other}.`,
      next: expect.arrayContaining([`ca.vault.address: ${other}`]),
    });

    let asked = 0;
    const round = await listening(
      createServer((request, response) => {
        asked += 1;
        if (request.url?.startsWith('/v1/auth')) response.writeHead(307, { location: '/v1/moved' }).end();
        else response.end(JSON.stringify({ data: { token: request.headers['x-vault-token'] } }));
      }),
    );
    expect((await lookup(client({ address: `http://127.0.0.1:${round}` }), 'mine')).data).toEqual({ token: 'mine' });
    expect(asked).toBe(2);
  });

  it('refuses redirect loops and redirects to plain HTTP', async () => {
    const loop = await listening(
      createServer((_request, response) => response.writeHead(307, { location: '/v1/again' }).end()),
    );
    await expect(lookup(client({ address: `http://127.0.0.1:${loop}` }))).rejects.toMatchObject({ kind: 'not-vault' });
    const tls = await makeKeyPair({ issuer: homeCa, extensions: [subjectAltName([], ['127.0.0.1'])] });
    const secure = await listening(createSecureServer(tls, redirectTo(await unvisited())));
    await expect(lookup(client({ address: `https://127.0.0.1:${secure}`, caFile: homeCaFile }))).rejects.toMatchObject({
      kind: 'redirect',
      why: expect.stringContaining('does not use TLS'),
    });
  });

  it('stops at once when interrupted', async () => {
    const controller = new AbortController();
    const asked = lookup(client({ address: await silent() }, { signal: controller.signal }));
    setTimeout(() => controller.abort(), 30);
    await expect(asked).rejects.toMatchObject({ code: 'interrupted' });
  });
});

describeVault('the Vault client', () => {
  let vault: UnderTest;
  beforeAll(async () => {
    vault = await vaultUnderTest();
  });
  afterAll(() => vault.end());
  afterEach(() => {
    vault.proxy.intercept = undefined;
    vault.proxy.passed.length = 0;
  });
  const statuses = () => vault.proxy.passed.map(({ status }) => status);
  const refuseFirst = (status: 412 | 503, times: number) => {
    const words = { 412: 'required index state not present', 503: 'overloaded, try again later' }[status];
    vault.proxy.intercept = (_request, pass) => (times-- > 0 ? refusal(status, words) : pass());
  };

  it('waits out a rate limit', async () => {
    await vault.steps([post('sys/quotas/rate-limit/few', { path: 'auth/token', rate: 1, interval: '1s' })]);
    const made = client(vault);
    for (let count = 0; count < 2; count += 1) await lookup(made, vault.token);
    await vault.steps([{ method: 'DELETE', path: 'sys/quotas/rate-limit/few' }]);
    expect(statuses()).toEqual([200, 429, 200]);
  });

  it.each([412, 503] as const)('repeats a request that is refused for a moment (%d)', async (status) => {
    refuseFirst(status, 2);
    await lookup(client(vault), vault.token);
    expect(statuses()).toEqual([status, status, 200]);
  });

  it('tells the user why it waits, and can be interrupted then', async () => {
    refuseFirst(503, 99);
    const controller = new AbortController();
    const reports: string[] = [];
    const report = (text: string) => {
      reports.push(text);
      controller.abort();
    };
    const asked = lookup(client(vault, { signal: controller.signal, report }));
    await expect(asked).rejects.toMatchObject({ code: 'interrupted' });
    expect(reports).toEqual([
      expect.stringMatching(/^Vault at http\S+ is overloaded .*try again later.*; retrying\.$/),
    ]);
    expect(statuses()).toHaveLength(4);
  });

  it('does not wait for a sealed Vault', async () => {
    const error = await vault.whileSealed(() => lookup(client(vault)).catch((thrown: unknown) => thrown));
    expect(error).toMatchObject({ kind: 'sealed' });
    expect(statuses()).toEqual([503]);
  });
});
