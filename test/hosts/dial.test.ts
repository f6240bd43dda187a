import { getEventListeners } from 'node:events';
import { type AddressInfo, createServer, Socket } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { classifyDialFailure, dialDirectly, toDialError } from '../../src/hosts/dial.ts';
import { DialError } from '../../src/hosts/transport.ts';

describe('toDialError', () => {
  it('leaves out the unbound end of the socket', () => {
    const error = Object.assign(new Error('connect EHOSTUNREACH 10.0.11.1:22 - Local (0.0.0.0:0)'), {
      code: 'EHOSTUNREACH',
    });
    expect(toDialError(error)).toMatchObject({ reason: 'unreachable', message: 'connect EHOSTUNREACH 10.0.11.1:22' });
  });

  it.each([
    [Object.assign(new Error('x'), { code: 'ECONNREFUSED' }), 'refused'],
    [Object.assign(new Error('x'), { code: 'EAI_AGAIN' }), 'unresolved'],
    [Object.assign(new Error('x'), { code: 'EPIPE' }), 'closed'],
    [new Error('x'), 'closed'],
    [new DialError('timeout', 'x'), 'timeout'],
  ])('knows the reason of %o: %s', (error, reason) => {
    expect(toDialError(error)).toMatchObject({ reason, message: 'x' });
  });

  it('takes anything that was thrown', () => {
    expect(toDialError('odd')).toMatchObject({ reason: 'closed', message: 'odd' });
    expect(toDialError(undefined)).toMatchObject({ reason: 'closed', message: 'undefined' });
  });
});

describe('dialDirectly', () => {
  const server = createServer((socket) => socket.end('hello'));
  beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
  afterAll(() => void server.close());
  const dial = (signal?: AbortSignal) =>
    dialDirectly('127.0.0.1', (server.address() as AddressInfo).port, { signal, timeoutMs: 2000 });

  it('opens a connection, which an interruption no longer ends', async () => {
    const controller = new AbortController();
    const socket = await dial(controller.signal);
    controller.abort();
    expect(String(await socket.toArray())).toBe('hello');
  });

  it('is interrupted before and while it dials', async () => {
    const controller = new AbortController();
    const dialling = dial(controller.signal);
    controller.abort();
    for (const each of [dialling, dial(controller.signal)])
      await expect(each).rejects.toMatchObject({ reason: 'closed', message: 'interrupted' });
  });
});

describe('dialDirectly with a fake socket that sends nothing', () => {
  let socket: Socket;
  beforeEach(() => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    vi.spyOn(Socket.prototype, 'connect').mockImplementationOnce(function (this: Socket) {
      socket = this;
      return this;
    });
  });
  afterEach(() => {
    vi.useRealTimers();
    vi.restoreAllMocks();
  });

  it.each([
    ['127.0.0.1', 'nothing', 'timeout'],
    ['localhost', 'nothing', 'unresolved'],
    ['localhost', 'lookup', 'timeout'],
  ])('gives up %s after %s and five seconds: %s', async (host, event, reason) => {
    const failed = dialDirectly(host, 1).catch((error: unknown) => error);
    socket.emit(event);
    vi.advanceTimersByTime(5000);
    expect(socket.destroyed).toBe(true);
    expect(await failed).toMatchObject({ name: 'DialError', reason, message: 'no answer within 5 s' });
  });

  it.each(['connect', 'error'])('leaves no timer or listener behind after "%s"', async (event) => {
    const { signal } = new AbortController();
    const dialled = dialDirectly('127.0.0.1', 1, { signal }).catch(() => undefined);
    socket.emit(event, new Error('refused'));
    await dialled;
    expect([vi.getTimerCount(), socket.listenerCount('error'), getEventListeners(signal, 'abort')]).toEqual([0, 0, []]);
  });
});

describe('a host that opens no connection for this machine', () => {
  // Reasons of RFC 4254, 5.1: 1 prohibited, 2 connect failed, 3 unknown type of channel.
  it.each([
    ['(SSH) Channel open failure: open failed', 1, 9, 'prohibited'],
    ['(SSH) Channel open failure: unknown channel type', 3, 9, 'prohibited'],
    ['Connection refused', 2, 9000, 'refused'],
    ['Connection timed out', 2, 9, 'timeout'],
    ['No route to host', 2, 9, 'unreachable'],
    ['Name or service not known', 2, 9, 'unresolved'],
    // Dropbear names no reason.
    ['', 2, 2499, 'refused'],
    ['', 2, 2500, 'timeout'],
    ['Connection refused', undefined, 9, 'closed'],
  ])('said %j (%s) after %d ms: %s', (message, reason, elapsedMs, expected) => {
    expect(classifyDialFailure({ message, reason }, elapsedMs)).toBe(expected);
  });
});
