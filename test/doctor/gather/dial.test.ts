/** Ports that are no etcd or stop answering, as fake connections. */
import { Duplex } from 'node:stream';
import { describe, expect, it, vi } from 'vitest';
import { inspectPort } from '../../../src/doctor/gather/dial.ts';

const HTTP = 'HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n';
const SILENT = 'accepts connections but does not respond';

/** An answer for each connection, which closes then; null: it stays silent. */
it.each<[string, string, (string | null)[], object, string]>([
  [
    'an invalid handshake',
    'https',
    ['\x16\x03\x03\0\x09'],
    { stage: 'tls', code: 'CUT_OFF' },
    'sends an endless or invalid handshake and is not etcd',
  ],
  [
    'silence',
    'https',
    [null, null],
    { stage: 'tls', code: 'ETIMEDOUT', plain: 'silent' },
    `${SILENT}: etcd may be waiting for its peers (no quorum yet), or something else is listening`,
  ],
  ['silence', 'http', [null, null], { stage: 'plain', code: 'ETIMEDOUT', plain: 'silent' }, SILENT],
  [
    'half an answer',
    'http',
    [HTTP, HTTP],
    { stage: 'http', code: 'ERR_CUT_OFF', plain: 'http' },
    'sent an incomplete response',
  ],
])('reports %s at an %s URL, and closes every connection', async (_, scheme, answers, expected, said) => {
  const opened: Duplex[] = [];
  const dial = async () => {
    const parts = [answers[opened.length] ?? []].flat().flatMap((answer) => [answer, null]);
    const connection: Duplex = new Duplex({
      read() {},
      write(_chunk, _encoding, done) {
        done();
        setImmediate(() => parts.splice(0).map((part) => connection.push(part)));
      },
    });
    opened.push(connection);
    return connection;
  };
  const target = { from: 'pi1', to: 'pi2', port: 'client' as const, url: `${scheme}://pi2:2379` };
  // Only silence has to end by the timeout.
  const timeouts = { tls: answers.includes(null) ? 1 : 5000 };
  expect(await inspectPort(target, { credentials: {}, dial, timeouts })).toEqual([
    {
      ...target,
      ...expected,
      certificate: 'none',
      chain: [],
      said: `pi2 port 2379 ${said}`,
      tookMs: expect.any(Number),
    },
  ]);
  expect(opened.map(({ destroyed }) => destroyed)).toEqual(answers.map(() => true));
});

describe('inspectPort', () => {
  const target = { from: 'pi1', to: 'pi2', url: 'https://pi2:2379' };
  const answering =
    (answer: string, written: string[] = []) =>
    async () => {
      const connection: Duplex = new Duplex({
        read() {},
        write(chunk, _encoding, done) {
          written.push(String(chunk));
          done();
          setImmediate(() => connection.push(answer, 'latin1') && connection.push(null));
        },
      });
      return Object.assign(connection, { remoteAddress: '10.0.0.2' });
    };

  it.each([
    ['client', undefined, 'client'],
    ['peer', undefined, 'none'],
    ['client', ['none'], 'none'],
    ['peer', ['client'], 'client'],
  ] as const)(
    'reports a %s port without TLS, tried with %j, for the certificate %s',
    async (port, certificates, certificate) => {
      const written: string[] = [];
      const options = {
        credentials: { certPem: 'a' },
        dial: answering(HTTP, written),
        ...(certificates && { certificates }),
      };
      expect(await inspectPort({ ...target, port }, options)).toMatchObject([
        { certificate, code: 'NOT_TLS', address: '10.0.0.2' },
      ]);
      expect(written.at(-1)).toBe('GET /version HTTP/1.1\r\nHost: pi2\r\nConnection: close\r\n\r\n');
    },
  );

  it('dials nothing once it is aborted', async () => {
    const dial = vi.fn(answering(HTTP));
    const signal = AbortSignal.abort(new Error('enough'));
    await expect(inspectPort({ ...target, port: 'client' }, { credentials: {}, dial, signal })).rejects.toThrow(
      'enough',
    );
    expect(dial).not.toHaveBeenCalled();
  });
});
