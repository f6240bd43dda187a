/**
 * Opens a connection to an endpoint stage by stage (DNS, TCP, TLS, the server's certificate by Go's rules), so that an
 * error names the stage that failed.
 */

import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import type { Duplex } from 'node:stream';
import {
  connect as connectTls,
  createSecureContext,
  type DetailedPeerCertificate,
  type PeerCertificate,
  type SecureContext,
  type TLSSocket,
} from 'node:tls';
import { getErrorCode } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { memoizeRecent } from '../base/memoize.ts';
import { unlessAborted } from '../base/parallel.ts';
import { compareVersions } from '../etcd/versions.ts';
import { dialFromHere } from '../hosts/dial-name.ts';
import { DialError } from '../hosts/transport.ts';
import { stripBrackets } from '../pki/hostname.ts';
import { toPem } from '../pki/pem.ts';
import type { TlsCredentials } from '../pki/types.ts';
import { createCredentialsError, createTcpError, createTlsError, createVerifyError, EndpointError } from './failure.ts';
import { checkHostname } from './identity.ts';

/** Opens a connection from elsewhere, such as a direct-tcpip channel of a host's SSH connection. @throws DialError */
export type Dial = () => Promise<Duplex>;

/** Milliseconds. */
export interface Timeouts {
  /** DNS lookup and TCP. */
  connect: number;
  tls: number;
  /** From the request's first byte to the answer's last. */
  request: number;
}
export const TIMEOUTS: Timeouts = { connect: 3000, tls: 3000, request: 3000 };

export interface EndpointAddress {
  host: string;
  port: number;
  secure: boolean;
}

/** @throws EndpointError for a URL that is no http(s) URL with a host */
export function parseAddress(url: string): EndpointAddress {
  const parsed = URL.parse(url);
  if (parsed === null || parsed.hostname === '' || !/^https?:$/.test(parsed.protocol)) {
    throw new EndpointError(
      'dns',
      'unresolved',
      t`"${url}" is not a valid endpoint; expected something like https://10.0.0.1:2379`,
    );
  }
  const secure = parsed.protocol === 'https:';
  return { host: stripBrackets(parsed.hostname), port: Number(parsed.port) || (secure ? 443 : 80), secure };
}

/** @throws EndpointError `credentials` */
export function getSecureContext({ caPem, certPem, keyPem }: Partial<TlsCredentials>): SecureContext {
  try {
    return createContext(JSON.stringify({ ca: caPem, cert: certPem, key: keyPem }));
  } catch (error) {
    throw createCredentialsError(error);
  }
}

/**
 * The first handshake message carries a P-256 key, which every etcd accepts. etcd 3.4 does not accept Node's default, X25519: it asks
 * again for P-384, which costs a round trip and much more CPU time on both sides. OpenSSL 3.5 also sends its post-quantum key;
 * there, "*" marks the groups whose keys are sent.
 */
const CURVES = `${compareVersions(process.versions.openssl, '3.5.0') < 0 ? '' : '*X25519MLKEM768:*'}P-256:X25519:P-384:P-521:X448`;

/** All connections of a run present the same few files, and OpenSSL takes milliseconds to read them. */
const createContext = memoizeRecent(8, (files: string) =>
  // As in Go, every certificate in the CA file is an anchor, including intermediates.
  createSecureContext({ ...JSON.parse(files), minVersion: 'TLSv1.2', ecdhCurve: CURVES, allowPartialTrustChain: true }),
);

/** @throws EndpointError with stage dns or tcp */
export async function openTcp({ host, port }: EndpointAddress, { connect }: Timeouts, dial?: Dial): Promise<Duplex> {
  try {
    if (dial === undefined) return await dialFromHere(host, port, { timeoutMs: connect });
    const opening = dial();
    return await unlessAborted(opening, AbortSignal.timeout(connect)).catch((error: Error) => {
      opening.then((late) => late.destroy()).catch(() => undefined); // the failure is thrown below
      throw error.name === 'TimeoutError' ? new DialError('timeout', t`no response`, 'ETIMEDOUT') : error;
    });
  } catch (error) {
    throw createTcpError(error, host, port);
  }
}

