/**
 * The HTTP/2 connection to one endpoint, which is kept open between gRPC calls. It limits the time of each stage and
 * the size of an answer, and explains why a call failed.
 */

import type { SecureContext } from 'node:tls';
import { getErrorCode } from '../base/errors.ts';
import { t } from '../base/language.ts';
import type { TlsCredentials } from '../pki/types.ts';
import {
  type Dial,
  type EndpointAddress,
  getSecureContext,
  guessProtocol,
  openTcp,
  openTls,
  parseAddress,
  requireAnswer,
  TIMEOUTS,
  type Timeouts,
} from './connect.ts';
import { createHttpError, createTlsError, EndpointError, type TlsState } from './failure.ts';
import {
  type Connection,
  type ExchangeLimits,
  exchange,
  receiveMessages,
  type StreamLimits,
  startSession,
} from './grpc-request.ts';
import { postJson, readPage } from './read-page.ts';

export interface GrpcClientOptions {
  /** Absent: from this machine. */
  dial?: Dial | undefined;
  timeouts?: Partial<Timeouts> | undefined;
}

export class GrpcConnection {
  readonly url: string;
  /** PEM of the server's most recent certificates, leaf first, even if they were rejected. */
  readonly chain: string[] = [];
  readonly #address: EndpointAddress;
  readonly #credentials: TlsCredentials;
  readonly #dial: Dial | undefined;
  readonly #timeouts: Timeouts;
  #context: SecureContext | undefined;
  #opening: Promise<Connection> | undefined;
  #current: Connection | undefined;
  #isClosed = false;

  /** @throws EndpointError unless it is an http(s) URL */
  constructor(url: string, credentials: TlsCredentials, { dial, timeouts }: GrpcClientOptions = {}) {
    this.url = url;
    this.#address = parseAddress(url);
    this.#credentials = credentials;
    this.#dial = dial;
    this.#timeouts = { ...TIMEOUTS, ...timeouts };
  }

