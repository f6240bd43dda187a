import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { SHORTEST_TIMEOUT_MS } from './limits.ts';

describe('a server on another loopback address', () => {
  async function serve(host: string, port = 0) {
    const server = createServer((socket) => socket.end(host));
    onTestFinished(() => void server.close());
    await once(server.listen(port, host), 'listening');
    return { server, port: (server.address() as AddressInfo).port };
  }
  const ask = (host: string, port: number) => text(connect(port, host)).catch(({ code }) => code);

  it('shares its port number with other addresses, and is reached only at its own', async () => {
    const { port } = await serve('127.0.0.2');
    await serve('127.0.0.3', port);
    const answers = await Promise.all([1, 2, 3, 4].map((last) => ask(`127.0.0.${last}`, port)));
    expect(answers).toEqual(['ECONNREFUSED', '127.0.0.2', '127.0.0.3', 'ECONNREFUSED']);
  });

  it('really uses 127.0.0.1', async () => {
    const { server, port } = await serve('127.0.0.2');
    const [[socket]] = await Promise.all([once(server, 'connection'), ask('127.0.0.2', port)]);
    expect(socket.localAddress).toBe('127.0.0.1');
  });

  it('holds its port until it closes', async () => {
    const { server, port } = await serve('127.0.0.2');
    await expect(serve('127.0.0.2', port)).rejects.toMatchObject({ code: 'EADDRINUSE' });
    server.close();
    expect(await ask('127.0.0.2', port)).toBe('ECONNREFUSED');
    await serve('127.0.0.2', port);
  });
});

describe('a timeout', () => {
  const blockThread = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, SHORTEST_TIMEOUT_MS + 10);
  async function runDueTimers() {
    // The second turn of the event loop has passed its timers.
    for (const _turn of [1, 2]) await new Promise(setImmediate);
  }

  it('does not expire while the thread is busy, but once it waits', async () => {
    const signal = AbortSignal.timeout(SHORTEST_TIMEOUT_MS);
    blockThread();
    await runDueTimers();
    expect(signal.aborted).toBe(false);
    await once(signal, 'abort');
    expect(signal.reason.name).toBe('TimeoutError');
  });

  it('can be cleared after it was extended', async () => {
    let hasExpired = false;
    const timer = setTimeout(() => {
      hasExpired = true;
    }, SHORTEST_TIMEOUT_MS);
    blockThread();
    await runDueTimers();
    clearTimeout(timer);
    await new Promise((resolve) => setTimeout(resolve, SHORTEST_TIMEOUT_MS));
    expect(hasExpired).toBe(false);
  });
});