export interface Secured {
  socket: TLSSocket;
  /** The alert or reset that ended the connection later, even if no request was pending. */
  ending?: unknown;
  /** Only with `tolerant`: why the server's certificate is not trusted. */
  refusal?: EndpointError;
}

/**
 * Performs the handshake and verifies the server's certificate. In TLS 1.3 this succeeds even if the server then
 * rejects our client certificate: only a response proves that it was accepted.
 * @param options.chain filled with the server's certificates as PEM, from leaf to anchor, even if they are rejected
 * @param options.tolerant returns a rejected server certificate instead of throwing; only for connections that send no
 *   secrets
 * @throws EndpointError with stage tls
 */
export function openTls(
  raw: Duplex,
  address: EndpointAddress,
  context: SecureContext,
  options: {
    /** Whether `context` has a client certificate. It only helps to explain a failure. */
    clientCertificate: boolean;
    timeoutMs: number;
    chain: string[];
    isHttp2?: boolean;
    tolerant?: boolean;
  },
): Promise<Secured> {
  const { host } = address;
  return new Promise((resolve, reject) => {
    // Node parses an accepted certificate for its hostname check. Parsing is slow, so that result is reused.
    let acceptedCertificate: PeerCertificate | undefined;
    // The server's certificate is verified below, before any data is sent. Node's own refusal would hide the chain that
    // explains it.
    const socket = connectTls({
      socket: raw,
      secureContext: context,
      servername: isIP(host) === 0 ? host.replace(/\.$/, '') : '',
      ALPNProtocols: options.isHttp2 ? ['h2', 'http/1.1'] : ['http/1.1'],
      rejectUnauthorized: false,
      checkServerIdentity: (_, certificate) => {
        acceptedCertificate = certificate;
        return undefined;
      },
    });
    const fail = (error: EndpointError) => {
      clearTimeout(timer);
      socket.destroy();
      raw.destroy();
      reject(error);
    };
    const onError = (error: unknown) =>
      fail(createTlsError(error, { host, clientCertificate: options.clientCertificate, finished: false }));
    const onClose = () => onError({ code: 'ECONNRESET' });
    const timer = setTimeout(() => onError({ code: 'ETIMEDOUT' }), options.timeoutMs);
    socket.once('error', onError);
    socket.once('close', onClose);
    socket.once('secureConnect', () => {
      clearTimeout(timer);
      socket.off('error', onError);
      socket.off('close', onClose);
      // An alert may come before a request listens; the request then finds the reason here.
      const secured: Secured = { socket };
      socket.on('error', (error) => {
        secured.ending ??= error;
      });
      // Replaces the contents of the caller's array.
      options.chain.splice(
        0,
        options.chain.length,
        ...listChain(acceptedCertificate ?? socket.getPeerCertificate(true)),
      );
      const refusal = verifyServer(socket, options.chain, host);
      if (refusal && options.tolerant) secured.refusal = refusal;
      if (refusal && !options.tolerant) fail(refusal);
      else resolve(secured);
    });
  });
}

function verifyServer(socket: TLSSocket, chain: readonly string[], host: string): EndpointError | undefined {
  const leaf = chain[0];
  if (leaf === undefined) return createVerifyError('NO_CERTIFICATE');
  // Typed as an Error, but Node stores the code.
  if (!socket.authorized)
    return createVerifyError(
      String(getErrorCode(socket.authorizationError) || socket.authorizationError || 'UNSPECIFIED'),
    );
  return checkHostname(parseLeaf(leaf), host);
}

/** A member presents the same certificate on every connection. */
const parseLeaf = memoizeRecent(100, (pem: string) => new X509Certificate(pem));

function listChain(leaf: PeerCertificate): string[] {
  const seen = new Set<string>();
  const chain: string[] = [];
  // Node also passes the chain to its check of the name, although the type does not say so.
  let certificate = leaf as DetailedPeerCertificate;
  while (certificate?.raw && !seen.has(certificate.fingerprint256)) {
    seen.add(certificate.fingerprint256);
    chain.push(toPem('CERTIFICATE', certificate.raw));
    certificate = certificate.issuerCertificate;
  }
  return chain;
}

/** The first byte of a TLS record that holds an alert. */
const TLS_ALERT_RECORD = 0x15;