  /** `verified` only after the first bytes of an answer. */
  get tls(): TlsState {
    if (!this.#current?.hasAnswered) return 'none';
    return this.#address.secure ? 'verified' : 'plain';
  }

  /** As in the URL, IPv6 without brackets. */
  get host(): string {
    return this.#address.host;
  }

  /** The next request needs no new connection. */
  get isConnected(): boolean {
    return this.#current !== undefined && isOpen(this.#current);
  }

  /** Pending requests finish, and the next one opens a new connection. */
  disconnect(): void {
    const session = this.#current?.session;
    session?.close();
    // A server that is frozen or cut off never closes its side.
    setTimeout(() => session?.destroy(), this.#timeouts.request).unref();
  }

  /** Closes the connection permanently: pending and later requests fail. */
  close(): void {
    this.#isClosed = true;
    this.#opening?.then(
      ({ session }) => session.destroy(),
      () => undefined,
    );
  }

  /** With TLS, etcd also serves its HTTP pages on this connection. @throws if the page does not arrive in time */
  async readPage(path: string, maxBytes: number): Promise<string> {
    if (this.#isClosed) throw createHttpError({ code: 'ECONNRESET' }, this.#address.host);
    this.#opening = this.#connect(this.#opening);
    const { session } = await this.#opening;
    return readPage(session, new URL(path, this.url), this.#timeouts.request, maxBytes);
  }

  /** A request to etcd's JSON API, on the same connection. @returns the HTTP status @throws EndpointError */
  protected async postJson(path: string, body: string, headers: Record<string, string>): Promise<number> {
    if (this.#isClosed) throw createHttpError({ code: 'ECONNRESET' }, this.#address.host);
    this.#opening = this.#connect(this.#opening);
    const { session } = await this.#opening;
    const request = { body, headers, timeoutMs: this.#timeouts.request };
    return postJson(session, new URL(path, this.url), request).catch((error: unknown) => {
      throw createHttpError(error, this.host);
    });
  }

  /**
   * Sends one request. Retries once where that is safe: if the server had closed a reused connection, or if a close
   * right after the handshake may have hidden the alert.
   * @param path `/SERVICE/METHOD`
   * @param limits for a request that takes longer, or has a larger response, than usual
   * @returns the response message
   * @throws EndpointError
   */
  protected async call(path: string, message: Buffer, limits: Partial<ExchangeLimits> = {}): Promise<Buffer> {
    for (let isRepeated = false; ; isRepeated = true) {
      // A connection opened now would never be closed.
      if (this.#isClosed) throw createHttpError({ code: 'ECONNRESET' }, this.#address.host);
      this.#opening = this.#connect(this.#opening);
      const connection = await this.#opening;
      // With TLS, a close may have hidden an alert. A reused connection may have ended unnoticed.
      const mayRepeat = !isRepeated && !limits.isSentOnce && (this.#address.secure || connection.hasAnswered);
      try {
        return await exchange(connection, new URL(path, this.url), message, {
          timeoutMs: this.#timeouts.request,
          ...limits,
        });
      } catch (error) {
        if (error instanceof EndpointError) throw error;
        connection.session.destroy();
        const cause = connection.secured?.ending ?? error;
        if (mayRepeat && isClosing(cause)) continue;
        const failure = await this.#explain(error, cause, connection);
        // A server that is not etcd has still answered, which `tls` reports.
        connection.hasAnswered ||= failure.kind === 'not-etcd';
        throw failure;
      }
    }
  }

  /**
   * Sends one request that is answered by a stream of messages. It is not repeated.
   * @throws EndpointError
   */
  protected async *receive(path: string, message: Buffer, limits: StreamLimits): AsyncGenerator<Buffer, void> {
    this.#opening = this.#connect(this.#opening);
    const connection = await this.#opening;
    try {
      yield* receiveMessages(connection, new URL(path, this.url), message, limits);
    } catch (error) {
      throw error instanceof EndpointError ? error : createHttpError(error, this.host);
    }
  }

  /**
   * Finds out why a request failed. If the connection never answered, it probes the port on a new one.
   * @param cause the TLS alert or reset that ended the connection, if there was one; otherwise `error`
   */
  async #explain(error: unknown, cause: unknown, { hasAnswered }: Connection): Promise<EndpointError> {
    const { host, secure } = this.#address;
    const failure = createHttpError(error, host);
    if (hasAnswered || failure.kind === 'silent') return failure;
    if (!secure) return this.#explainProtocol(failure);
    if (failure.kind !== 'closed') return failure;
    const clientCertificate = this.#credentials.certPem !== undefined;
    if (!isClosing(cause)) return createTlsError(cause, { host, clientCertificate, finished: true });
    // A peer port accepts the certificate but closes HTTP/2 connections. An HTTP/1 request tells that from a rejected
    // certificate.
    return requireAnswer(this.#address, this.#credentials, this.#timeouts, this.#dial).then(
      () => createHttpError({ code: 'ERR_NOT_GRPC' }, host),
      (reason: EndpointError) => reason,
    );
  }

  /** @param before the last connection, which is kept while it is open */
  async #connect(before: Promise<Connection> | undefined): Promise<Connection> {
    const previous = await before?.catch(() => undefined);
    if (previous !== undefined && isOpen(previous)) return previous;
    this.#current = undefined;
    this.#current = await this.#open();
    return this.#current;
  }

  async #open(): Promise<Connection> {
    const { secure, host } = this.#address;
    const raw = await openTcp(this.#address, this.#timeouts, this.#dial);
    if (!secure) return { session: startSession(raw), hasAnswered: false };
    try {
      this.#context ??= getSecureContext(this.#credentials);
      const secured = await openTls(raw, this.#address, this.#context, {
        clientCertificate: this.#credentials.certPem !== undefined,
        timeoutMs: this.#timeouts.tls,
        chain: this.chain,
        isHttp2: true,
      });
      return { session: startSession(secured.socket), secured, hasAnswered: false };
    } catch (error) {
      raw.destroy();
      const failure =
        error instanceof EndpointError
          ? error
          : createTlsError(error, { host, clientCertificate: false, finished: false });
      throw failure.kind === 'closed' || failure.kind === 'not-tls' ? await this.#explainProtocol(failure) : failure;
    }
  }

  /** Explains the failure by the protocol that the port really speaks, if it can be detected. */
  async #explainProtocol(failure: EndpointError): Promise<EndpointError> {
    const { host, port, secure } = this.#address;
    const protocol = await guessProtocol(this.#address, this.#timeouts, this.#dial);
    if (secure && protocol === 'http')
      return new EndpointError(
        'tls',
        'plain-http',
        t`${host} port ${port} uses plain http: either TLS is disabled and the URL must start with http://, or etcd was started without its certificates`,
        failure.code,
        failure,
      );
    if (!secure && protocol === 'tls')
      return new EndpointError(
        'http',
        'tls-on-http',
        t`${host} port ${port} uses TLS: the URL must start with https://`,
        failure.code,
        failure,
      );
    return failure;
  }
}

const isOpen = ({ session }: Connection): boolean => !session.closed && !session.destroyed;

/** The connection was closed, or is being closed, before the answer began. */
const isClosing = (error: unknown): boolean =>
  /^(?:ECONNRESET|EPIPE|ERR_HTTP2_(?:STREAM|SESSION|GOAWAY|INVALID)_\w+)$/.test(getErrorCode(error));
