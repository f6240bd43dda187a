/** TCP connections from this machine, and from a host: direct-tcpip channels of its SSH connection (RFC 4254, 7.2). */

import { connect, isIP, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { Client } from 'ssh2';
import { cleanLine } from '../base/clean.ts';
import { t } from '../base/language.ts';
import { DialError } from './transport.ts';

const REASONS: Record<string, DialError['reason']> = {
  ECONNREFUSED: 'refused',
  ETIMEDOUT: 'timeout',
  EHOSTUNREACH: 'unreachable',
  EHOSTDOWN: 'unreachable',
  ENETUNREACH: 'unreachable',
  ENETDOWN: 'unreachable',
  EADDRNOTAVAIL: 'unreachable',
  ENOTFOUND: 'unresolved',
  EAI_AGAIN: 'unresolved',
};

export function toDialError(error: unknown): DialError {
  if (error instanceof DialError) return error;
  const { code, message: full = String(error) } = (error ?? {}) as { code?: unknown; message?: string };
  // Node adds the unbound end of the socket, " - Local (0.0.0.0:0)", which says nothing.
  const message = full.replace(/ - Local \([^)]*\)$/, '');
  return typeof code === 'string'
    ? new DialError(REASONS[code] ?? 'closed', message, code)
    : new DialError('closed', message);
}

interface DirectOptions {
  timeoutMs?: number;
  signal?: AbortSignal | undefined;
  /** Called for each address of a name, with all calls in the same tick. */
  onAddress?: (address: string) => void;
}

/** Dials from this machine, without Nagle's algorithm, which adds a quarter of a second to every login. @throws DialError */
export function dialDirectly(
  host: string,
  port: number,
  { timeoutMs = 5000, signal, onAddress }: DirectOptions = {},
): Promise<Socket> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(new DialError('closed', 'interrupted'));
    const socket = connect({ host, port, noDelay: true, autoSelectFamilyAttemptTimeout: 1000 });
    const finish = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', onAbort);
      socket.off('error', fail);
    };
    const fail = (error: unknown) => {
      finish();
      socket.destroy();
      reject(toDialError(error));
    };
    const onAbort = () => fail(new Error('interrupted'));
    let isResolved = isIP(host) !== 0;
    socket.on('lookup', (error, address) => {
      isResolved = true;
      if (!error) onAddress?.(address);
    });
    const timer = setTimeout(() => {
      const message = t`no response within ${timeoutMs / 1000} s`;
      // A DNS server that does not answer keeps the system's resolver waiting far longer than this.
      fail(Object.assign(new Error(message), { code: isResolved ? 'ETIMEDOUT' : 'EAI_AGAIN' }));
    }, timeoutMs);
    signal?.addEventListener('abort', onAbort, { once: true });
    socket.once('error', fail);
    socket.once('connect', () => {
      finish();
      resolve(socket);
    });
  });
}

/** Reason codes of a channel that could not be opened (RFC 4254, 5.1). */
const PROHIBITED = 1;
const UNKNOWN_TYPE = 3;
/**
 * A failure without a stated reason counts as a refusal if it comes faster than this. Lost packets would be retried for
 * longer.
 */
const REFUSAL_MS = 2_500;

/**
 * @param timeoutMs the host itself may take minutes to give up
 * @throws DialError
 */
export function dialThrough(
  client: Client,
  address: string,
  port: number,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<Duplex> {
  const began = performance.now();
  const endpoint = t`${address} port ${port}`;
  return new Promise((resolve, reject) => {
    let isDone = false;
    const finish = () => {
      isDone = true;
      clearTimeout(timer);
      signal?.removeEventListener('abort', onAbort);
      client.off('close', onClose);
    };
    const fail = (reason: DialError['reason'], message: string) => {
      if (isDone) return;
      finish();
      reject(new DialError(reason, message));
    };
    const onAbort = () => fail('closed', 'interrupted');
    const onClose = () => fail('closed', t`the connection was lost while connecting to ${endpoint}`);
    const timer = setTimeout(
      () => fail('timeout', t`${endpoint} did not respond within ${timeoutMs / 1000} s`),
      timeoutMs,
    );
    client.once('close', onClose);
    if (signal?.aborted) return onAbort();
    signal?.addEventListener('abort', onAbort, { once: true });
    try {
      client.forwardOut('127.0.0.1', 0, address, port, (error: (Error & { reason?: unknown }) | undefined, channel) => {
        if (error)
          return fail(
            classifyDialFailure(error, performance.now() - began),
            `${endpoint}: ${cleanLine(error.message.replace(/^\(SSH\) Channel open failure: /, ''))}`,
          );
        if (isDone) {
          channel.on('error', () => undefined); // the dial has already failed
          channel.close();
          return;
        }
        finish();
        resolve(channel);
      });
    } catch {
      onClose(); // ssh2 throws only when the socket is gone
    }
  });
}

/** @param elapsedMs decides if the server names no reason */
export function classifyDialFailure(
  error: { message: string; reason?: unknown },
  elapsedMs: number,
): DialError['reason'] {
  const text = error.message;
  // Without SSH's reason code, the server did not answer: the connection itself has ended.
  if (typeof error.reason !== 'number') return 'closed';
  if (error.reason === PROHIBITED || error.reason === UNKNOWN_TYPE) return 'prohibited';
  if (/refused/i.test(text)) return 'refused';
  if (/timed? ?out/i.test(text)) return 'timeout';
  if (/unreachable|no route|network is down|permission denied/i.test(text)) return 'unreachable';
  if (/not known|unknown host|resol|no address|name does not/i.test(text)) return 'unresolved';
  return elapsedMs < REFUSAL_MS ? 'refused' : 'timeout';
}
