import { describe, expect, it } from 'vitest';
import { completeError } from '../../../src/doctor/log/truncated-error.ts';

describe('completeError', () => {
  it.each([
    ['remote error: tls: bad certifi', 'remote error: tls: bad certificate'],
    ['tls: first record does not look like…', 'tls: first record does not look like a TLS handshake'],
    ['x509: certificate specifies an incompat>', 'x509: certificate specifies an incompatible key usage'],
    ['dial tcp 10.0.0.1:2379: connect: connection ref', 'dial tcp 10.0.0.1:2379: connect: connection refused'],
    ['listen tcp 10.0.0.1:2380: bind: cannot ass', 'listen tcp 10.0.0.1:2380: bind: cannot assign requested address'],
    [
      'cannot validate for 10.0.0.1 because it doesn',
      "cannot validate for 10.0.0.1 because it doesn't contain any IP SANs",
    ],
    ['context dead', 'context deadline exceeded'],
    ['read: i/o t… ', 'read: i/o timeout'],
    [`${'a'.repeat(120)}: i/o time`, `${'a'.repeat(120)}: i/o timeout`],
    // Ambiguous or complete.
    ['read: i/o tim ', 'read: i/o tim '],
    ['remote error: tls: un', 'remote error: tls: un'],
    ['x509: certificate', 'x509: certificate'],
    ['remote error: tls: unknown certificate', 'remote error: tls: unknown certificate'],
    ['open /etc/etcd/server.pem: no such ', 'open /etc/etcd/server.pem: no such '],
    ['connect: connection refused', 'connect: connection refused'],
    ['x509: certificate is valid for pi1, no', 'x509: certificate is valid for pi1, no'],
  ])('turns "%s" into "%s"', (truncated, complete) => {
    expect(completeError(truncated)).toBe(complete);
  });
});
