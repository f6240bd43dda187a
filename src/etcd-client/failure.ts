/**
 * Why an endpoint could not be used: the failed stage, a stable kind for programs, and a sentence for users. Pure:
 * translates error codes of Node and OpenSSL.
 */

import { cleanLine } from '../base/clean.ts';
import { getErrorCode } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { toDialError } from '../hosts/dial.ts';
import type { DialError } from '../hosts/transport.ts';
import { findAlert } from '../pki/alerts.ts';

/** How far a request got. */
export type FailureStage = 'dns' | 'tcp' | 'tls' | 'http' | 'etcd';

/** Stable: the health evaluation, the doctor and JSON output rely on it. */
export type FailureKind =
  | 'unresolved'
  | 'refused'
  | 'timeout'
  | 'unreachable'
  /** The SSH server does not allow forwarding. */
  | 'prohibited'
  /** The port is open but does not respond. */
  | 'silent'
  | 'closed'
  /** The URL has https, but the port speaks plain HTTP. `tls-on-http` is the reverse. */
  | 'plain-http'
  | 'tls-on-http'
  | 'not-tls'
  | 'handshake'
  /** We refused the server's certificate. */
  | 'server-certificate'
  /** The server refused our client certificate, or wants one. */
  | 'client-certificate'
  /** Our own CA, certificate or key cannot be used. */
  | 'credentials'
  | 'not-http'
  | 'not-etcd'
  /** etcd answered with an error: no leader, timed out. */
  | 'etcd'
  /** etcd's own users and roles are on and deny this. */
  | 'denied';

export type TlsState = 'verified' | 'refused-by-us' | 'refused-by-them' | 'plain' | 'none';

/** A failed dial, handshake, request or call. The message is one sentence without a full stop, safe to show. */
export class EndpointError extends Error {
  readonly stage: FailureStage;
  readonly kind: FailureKind;
  /** Node's or OpenSSL's code, gRPC's number or the HTTP status, for the doctor. */
  readonly code: string | undefined;

  constructor(stage: FailureStage, kind: FailureKind, message: string, code?: string, cause?: unknown) {
    super(cleanLine(message), cause === undefined ? undefined : { cause });
    this.name = 'EndpointError';
    this.stage = stage;
    this.kind = kind;
    this.code = code;
  }

  get tls(): TlsState {
    if (this.kind === 'server-certificate' || this.kind === 'credentials') return 'refused-by-us';
    if (this.kind === 'client-certificate') return 'refused-by-them';
    if (this.kind === 'plain-http') return 'plain';
    return 'none';
  }
}

/** For `catch`: an endpoint's failure becomes undefined. @throws any other error */
export function ignoreEndpointError(thrown: unknown): undefined {
  if (!(thrown instanceof EndpointError)) throw thrown;
}

const getFirstLine = (error: unknown): string =>
  (error instanceof Error ? error.message : String(error)).split('\n')[0] ?? '';

export function createTcpError(error: unknown, host: string, port: number): EndpointError {
  const { reason, code, message } = toDialError(error);
  const where = t`${host} port ${port}`;
  const explanations: Record<DialError['reason'], string> = {
    unresolved:
      code === 'EAI_AGAIN'
        ? t`"${host}" could not be resolved: the DNS server is not responding`
        : t`"${host}" does not resolve: no DNS record and no entry in /etc/hosts`,
    refused: t`connection refused: ${host} is reachable, but nothing is listening on port ${port}`,
    timeout: t`no response from ${where}: the host is down, the address is wrong or a firewall is dropping packets`,
    unreachable:
      process.platform === 'darwin'
        ? t`there is no route to ${host}, or macOS is blocking this terminal’s network access (System Settings → Privacy & Security → Local Network)`
        : t`there is no route to ${host}`,
    prohibited: t`the SSH server does not allow forwarding to ${where}, so it could not be checked`,
    closed: t`the connection to ${where} failed: ${message.split('\n')[0]}`,
  };
  const stage = reason === 'unresolved' ? 'dns' : 'tcp';
  return new EndpointError(stage, reason, explanations[reason], code ?? reason, error);
}

