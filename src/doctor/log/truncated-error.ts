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
/** The shortest fragment that is completed. It may be shorter if a mark such as "…" shows that the line was cut. */
const MIN_LENGTH = { marked: 5, unmarked: 8 } as const;
/** Longer than every ending. Limits the work on lines of nothing but colons. */
const MAX_ENDING_LENGTH = 120;
/** Marks of pagers and editors at the cut. */
const CUT_MARKS = /(?:…|\.{3}|[>»])?$/;

/** The end of Go's error "cannot validate certificate for ADDRESS because it doesn't contain any IP SANs". */
const NO_IP_SANS = "doesn't contain any IP SANs";

/** @returns the completed error, or the error itself if no or several endings fit */
export function completeError(error: string): string {
  const unmarkedError = error.trimEnd().replace(CUT_MARKS, '');
  // The match includes the "d" of "doesn't", which is also the first letter of `NO_IP_SANS`; hence the offsets of 1.
  const [sanErrorStart] = /^.{0,200} for \S+ because it d/.exec(unmarkedError) ?? [];
  if (sanErrorStart !== undefined && NO_IP_SANS.startsWith(unmarkedError.slice(sanErrorStart.length - 1)))
    return sanErrorStart.slice(0, -1) + NO_IP_SANS;
  const head = unmarkedError.slice(0, -MAX_ENDING_LENGTH);
  const tail = unmarkedError.slice(-MAX_ENDING_LENGTH);
  // An ending can begin at the start of a short error, or after any ": ".
  const starts = [...(head === '' ? [0] : []), ...[...tail.matchAll(/: /g)].map(({ index }) => index + 2)];
  for (const start of starts) {
    const fragment = tail.slice(start);
    const hasCutMark = unmarkedError !== error.trimEnd();
    if (fragment.length < (hasCutMark ? MIN_LENGTH.marked : MIN_LENGTH.unmarked)) break;
    const fitting = ENDINGS.filter((each) => each.startsWith(fragment));
    if (fitting.length === 1 && fitting[0] !== fragment) return head + tail.slice(0, start) + fitting[0];
  }
  return error;
}
