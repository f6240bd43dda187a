/** How the alert script talks to alert services, with real curl. */
import { once } from 'node:events';
import { readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { run } from '../../../setup/process.ts';
import { at, setUp } from './watching-hosts.ts';

const hasPrograms = (await run('sh', ['-c', 'command -v curl && command -v openssl'])).code === 0;
describe.skipIf(!hasPrograms)('a webhook', () => {
  let server: Server;
  let seen: string[] = [];
  /** Fakes of Discord, Slack and Gotify, as they document their incoming webhooks. */
  const answer = (path: string, type: string | undefined, body: string): [status: number, text: string] => {
    if (type !== 'application/json') return [400, 'invalid_payload'];
    const { content, message, ...fields }: Record<string, string | undefined> = JSON.parse(body);
    if (path === '/api/webhooks/1/token')
      return content && content.length <= 2000 ? [204, ''] : [400, '{"code": 50035}'];
    if (path === '/services/T0/B0/token') return fields.text ? [200, 'ok'] : [400, 'no_text'];
    if (path === '/message?token=app') return message ? [200, '{}'] : [400, '{"errorCode": 400}'];
    return [path === '/moved/token' ? 308 : 404, ''];
  };
  beforeAll(async () => {
    server = createServer(async (request, response) => {
      const { method, url = '', headers } = request;
      const body = await text(request);
      const [status, said] = method === 'POST' ? answer(url, headers['content-type'], body) : [405, ''];
      if (method === 'POST') seen.push(`${status} ${body}`);
      response.writeHead(status, status === 308 ? { location: `https://hooks.example${url}` } : {}).end(said);
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
  });
  afterAll(() => server.close());

  it.each([
    ['/api/webhooks/1/token', 204],
    ['/services/T0/B0/token', 200],
    ['/message?token=app', 200],
    ['/services/T0/B0/wrong', 404],
    ['/moved/token', 308],
  ])('of Discord, Slack or Gotify at %s answers %i', async (path, status) => {
    await setUp('webhook');
    seen = [];
    const { port } = server.address() as AddressInfo;
    await writeFile(at('pi1/notify/secret'), `http://127.0.0.1:${port}${path}`);
    const { code, stderr } = await run('sh', [at('pi1/notify/watch.sh'), 'first']);
    expect(seen).toEqual([expect.stringMatching(new RegExp(`^${status} .*"homelab: pi1 can send you alerts\\.`))]);
    expect(code, stderr).toBe(status < 300 ? 0 : 1);
    expect(stderr).not.toContain('token');
    if (status === 308) expect(stderr).toContain('it redirects to https://hooks.example (HTTP 308)');
  });
});

describe.skipIf(!hasPrograms).each([
  ['ntfy', '/homelab', '/v1/account'],
  ['matrix', '/!room:home', '/_matrix/client/v3/account/whoami'],
])('the login to %s', (service, path, loginPath) => {
  let token = 'tk_1';
  let requests: string[] = [];
  const server = createServer(({ method, url, headers }, response) => {
    requests.push(`${method} ${url}`);
    response.writeHead(headers.authorization === `Bearer ${token}` ? 200 : 401).end();
  });
  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
  afterAll(() => server.close());

  it('is checked daily without a message, and reported once it has expired', async () => {
    await setUp(`${service}:http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`);
    await writeFile(at('pi1/notify/secret'), 'tk_\n1');
    // Only the members stay fake.
    const curl = `#!/bin/sh\ncase $* in *--cacert*) exit 7 ;; esac\nPATH='${process.env.PATH}' exec curl "$@"\n`;
    await writeFile(at('programs/curl'), curl);
    const watch = async (...args: string[]) => {
      requests = [];
      await rm(at('pi1/memory/state'), { force: true });
      await rm(at('pi1/notify/state'), { force: true });
      await run('sh', [at('pi1/notify/watch.sh'), ...args], { env: { PATH: `${at('programs')}:${process.env.PATH}` } });
      return readFile(at('pi1/notify/last'), 'utf8');
    };
    expect(await watch('first')).toMatch(/^ok /);
    token = 'another';
    expect([await watch(), requests]).toEqual([expect.stringMatching(/^ok /), []]);
    const yesterday = new Date(Date.now() - 25 * 3600_000);
    await utimes(at('pi1/memory/login'), yesterday, yesterday);
    const FAILED = expect.stringMatching(/^failed \d+ The login to the alert service failed: .* 401/);
    expect([await watch(), requests]).toEqual([FAILED, [`GET ${loginPath}`]]);
    expect([await watch(), requests]).toEqual([FAILED, []]);
    token = 'tk_1';
    expect([await watch('first'), requests]).toEqual([expect.stringMatching(/^ok /), [`GET ${loginPath}`]]);
  });
});
