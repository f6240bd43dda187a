/**
 * An etcd client that uses a connection which the caller has already opened, with TLS if needed, such as a pipe to
 * openssl on a host.
 */

import type { Duplex } from 'node:stream';
import { EndpointClient } from '../../etcd-client/endpoint.ts';
import { createHttpError, EndpointError } from '../../etcd-client/failure.ts';
import { type Connection, exchange, startSession } from '../../etcd-client/grpc-request.ts';
import { readPage } from '../../etcd-client/read-page.ts';

export class StreamClient extends EndpointClient {
  readonly #socket: Duplex;
  readonly #connection: Connection;
  readonly #timeoutMs: number;

  constructor(url: string, socket: Duplex, timeoutMs: number) {
    super(url, { caPem: '' });
    this.#socket = socket;
    this.#connection = { session: startSession(socket), hasAnswered: false };
    this.#timeoutMs = timeoutMs;
  }

  protected override async call(path: string, message: Buffer): Promise<Buffer> {
    try {
      return await exchange(this.#connection, new URL(path, this.url), message, { timeoutMs: this.#timeoutMs });
    } catch (error) {
      throw error instanceof EndpointError ? error : createHttpError(error, this.host);
    }
  }

  override readPage(path: string, maxBytes: number): Promise<string> {
    return readPage(this.#connection.session, new URL(path, this.url), this.#timeoutMs, maxBytes);
  }

  override close(): void {
    this.#connection.session.destroy();
    this.#socket.destroy();
  }
}

/**
 * Whether the port answers a gRPC call, even with an error of etcd. With --listen-client-http-urls set, a client port
 * closes every connection that is not gRPC, just as if it had refused the certificate.
 */
export async function answersGrpc(url: string, open: () => Promise<Duplex>, timeoutMs: number): Promise<boolean> {
  let client: StreamClient | undefined;
  try {
    client = new StreamClient(url, await open(), timeoutMs);
    await client.status();
    return true;
  } catch (error) {
    if (!(error instanceof EndpointError)) throw error;
    return error.stage === 'etcd';
  } finally {
    client?.close();
  }
}
