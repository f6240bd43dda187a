/**
 * Completes errors that a terminal, a pager or systemctl status cut off, if only one ending fits, so that rules match
 * them. The displayed line stays as pasted.
 */

import { formatAlert, TLS_ALERTS } from '../../pki/alerts.ts';

/** Known endings of errors of Go, the kernel and etcd, including those with the same start. */
const ENDINGS: readonly string[] = [
  ...TLS_ALERTS.map(formatAlert),
  "tls: client didn't provide a certificate",
  'tls: first record does not look like a TLS handshake',
  'tls: no cipher suite supported by both client and server',
  'tls: private key does not match public key',
  'tls: private key type does not match public key type',
  'tls: failed to find any PEM data in certificate input',
  'tls: failed to find any PEM data in key input',
  'tls: failed to parse private key',
  'x509: certificate signed by unknown authority',
  'x509: certificate has expired or is not yet valid',
  'x509: certificate specifies an incompatible key usage',
  'x509: certificate relies on legacy Common Name field, use SANs instead',
  'http: server gave HTTP response to HTTPS client',
  'context deadline exceeded',
  'i/o timeout',
  'connect: connection refused',
  'connect: connection reset by peer',
  'connect: connection timed out',
  'connect: no route to host',
  'connect: network is unreachable',
  'bind: address already in use',
  'bind: cannot assign requested address',
  'bind: permission denied',
  'no such file or directory',
  'no such host',
  'no space',
  'no space left on device',
  'permission denied',
  'read: connection reset by peer',
  'server misbehaving',
];
/** Shorter starts are ambiguous; less so where a mark shows that something is missing. */
const MIN_LENGTH = { marked: 5, unmarked: 8 } as const;
/** Longer than every ending. Limits the work on lines of nothing but colons. */
const MAX_ENDING_LENGTH = 120;
/** Marks of pagers and editors at the cut. */
const CUT_MARKS = /(?:…|\.{3}|[>»])?$/;

/** Follows the address that a certificate lacks. */
const NO_ADDRESS = "doesn't contain any IP SANs";

/** @returns the completed error, or the error itself if no or several endings fit */
export function completeError(error: string): string {
  const whole = error.trimEnd().replace(CUT_MARKS, '');
  const [address] = /^.{0,200} for \S+ because it d/.exec(whole) ?? [];
  if (address !== undefined && NO_ADDRESS.startsWith(whole.slice(address.length - 1)))
    return address.slice(0, -1) + NO_ADDRESS;
  const before = whole.slice(0, -MAX_ENDING_LENGTH);
  const text = whole.slice(-MAX_ENDING_LENGTH);
  // The whole error, and the text after each colon.
  const starts = [...(before === '' ? [0] : []), ...[...text.matchAll(/: /g)].map(({ index }) => index + 2)];
  for (const start of starts) {
    const end = text.slice(start);
    if (end.length < (whole === error.trimEnd() ? MIN_LENGTH.unmarked : MIN_LENGTH.marked)) break;
    const fitting = ENDINGS.filter((each) => each.startsWith(end));
    if (fitting.length === 1 && fitting[0] !== end) return before + text.slice(0, start) + fitting[0];
  }
  return error;
}