function describeCredentialsError(code: string, error: unknown): string {
  if (code === 'ERR_OSSL_X509_KEY_VALUES_MISMATCH') return t`the client key does not match the client certificate`;
  if (/BAD_DECRYPT|NO_PASSWORD|INTERRUPTED_OR_CANCELLED|BAD_PASSWORD/.test(code))
    return t`the client key is encrypted; etcd clients need a key without a passphrase`;
  if (/NO_START_LINE|UNSUPPORTED|BAD_END_LINE|BAD_BASE64/.test(code))
    return t`the CA file, the client certificate or its key is not in PEM format`;
  return t`the CA, the client certificate or its key cannot be used: ${getFirstLine(error)}`;
}

/** For our own CA, certificate or key if OpenSSL cannot load them. Nothing was sent to the server. */
export function createCredentialsError(error: unknown): EndpointError {
  const code = getErrorCode(error);
  const why = describeCredentialsError(code, error);
  return new EndpointError('tls', 'credentials', why, code || undefined, error);
}

/**
 * Numbers of the alerts by which a server refuses our client certificate; Go before 1.21 sends alert 42 for all of
 * them.
 */
const CLIENT_ALERTS: Record<number, string> = {
  42: t`the server rejected our client certificate without a reason: wrong CA, invalid dates or no clientAuth usage; check its etcd log`,
  116: t`the server requires a client certificate and received none`,
  48: t`the server does not trust the CA that signed our client certificate`,
  45: t`our client certificate has expired or is not yet valid according to the server’s clock`,
  44: t`the server reports that our client certificate is revoked`,
  46: t`the server could not accept our client certificate`,
  43: t`the server does not support our client certificate’s type`,
  49: t`the server recognizes our client certificate but denies access`,
  50: t`the server could not read our client certificate`,
  51: t`the server reports that our client certificate and key do not match`,
};
const HANDSHAKE_ALERTS: Record<string, string> = {
  'handshake failure': t`the server and this program have no cipher in common, or the server’s key is too weak`,
  'protocol version not supported': t`the server does not support TLS 1.2 or 1.3`,
  'internal error': t`the server cannot use its own certificate: a file is missing, the key and certificate do not match, or its disk has failed`,
};
const CERTIFICATE_REQUIRED = t`the server requires a client certificate, but none was provided`;

/**
 * For a handshake that failed, an alert after it (TLS 1.3), or a close where an answer was due.
 * @param context.clientCertificate whether we presented one
 * @param context.finished whether the handshake had completed
 */
export function createTlsError(
  error: unknown,
  context: { host: string; clientCertificate: boolean; finished: boolean },
): EndpointError {
  const code = getErrorCode(error);
  const alert = findAlert(code);
  const createError = (kind: FailureKind, message: string) =>
    new EndpointError('tls', kind, message, code || undefined, error);
  if (alert !== undefined) {
    const refusal = CLIENT_ALERTS[alert.number];
    if (refusal !== undefined)
      return createError('client-certificate', context.clientCertificate ? refusal : CERTIFICATE_REQUIRED);
    // Go 1.26 sends this to a TLS 1.2 client without a certificate.
    if (alert.text === 'handshake failure' && !context.clientCertificate)
      return createError('client-certificate', t`${CERTIFICATE_REQUIRED}, or there is no cipher in common`);
    return createError('handshake', HANDSHAKE_ALERTS[alert.text] ?? t`the server aborted the handshake: ${alert.text}`);
  }
  if (code === 'ETIMEDOUT') {
    return createError(
      'silent',
      t`${context.host} accepts connections but is not responding: etcd may be waiting for its peers or frozen, or another service is on that port`,
    );
  }
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER' || code === 'ERR_SSL_PACKET_LENGTH_TOO_LONG')
    return createError('not-tls', t`the service on that port does not use TLS`);
  if (code === 'ECONNRESET' || code === 'EPIPE' || code === '') {
    if (!context.finished) return createError('closed', t`the server closed the connection during the handshake`);
    if (!context.clientCertificate) return createError('client-certificate', CERTIFICATE_REQUIRED);
    return createError(
      'client-certificate',
      t`the server closed the connection right after the handshake: our client certificate was probably rejected (revoked or not allowed)`,
    );
  }
  return createError('handshake', t`the TLS handshake failed: ${getFirstLine(error)}`);
}