/** Detects the protocol of a port that does not match its URL's scheme, on a separate connection. */
export async function guessProtocol(
  address: EndpointAddress,
  timeouts: Timeouts,
  dial?: Dial,
): Promise<'http' | 'tls' | 'unknown'> {
  const raw = await openTcp(address, timeouts, dial).catch(() => undefined);
  if (raw === undefined) return 'unknown';
  // A TLS server answers plain text with an alert, with Go's status 400 "Client sent an HTTP request to an HTTPS server", or not at all.
  const { received } = await readFirstBytes(raw, buildRequest(address.host), timeouts.tls);
  if (received[0] === TLS_ALERT_RECORD || received.includes('HTTPS server')) return 'tls';
  if (received.subarray(0, 5).toString('latin1') === 'HTTP/') return 'http';
  if (received.length > 0 || address.secure) return 'unknown';
  // An http:// port that gave no answer may still speak TLS, which a handshake shows.
  const secondSocket = await openTcp(address, timeouts, dial).catch(() => undefined);
  if (secondSocket === undefined) return 'unknown';
  try {
    const { socket } = await openTls(secondSocket, address, createSecureContext(), {
      clientCertificate: false,
      timeoutMs: timeouts.tls,
      chain: [],
    });
    socket.destroy();
    return 'tls';
  } catch (error) {
    const kind = error instanceof EndpointError ? error.kind : undefined;
    return kind === 'server-certificate' || kind === 'client-certificate' || kind === 'handshake' ? 'tls' : 'unknown';
  }
}

/**
 * Sends a request and waits for the first bytes of a response, which in TLS 1.3 are the only proof that our client
 * certificate was accepted. Uses HTTP/1, which both client and peer ports answer.
 * @throws EndpointError
 */
export async function requireAnswer(
  address: EndpointAddress,
  credentials: TlsCredentials,
  timeouts: Timeouts,
  dial?: Dial,
): Promise<void> {
  const { host } = address;
  const clientCertificate = credentials.certPem !== undefined;
  for (let isRepeated = false; ; isRepeated = true) {
    const raw = await openTcp(address, timeouts, dial);
    const options = { clientCertificate, timeoutMs: timeouts.tls, chain: [] };
    const secured = await openTls(raw, address, getSecureContext(credentials), options);
    const { received, ended } = await readFirstBytes(secured.socket, buildRequest(host), timeouts.request, 1);
    if (received.length > 0) return;
    const error = secured.ending ?? { code: ended === 'silent' ? 'ETIMEDOUT' : 'ECONNRESET' };
    // A reset may have swallowed the alert that says why, so it gets one more attempt.
    if (isRepeated || getErrorCode(error) !== 'ECONNRESET')
      throw createTlsError(error, { host, clientCertificate, finished: true });
  }
}

const buildRequest = (host: string): string => `GET /version HTTP/1.0\r\nHost: ${host}\r\n\r\n`;

/** How long to wait for the rest of a response after its first bytes. */
const REST_OF_RESPONSE_MS = 150;

/** The start of the response to `request`, up to about `wanted` bytes; closes the connection. */
export function readFirstBytes(
  raw: Duplex,
  request: string,
  timeoutMs: number,
  wanted = 512,
): Promise<{ received: Buffer; ended: 'enough' | 'closed' | 'silent' }> {
  return new Promise((resolve) => {
    let received = Buffer.alloc(0);
    const done = (ended: 'enough' | 'closed' | 'silent') => {
      clearTimeout(timer);
      raw.destroy();
      resolve({ received, ended });
    };
    const closed = () => done('closed');
    let timer = setTimeout(() => done('silent'), timeoutMs);
    raw.on('data', (chunk: Buffer) => {
      // Some servers keep the connection open: the rest of the first response arrives at once.
      if (received.length === 0) {
        clearTimeout(timer);
        timer = setTimeout(() => done('enough'), REST_OF_RESPONSE_MS);
      }
      received = Buffer.concat([received, chunk]);
      if (received.length >= wanted) done('enough');
    });
    raw.once('error', closed);
    raw.once('close', closed);
    raw.once('end', closed);
    raw.write(request);
  });
}
