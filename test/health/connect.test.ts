/** Addresses, and fake connections that come late or answer in another protocol. */
import { Duplex } from 'node:stream';
import { expect, it } from 'vitest';
import { guessProtocol, openTcp, parseAddress, readFirstBytes, TIMEOUTS } from '../../src/etcd-client/connect.ts';
import { dialDirectly } from '../../src/hosts/dial.ts';
import { DialError } from '../../src/hosts/transport.ts';
import { makeAuthority } from './cluster.ts';
import { tlsServer } from './servers.ts';

const PLAIN = { host: '127.0.0.1', port: 2379, secure: false };

/** Answers the first request, and closes. */
const fakeConnection = (answer = '') =>
  new Duplex({
    read() {},
    write(_chunk, _encoding, done) {
      this.push(answer);
      this.push(null);
      done();
    },
  });

it.each([
  ['https://[fd00::1]:2379', { host: 'fd00::1', port: 2379, secure: true }],
  ['https://pi1', { host: 'pi1', port: 443, secure: true }],
  ['http://pi1', { host: 'pi1', port: 80, secure: false }],
])('reads the address of %s', (url, address) => expect(parseAddress(url)).toEqual(address));

it.each(['10.0.0.1:2379', 'pi1:2379', 'unix://etcd'])('refuses %s as an endpoint', async (url) => {
  await expect(async () => parseAddress(url)).rejects.toMatchObject({
    stage: 'dns',
    kind: 'unresolved',
    message: `"${url}" is no endpoint; expected something like https://10.0.0.1:2379`,
  });
});

it('closes a connection that comes after its timeout', async () => {
  let arrive = (_: Duplex) => {};
  const opening = new Promise<Duplex>((resolve) => {
    arrive = resolve;
  });
  await expect(openTcp(PLAIN, { ...TIMEOUTS, connect: 1 }, () => opening)).rejects.toMatchObject({
    stage: 'tcp',
    kind: 'timeout',
    code: 'ETIMEDOUT',
  });
  arrive(fakeConnection());
  expect((await opening).destroyed).toBe(true);
});

it.each<[string, string[], boolean?]>([
  ['tls', ['\x15\x03\x01']],
  ['tls', ['HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.']],
  ['http', ['HTTP/1.0 200 OK']],
  ['unknown', ['SSH-2.0']],
  ['unknown', [''], true],
  ['unknown', ['', '']],
  ['unknown', ['', 'refused']],
  ['unknown', ['refused']],
])('guesses %s from the connections %j', async (expected, answers, secure = false) => {
  let dials = 0;
  const dial = async () => {
    const answer = answers[dials++];
    if (answer === 'refused') throw new DialError('refused', 'connection refused');
    return fakeConnection(answer);
  };
  expect([await guessProtocol({ ...PLAIN, secure }, TIMEOUTS, dial), dials]).toEqual([expected, answers.length]);
});

it('guesses TLS of a port that closes at plain text, and then presents an unknown certificate', async () => {
  const { certificatePem: cert, keyPem: key } = await (await makeAuthority()).issue({
    role: 'server',
    ipAddresses: ['127.0.0.1'],
  });
  const server = await tlsServer({ cert, key }, () => {});
  const first = [fakeConnection()];
  const dial = async () => first.shift() ?? dialDirectly('127.0.0.1', server.port, { timeoutMs: 5000 });
  expect(await guessProtocol(PLAIN, TIMEOUTS, dial).finally(server.close)).toBe('tls');
});

it.each([
  ['abc', 3, 'enough'],
  ['abc', 4, 'closed'],
  [undefined, 1, 'silent'],
])('reads the first bytes %j, of which %i are wanted, and closes: %s', async (answer, wanted, ended) => {
  const raw = answer ? fakeConnection(answer) : new Duplex({ read() {}, write() {} });
  expect(await readFirstBytes(raw, '?', answer ? 5000 : 1, wanted)).toEqual({
    received: Buffer.from(answer ?? ''),
    ended,
  });
  expect(raw.destroyed).toBe(true);
});
