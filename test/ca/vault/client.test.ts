/** The client at a server that hangs, cuts connections, or asks it to wait. */

import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { WizardError } from '../../../src/base/errors.ts';
import { hideKnown } from '../../../src/base/secrets/known.ts';
import { type ClientOptions, VaultClient } from '../../../src/ca/vault/client.ts';
import { parseResponse } from '../../../src/ca/vault/http-request.ts';

type Answer = (response: ServerResponse, request: IncomingMessage) => unknown;
const well: Answer = (response) => response.end('{"data":{"a":1}}');
const cut: Answer = (response) => response.destroy();

/** @param answers one for each request, the last one for ever */
async function connect(answers: Answer[], options: Partial<ClientOptions> = {}) {
  const requests: IncomingMessage[] = [];
  const server = createServer((request, response) =>
    (answers[requests.push(request) - 1] ?? answers.at(-1))?.(response, request),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const client = new VaultClient(
    { address: `http://${address}/proxy/`, namespace: '/team/' },
    { signal: new AbortController().signal, now: Date.now, ...options },
  );
  onTestFinished(async () => {
    vi.useRealTimers();
    await client.close();
    server.close().closeAllConnections();
  });
  const get = () =>
    client.request({ method: 'GET', path: 'sys/health' }).then(
      ({ data }) => data,
      ({ message, why, next }: WizardError) => [message, why, ...next].join('\n').replaceAll(address, 'VAULT'),
    );
  return { client, get, requests };
}

it('a request has the path of the address, the namespace and the token', async () => {
  const { client, requests } = await connect([well]);
  await client.request({ method: 'POST', path: 'a', token: 's.Quitte-7-Kiesel', body: {} });
  await client.request({ method: 'LIST', path: 'b', isRootNamespace: true });
  const always = { accept: 'application/json', 'x-vault-request': 'true', connection: 'keep-alive' };
  const more = {
    'x-vault-token': 's.Quitte-7-Kiesel',
    'x-vault-namespace': 'team',
    'content-type': 'application/json',
  };
  expect(requests.map(({ method, url, headers: { host: _, ...headers } }) => [method, url, headers])).toEqual([
    ['POST', '/proxy/v1/a', { ...always, ...more, 'content-length': '2' }],
    ['GET', '/proxy/v1/b?list=true', always],
  ]);
});

it('a request is repeated once if a reused connection was closed before the answer', async () => {
  const { get, requests } = await connect([well, cut, well]);
  expect([await get(), await get(), requests.length]).toEqual([{ a: 1 }, { a: 1 }, 3]);
});

it('failures of a connection are explained as in client.txt', async () => {
  const half: Answer = (response) =>
    response.writeHead(200, { 'content-length': 99 }).write('{', () => response.destroy());
  const plain: Answer = (response) => response.writeHead(400).end('Client sent an HTTP request to an HTTPS server.\n');
  const cases: Record<string, Answer[]> = {
    'a new connection is cut': [cut],
    'a reused connection is cut, and the next one': [well, cut],
    'a reused connection is cut within the answer': [well, half],
    'no answer for 30 s': [() => vi.advanceTimersByTime(30_000)],
    'more than 4 MiB': [(response) => response.end(Buffer.alloc((4 << 20) + 1, ' '))],
    'a listener with TLS': [plain],
  };
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const texts: string[] = [];
  for (const [title, answers] of Object.entries(cases)) {
    const { get, requests } = await connect(answers);
    if (answers.length > 1) await get();
    const error = await get();
    texts.push(`=== ${title}\n${error}\nrequests: ${requests.length}\n`);
  }
  await expect(texts.join('\n').replace(/port (?!8200\b)\d+/, 'port PORT')).toMatchFileSnapshot('client.txt');
});

it('a Vault that limits requests is asked again, and the fourth wait is reported', async () => {
  const report = vi.fn();
  const busy =
    (seconds: number): Answer =>
    (response) =>
      response.writeHead(429, { 'retry-after': `${seconds}` }).end('{"errors":["rate limit quota exceeded"]}');
  const reportsBefore: number[] = [];
  const count =
    (answer: Answer): Answer =>
    (...both) =>
      reportsBefore.push(report.mock.calls.length) && answer(...both);
  const { client, get } = await connect([...[0, 0, 0, 3, 0].map(busy), well].map(count), { report });
  const real = setTimeout;
  const pauses: number[] = [];
  // Pauses pass at once; timeouts stay.
  const spy = vi
    .spyOn(globalThis, 'setTimeout')
    .mockImplementation(((run: () => void, ms: number) =>
      real(run, ms < 10_000 && pauses.push(ms) ? 0 : ms)) as typeof setTimeout);
  onTestFinished(() => spy.mockRestore());
  expect(await get()).toEqual({ a: 1 });
  expect(reportsBefore).toEqual([0, 0, 0, 0, 1, 1]);
  expect(report.mock.calls).toEqual([[`Vault at ${client.origin} is rate limiting requests; retrying.`]]);
  expect(pauses).toEqual([1000, 1000, 1000, 3000, 1000]);
});

describe('parseResponse', () => {
  it.each([
    [{}, {}],
    [{ date: new Date(60_000).toUTCString() }, { aheadMs: 58_500 }],
    [{ 'retry-after': '1' }, { retryMs: 1000 }],
    [{ 'retry-after': '11' }, { retryMs: 10_000 }],
    [{ 'retry-after': '0' }, {}],
    [{ 'x-vault-index': 'abc' }, { index: 'abc' }],
  ])('reads %j as %j', (headers, expected) => {
    const parsed = parseResponse(new URL('http://vault.example'), { status: 204, headers, text: '\n' }, 1000, 3000);
    expect(parsed).toStrictEqual({ status: 204, data: {}, errors: [], body: {}, ...expected });
  });
});

it('secrets of a request are hidden where a server repeats them', async () => {
  const { client } = await connect([well]);
  await client.request({
    method: 'POST',
    path: 'a',
    token: 's.Ahorn-1',
    body: { password: 'Ahorn-2', secret_id: 'Ahorn-3' },
  });
  expect(hideKnown('s.Ahorn-1 Ahorn-2 Ahorn-3', '*')).toBe('* * *');
});

it('a CA that is too new is waited for, until the user interrupts', async () => {
  const stop = new AbortController();
  const tooNew: Answer = (response) =>
    response.writeHead(400).end(JSON.stringify({ errors: ["notBefore before signer's notBefore"] }));
  const { get, requests } = await connect([tooNew], { signal: stop.signal });
  const real = setTimeout;
  const spy = vi.spyOn(globalThis, 'setTimeout').mockImplementation(((run: () => void, ms: number) => {
    if (ms < 10_000) setImmediate(() => stop.abort());
    return real(run, ms);
  }) as typeof setTimeout);
  const error = await get().finally(() => spy.mockRestore());
  expect([error, requests.length]).toEqual(['Interrupted.\n', 1]);
});
