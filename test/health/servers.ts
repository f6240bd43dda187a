/** Servers that are not what an endpoint should be, and certificates that are not what they should be. */
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import {
  createServer as createHttp2Server,
  createSecureServer,
  type Http2SecureServer,
  type IncomingHttpHeaders,
  type SecureServerOptions,
  type ServerHttp2Stream,
} from 'node:http2';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSecureContext, createServer as createTlsServer, type TLSSocket } from 'node:tls';
import { memoizeRecent } from '../../src/base/memoize.ts';
import { encodeMessage } from '../../src/etcd/protobuf.ts';
import { must } from '../setup/process.ts';

export interface Running {
  port: number;
  /** Connections accepted so far. */
  connections: number;
  close(): Promise<void>;
}

const LOOPBACK = { port: 0, host: '127.0.0.1' };

async function listen(
  server: Server,
  event: 'connection' | 'secureConnection' = 'connection',
  at = LOOPBACK,
): Promise<Running> {
  const sockets = new Set<Socket>();
  const running: Running = {
    port: 0,
    connections: 0,
    close: async () => {
      for (const socket of sockets) socket.destroy();
      await new Promise((resolve) => server.close(resolve));
    },
  };
  server.on(event, () => {
    running.connections++;
  });
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
  });
  server.on('tlsClientError', () => undefined);
  await once(server.listen(at), 'listening');
  running.port = (server.address() as { port: number }).port;
  return running;
}

export const plainServer = (onConnection: (socket: Socket) => void): Promise<Running> =>
  listen(createServer(onConnection));

/** Every chunk is answered by `answer`. */
export function tlsServer(
  pair: { cert: string; key: string },
  answer: (socket: Socket, request: string) => void,
  options: object = {},
): Promise<Running> {
  const server = createTlsServer({ ...pair, ...options }, (socket) => {
    socket.on('error', () => undefined);
    socket.on('data', (chunk: Buffer) => answer(socket, chunk.toString('latin1')));
  });
  return listen(server, 'secureConnection');
}

export const STATUS = { 1: encodeMessage({ 1: 7n, 2: 1n }), 2: '3.5.16', 3: 1n, 4: 1n, 5: 9n, 6: 2n };

export interface EtcdTls extends SecureServerOptions {
  /** Reads certificate and key anew for each connection, as etcd does. */
  readPair?: () => { cert: string; key: string };
  /** A list of revoked certificates. etcd reads it after the handshake, and closes without a word. */
  readRevoked?: () => Buffer | undefined;
  /** A DNS name that every caller's certificate must have. */
  allowedName?: string | undefined;
}

/** OpenSSL takes milliseconds to read a key, and each test of a fake cluster starts the same members again. */
const getContext = memoizeRecent(100, (files: string) => createSecureContext(JSON.parse(files)));

function createTlsEtcd({ readPair, ca, ...options }: EtcdTls): Http2SecureServer {
  if (readPair === undefined) return createSecureServer({ ...options, ca });
  const server = createSecureServer(options);
  // Only this internal field takes a finished context. SNICallback would not see clients that dial an address.
  return server.prependListener('connection', () => {
    const files = JSON.stringify({ ...readPair(), ca, sessionIdContext: 'etcd' });
    Object.assign(server, { _sharedCreds: getContext(files) });
  });
}

/** As much of etcd's API as a sample asks. @param pair absent: without TLS */
export function etcdServer(
  pair?: EtcdTls,
  answer: (stream: ServerHttp2Stream, path: string, headers: IncomingHttpHeaders) => void = (stream, path) =>
    answerCall(stream, encodeMessage(path.endsWith('/Status') ? STATUS : {})),
  at = LOOPBACK,
): Promise<Running> {
  const secure = pair && createTlsEtcd(pair);
  const server = secure ?? createHttp2Server();
  server.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) =>
    answer(stream, headers[':path'] ?? '', headers),
  );
  server.on('secureConnection', (socket: TLSSocket) => {
    if (pair?.allowedName && !socket.getPeerX509Certificate()?.checkHost(pair.allowedName)) socket.destroy();
    const revoked = socket.destroyed ? undefined : pair?.readRevoked?.();
    if (revoked === undefined) return;
    const { serialNumber } = socket.getPeerCertificate();
    if (serialNumber && revoked.includes(serialNumber, 'hex')) socket.destroy();
  });
  // With `allowHTTP1`, as etcd tells its version. Node would also hand the calls to a listener for requests.
  if (pair?.allowHTTP1)
    server.removeAllListeners('newListener').on('request', (_request, response) => response.end('{}'));
  return listen(server, pair ? 'secureConnection' : 'connection', at);
}

/** @param trailers of another end than success */
export function answerCall(
  stream: ServerHttp2Stream,
  message: Buffer,
  trailers: object = { 'grpc-status': '0' },
): void {
  // A client that was interrupted has canceled its call. etcd drops the answer too.
  if (stream.destroyed || stream.closed) return;
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ ...trailers }));
  stream.end(Buffer.concat([prefix, message]));
}

export const respond = (socket: Socket, body: string, head = 'HTTP/1.1 200 OK'): void =>
  void socket.write(`${head}\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);

/** Certificates that only openssl makes for us: names and usages that our own authority would never issue. */
export class Openssl {
  readonly folder: string;
  private constructor(folder: string) {
    this.folder = folder;
  }
  static async create(): Promise<Openssl> {
    const made = new Openssl(await mkdtemp(join(tmpdir(), 'etcd-wizard-openssl-')));
    await made.ca('root');
    return made;
  }
  remove(): Promise<void> {
    return rm(this.folder, { recursive: true, force: true });
  }
  read(name: string): Promise<string> {
    return readFile(join(this.folder, name), 'utf8');
  }
  async ca(name: string, signer?: string): Promise<string> {
    await this.#certificate(
      name,
      `/CN=${name}`,
      'basicConstraints=critical,CA:TRUE\nkeyUsage=keyCertSign',
      3650,
      signer,
    );
    return this.read(`${name}.pem`);
  }
  /** @param days negative: expired so long ago */
  async leaf(
    name: string,
    options: { san?: string; extensions?: string; signer?: string; days?: number },
  ): Promise<{ cert: string; key: string }> {
    const { san, extensions = 'extendedKeyUsage=serverAuth', signer = 'root', days = 10 } = options;
    await this.#certificate(
      name,
      '/CN=127.0.0.1',
      [extensions, ...(san ? [`subjectAltName=${san}`] : [])].join('\n'),
      days,
      signer,
    );
    return { cert: await this.read(`${name}.pem`), key: await this.read(`${name}.key`) };
  }
  async #certificate(name: string, subject: string, extensions: string, days: number, signer?: string): Promise<void> {
    const file = (suffix: string, of = name) => join(this.folder, `${of}.${suffix}`);
    await writeFile(file('ext'), `${extensions}\n`);
    await must('openssl', [
      'req',
      '-new',
      '-newkey',
      'ec',
      '-pkeyopt',
      'ec_paramgen_curve:P-256',
      '-nodes',
      '-keyout',
      file('key'),
      '-out',
      file('csr'),
      '-subj',
      subject,
    ]);
    const sign = signer
      ? ['-CA', file('pem', signer), '-CAkey', file('key', signer), '-CAcreateserial']
      : ['-signkey', file('key')];
    await must('openssl', [
      'x509',
      '-req',
      '-in',
      file('csr'),
      '-extfile',
      file('ext'),
      '-days',
      String(days),
      '-out',
      file('pem'),
      ...sign,
    ]);
  }
}
