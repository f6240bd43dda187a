import { type AddressInfo, createServer } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { classifyDialFailure, dialDirectly, toDialError } from '../../src/hosts/dial.ts';

describe('toDialError', () => {
  it('leaves out the unbound end of the socket', () => {
    const error = Object.assign(new Error('connect EHOSTUNREACH 10.0.11.1:22 - Local (0.0.0.0:0)'), {
      code: 'EHOSTUNREACH',
    });
    expect(toDialError(error)).toMatchObject({ reason: 'unreachable', message: 'connect EHOSTUNREACH 10.0.11.1:22' });
  });
});

describe('dialDirectly', () => {
  const server = createServer((socket) => socket.end('hello'));
  beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
  afterAll(() => void server.close());
  const dial = (signal?: AbortSignal) =>
    dialDirectly('127.0.0.1', (server.address() as AddressInfo).port, { signal, timeoutMs: 2000 });

  it('is interrupted before and while it dials', async () => {
    const controller = new AbortController();
    const dialling = dial(controller.signal);
    controller.abort();
    for (const each of [dialling, dial(controller.signal)])
      await expect(each).rejects.toMatchObject({ reason: 'closed', message: 'interrupted' });
  });
});

describe('a channel that a host refuses to open', () => {
  // Reasons of RFC 4254, 5.1: 1 prohibited, 2 connect failed, 3 unknown type of channel.
  it.each([
    ['(SSH) Channel open failure: open failed', 1, 9, 'prohibited'],
    ['(SSH) Channel open failure: unknown channel type', 3, 9, 'prohibited'],
    ['Connection refused', 2, 9000, 'refused'],
    ['Connection timed out', 2, 9, 'timeout'],
    ['Operation timed out', 2, 9, 'timeout'],
    ['No route to host', 2, 9, 'unreachable'],
    ['Name or service not known', 2, 9, 'unresolved'],
    ['Name does not resolve', 2, 9, 'unresolved'],
    ['Temporary failure in name resolution', 2, 9, 'unresolved'],
    // Dropbear names no reason.
    ['', 2, 2499, 'refused'],
    ['', 2, 2500, 'timeout'],
    ['Connection refused', undefined, 9, 'closed'],
  ])('with the message %j (reason %s) after %d ms counts as %s', (message, reason, elapsedMs, expected) => {
    expect(classifyDialFailure({ message, reason }, elapsedMs)).toBe(expected);
  });
});