/** OpenSSL's verdicts on the server's chain (X509_verify_cert_error_string), as Node names them. */
const VERDICTS: Record<string, string> = {
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: t`the server’s certificate was not signed by the trusted CA`,
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: t`the server’s certificate was not signed by the trusted CA`,
  UNABLE_TO_GET_ISSUER_CERT: t`an intermediate CA is missing between the server’s certificate and the trusted CA`,
  SELF_SIGNED_CERT_IN_CHAIN: t`the server’s certificate was issued by a CA other than the trusted one`,
  DEPTH_ZERO_SELF_SIGNED_CERT: t`the server’s certificate is self-signed (as with etcd’s auto-tls), not signed by the trusted CA`,
  CERT_SIGNATURE_FAILURE: t`the server’s certificate lists the trusted CA as its issuer, but a different key signed it: the CA was recreated with the same name`,
  CERT_NOT_YET_VALID: t`the server’s certificate is not yet valid: the local clock is behind, or the issuer’s clock was ahead`,
  CERT_HAS_EXPIRED: t`the server’s certificate has expired`,
  INVALID_PURPOSE: t`the server’s certificate is not valid for servers (no serverAuth usage), or its issuer is not a CA`,
  INVALID_CA: t`the trusted CA is not marked as a CA`,
  PATH_LENGTH_EXCEEDED: t`there are more intermediate CAs than the CA allows`,
  CERT_REVOKED: t`the server’s certificate is revoked`,
  CERT_UNTRUSTED: t`the server’s certificate is not trusted for this use`,
};

/** Our refusal of the server's certificate. */
export function createVerifyError(verdict: string): EndpointError {
  return new EndpointError(
    'tls',
    'server-certificate',
    VERDICTS[verdict] ?? t`the server’s certificate was not accepted (${verdict})`,
    verdict,
  );
}

/** For a request that failed on an established connection. */
export function createHttpError(error: unknown, host: string): EndpointError {
  const code = getErrorCode(error);
  const createError = (kind: FailureKind, message: string) =>
    new EndpointError('http', kind, message, code || undefined, error);
  if (code === 'ETIMEDOUT') return createError('silent', t`${host} did not finish responding in time`);
  if (code === 'ERR_TOO_LARGE') return createError('not-etcd', t`${host} sends an endless response: it is not etcd`);
  // Frames or headers that are not gRPC's.
  if (code === 'ERR_HTTP2_ERROR' || code === 'ERR_NOT_GRPC')
    return createError('not-etcd', t`${host} responds, but not like an etcd client port`);
  if (code.startsWith('HPE_'))
    return createError('not-http', t`the service on ${host} is not an HTTP server, or is etcd’s gRPC-only port`);
  return createError('closed', t`${host} closed the connection before responding`);
}

/** gRPC status codes (google.golang.org/grpc/codes): permission denied, unauthenticated. */
const DENIED = [7, 16];
/** Invalid argument, failed precondition: etcd also uses them for a client without a user. */
const MAYBE_DENIED = [3, 9];

export function createEtcdError(code: number, message: string): EndpointError {
  const text = cleanLine(message).replace(/^etcdserver: /, '');
  const isDenied = DENIED.includes(code) || (MAYBE_DENIED.includes(code) && /user name|auth/.test(text));
  if (!isDenied) return new EndpointError('etcd', 'etcd', t`etcd reports: ${text}`, String(code));
  const explanation = t`etcd authentication is enabled and denied the request: ${text}`;
  return new EndpointError('etcd', 'denied', explanation, String(code));
}
