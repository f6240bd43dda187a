/** What is read from a port's HTTP answers, over a fake connection that is a plain stream, as a channel of SSH is. */
import { Duplex } from 'node:stream';
import { expect, it } from 'vitest';
import { queryEtcd } from '../../../src/doctor/gather/exchange.ts';

const answer = (body: string, status = 200, more = '') =>
  `HTTP/1.1 ${status} X\r\n${more}Content-Length: ${body.length}\r\n\r\n${body}`;
const VERSION = answer('{"etcdserver":"3.5.16"}');
const SETTINGS = '\0\0\0\x04\0\0\0\0\0';

/** @param answers one for each request; null closes the connection. After them it is silent. */
async function query(port: 'client' | 'peer', answers: (string | (string | null)[])[], timeoutMs = 5000) {
  const asked: string[] = [];
  const socket = new Duplex({
    read() {},
    write(chunk: Buffer, _, done) {
      const [line] = /^(?:GET|POST) \S+/.exec(chunk.toString()) ?? [];
      const parts = line === undefined ? [] : [answers[asked.push(line) - 1] ?? []].flat();
      done();
      setImmediate(() => parts.map((part) => socket.push(part)));
    },
  });
  const found = await queryEtcd(socket, { host: 'pi1', port: 2379 }, port, timeoutMs).catch((error: unknown) => error);
  expect(socket.destroyed).toBe(true);
  return { found, asked };
}

it('asks a client port for its version, its health and its gateway', async () => {
  const version = answer('{"etcdserver":"3.5.16"}', 200, 'Date: Thu, 01 Jan 1970 00:00:07 GMT\r\n');
  const health = answer('{"health":"false","reason":"RAFT NO LEADER"}', 503);
  expect(
    await query('client', [version, health, answer('{"code":14,"message":"first","error":"second"}', 500)]),
  ).toEqual({
    asked: ['GET /version', 'GET /health', 'POST /v3/maintenance/status'],
    found: {
      stage: 'ok',
      answered: true,
      httpStatus: 200,
      serverDate: 7000,
      etcd: {
        version: '3.5.16',
        health: { status: 503, healthy: false, reason: 'RAFT NO LEADER' },
        gateway: { status: 500, code: 14, said: 'first' },
      },
    },
  });
});

it.each<[string, Parameters<typeof query>[1], object]>([
  [
    'a proxy that has a health but no version',
    [answer('', 404), answer('{"health":true}'), answer('{"code":"1","error":"second"}')],
    {
      stage: 'ok',
      httpStatus: 404,
      etcd: { health: { status: 200, healthy: true }, gateway: { status: 200, said: 'second' } },
    },
  ],
  [
    'another web server',
    [answer('<html>', 400), answer('null'), answer('7')],
    { stage: 'http', httpStatus: 400, etcd: { health: { status: 200 }, gateway: { status: 200 } } },
  ],
  [
    'a server that closes after its version',
    [[VERSION.replace('\r\n', '\r\nConnection: close\r\n'), null]],
    { stage: 'ok', httpStatus: 200, etcd: { version: '3.5.16', health: { status: 0 } } },
  ],
  ['a port that speaks only gRPC', [SETTINGS], { stage: 'ok', etcd: { grpcOnly: true } }],
])('reads %s', async (_, answers, expected) => {
  expect((await query('client', answers)).found).toEqual({ answered: true, ...expected });
});

it.each<[string, string, object[] | undefined]>([
  [
    'ids beyond the safe integers',
    answer('[{"id":18446744073709551615,"name":"a","peerURLs":["u"]},{"id": 10}]'),
    [
      { id: 'ffffffffffffffff', name: 'a', peerUrls: ['u'] },
      { id: 'a', name: '', peerUrls: [] },
    ],
  ],
  [
    'at most 100 entries, of any kind',
    answer(JSON.stringify(Array(101).fill(null))),
    Array(100).fill({ id: '', name: '', peerUrls: [] }),
  ],
  [
    'the beginning of long values',
    answer(JSON.stringify([{ name: 'n'.repeat(501), peerURLs: Array(11).fill('u') }])),
    [{ id: '', name: 'n'.repeat(500), peerUrls: Array(10).fill('u') }],
  ],
  ['an id that is no number', answer('[{"id":"8e9e05c52164694d","name":"a"}]'), [{ id: '', name: 'a', peerUrls: [] }]],
  ['nothing from an object', answer('{}'), undefined],
  ['nothing from an error', answer('[]', 399), undefined],
])('reads the members of a peer port: %s', async (_, given, members) => {
  const { found, asked } = await query('peer', [given.replace('\r\n', '\r\nX-Etcd-Cluster-ID: c1\r\n')]);
  expect(found).toEqual({
    stage: 'ok',
    answered: true,
    httpStatus: expect.any(Number),
    etcd: { clusterId: 'c1', members },
  });
  expect(asked).toEqual(['GET /members']);
});

it.each<[string, 'client' | 'peer', Parameters<typeof query>[1], number?]>([
  ['ETIMEDOUT', 'client', [], 1],
  ['ERR_CUT_OFF', 'client', [[VERSION.slice(0, -1), null]]],
  ['ERR_TOO_LARGE', 'client', [answer('x'.repeat(65_537))]],
  ['HPE_INVALID_CONSTANT', 'client', ['SSH-2.0-OpenSSH\r\n']],
  ['HPE_INVALID_CONSTANT', 'peer', [SETTINGS]],
])('fails with %s at the first answer of a %s port', async (code, port, answers, timeoutMs) => {
  expect((await query(port, answers, timeoutMs)).found).toMatchObject({ code });
});
