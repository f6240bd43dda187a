/** Requests on one HTTP/2 session, in gRPC's framing: with one message as the answer, or a stream of them. */
import { type ClientHttp2Session, type ClientHttp2Stream, connect } from 'node:http2';
import type { Duplex } from 'node:stream';
import type { Secured } from './connect.ts';
import { createEtcdError } from './failure.ts';

/** Far above any response to the calls used here, unless a value is read. */
const MAX_BODY_BYTES = 1 << 20;
/** A compressed flag and the length (gRPC over HTTP/2, Length-Prefixed-Message). */
const PREFIX_BYTES = 5;
/** Flow-control window: HTTP/2's default of 64 kB is slow on high-latency links. */
const STREAM_WINDOW_BYTES = 1 << 22;

export interface Connection {
  session: ClientHttp2Session;
  secured?: Secured;
  /** In TLS 1.3 a rejected client certificate shows only when the first response is expected. */
  hasAnswered: boolean;
}

export interface StreamLimits {
  /** The stream fails after this many milliseconds without data. */
  idleMs: number;
  signal?: AbortSignal;
}

export function startSession(socket: Duplex): ClientHttp2Session {
  // The URL is a placeholder: the socket is already connected, and each request names its own authority.
  const session = connect('http://etcd', { createConnection: () => socket });
  // The pending request reports the error.
  session.on('error', () => undefined);
  return session;
}

type Headers = Record<string, unknown>;

/** @returns the stream, and what it has received of headers and trailers */
function sendRequest(
  connection: Connection,
  url: URL,
  message: Buffer,
  token?: string,
): { stream: ClientHttp2Stream; headers: Headers } {
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(message.length, 1);
  const stream = connection.session.request({
    ':method': 'POST',
    // Proxies route by scheme and authority. Node's default authority lacks the brackets around IPv6 addresses.
    ':scheme': url.protocol.slice(0, -1),
    ':authority': url.host,
    ':path': url.pathname,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...(token !== undefined && { token }),
  });
  const headers: Headers = {};
  const collectHeaders = (received: Headers) => {
    connection.hasAnswered = true;
    Object.assign(headers, received);
  };
  // An error without a body arrives in the headers; any other status arrives in the trailers.
  stream.on('response', collectHeaders);
  stream.on('trailers', collectHeaders);
  stream.end(Buffer.concat([prefix, message]));
  return { stream, headers };
}

/**
 * @returns why a closed stream failed: an EndpointError where etcd refused, else the code of what broke the connection
 */
function findStreamFailure({ rstCode }: ClientHttp2Stream, headers: Headers): unknown {
  const status = headers['grpc-status'];
  if (status === '0') return undefined;
  if (status !== undefined) return createEtcdError(Number(status), decodePercent(String(headers['grpc-message'])));
  // An HTTP response without a gRPC status: another kind of server if the stream ended cleanly, else it was cut off.
  if (':status' in headers) return { code: rstCode === 0 ? 'ERR_NOT_GRPC' : 'ERR_CUT_OFF' };
  return { code: 'ECONNRESET' };
}

export interface ExchangeLimits {
  timeoutMs: number;
  maxBytes?: number | undefined;
  /** Never sent again after a lost connection: the first request may have been applied. */
  isSentOnce?: boolean;
  /** From a login. Without it, etcd takes the user from the certificate. */
  token?: string | undefined;
}

/** @throws EndpointError where etcd refused, else an error with the code of what broke the connection */
export function exchange(
  connection: Connection,
  url: URL,
  message: Buffer,
  { timeoutMs, maxBytes = MAX_BODY_BYTES, token }: ExchangeLimits,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const { stream, headers } = sendRequest(connection, url, message, token);
    const fail = (error: unknown) => {
      clearTimeout(timer);
      reject(error);
    };
    const timer = setTimeout(() => fail({ code: 'ETIMEDOUT' }), timeoutMs);
    const chunks: Buffer[] = [];
    let size = 0;
    stream.on('data', (chunk: Buffer) => {
      chunks.push(chunk);
      size += chunk.length;
      if (size > maxBytes) fail({ code: 'ERR_TOO_LARGE' });
    });
    stream.once('error', (error) => fail(':status' in headers ? { code: 'ERR_CUT_OFF' } : error));
    stream.once('close', () => {
      const failure = findStreamFailure(stream, headers);
      if (failure !== undefined) return fail(failure);
      clearTimeout(timer);
      resolve(Buffer.concat(chunks).subarray(PREFIX_BYTES));
    });
  });
}

/**
 * Yields each message of the response, with backpressure.
 * @throws as {@link exchange}; the signal's reason
 */
export async function* receiveMessages(
  connection: Connection,
  url: URL,
  message: Buffer,
  { idleMs, signal }: StreamLimits,
): AsyncGenerator<Buffer, void> {
  signal?.throwIfAborted();
  connection.session.settings({ initialWindowSize: STREAM_WINDOW_BYTES });
  connection.session.setLocalWindowSize(STREAM_WINDOW_BYTES);
  const { stream, headers } = sendRequest(connection, url, message);
  let failure: unknown;
  const fail = (reason: unknown) => {
    failure ??= reason;
    stream.destroy();
  };
  const abort = () => fail(signal?.reason);
  const closed = new Promise((resolve) => stream.once('close', resolve));
  stream.setTimeout(idleMs, () => fail({ code: 'ETIMEDOUT' }));
  signal?.addEventListener('abort', abort, { once: true });
  try {
    // Chunks are joined only once they complete the next prefix or message.
    let chunks: Buffer[] = [];
    let missingBytes = PREFIX_BYTES;
    for await (const chunk of stream as AsyncIterable<Buffer>) {
      chunks.push(chunk);
      missingBytes -= chunk.length;
      if (missingBytes > 0) continue;
      let pending = Buffer.concat(chunks);
      for (;;) {
        const length = pending.length < PREFIX_BYTES ? 0 : pending.readUInt32BE(1);
        if (length > MAX_BODY_BYTES) fail({ code: 'ERR_TOO_LARGE' });
        missingBytes = PREFIX_BYTES + length - pending.length;
        if (missingBytes > 0) break;
        yield pending.subarray(PREFIX_BYTES, PREFIX_BYTES + length);
        pending = pending.subarray(PREFIX_BYTES + length);
      }
      chunks = [pending];
    }
    await closed;
  } catch (error) {
    throw failure ?? (':status' in headers ? { code: 'ERR_CUT_OFF' } : error);
  } finally {
    signal?.removeEventListener('abort', abort);
    stream.destroy();
  }
  const finalFailure = failure ?? findStreamFailure(stream, headers);
  if (finalFailure !== undefined) throw finalFailure;
}

/** `grpc-message` is percent-encoded; other text is used unchanged. */
function decodePercent(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
