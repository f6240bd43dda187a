/** Turns error codes of Node and OpenSSL into failures with a message; covers the TLS alerts of Go 1.19 to 1.26. */
import { describe, expect, it } from 'vitest';
import {
  createCredentialsError,
  createTcpError,
  createTlsError,
  createVerifyError,
} from '../../src/etcd-client/failure.ts';
import { DialError } from '../../src/hosts/transport.ts';

const coded = (code: string) => Object.assign(new Error('raw words'), { code });

describe('createTlsError', () => {
  const withOne = { host: 'pi1', clientCertificate: true, finished: true };
  it.each<[string, string, RegExp]>([
    ['ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE', 'client-certificate', /without a reason/],
    ['ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED', 'client-certificate', /requires a client certificate/],
    ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', 'client-certificate', /does not trust the CA/],
    ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED', 'client-certificate', /expired or is not yet valid/],
    ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_REVOKED', 'client-certificate', /revoked/],
    ['ERR_SSL_TLSV1_ALERT_DECODE_ERROR', 'client-certificate', /could not read/],
    ['ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE', 'handshake', /no cipher in common/],
    ['ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION', 'handshake', /TLS 1\.2 or 1\.3/],
    ['ERR_SSL_TLSV1_ALERT_INTERNAL_ERROR', 'handshake', /own certificate/],
    ['ERR_SSL_TLSV1_ALERT_NO_RENEGOTIATION', 'handshake', /no renegotiation/],
    ['ERR_SSL_WRONG_VERSION_NUMBER', 'not-tls', /does not use TLS/],
    ['ETIMEDOUT', 'silent', /waiting for its peers/],
    ['ECONNRESET', 'client-certificate', /right after the handshake/],
    ['ERR_SSL_SOMETHING_NEW', 'handshake', /raw words/],
  ])('explains %s', (code, kind, words) => {
    const failure = createTlsError(coded(code), withOne);
    expect(failure).toMatchObject({ stage: 'tls', kind, code });
    expect(failure.message).toMatch(words);
  });
  it.each(['ERR_SSL_SSLV3_ALERT_BAD_CERTIFICATE', 'ERR_SSL_SSLV3_ALERT_HANDSHAKE_FAILURE', 'ECONNRESET'])(
    'explains %s as a missing client certificate if none was sent',
    (code) => {
      const failure = createTlsError(coded(code), { ...withOne, clientCertificate: false });
      expect(failure).toMatchObject({ kind: 'client-certificate', tls: 'refused-by-them' });
      expect(failure.message).toMatch(/requires a client certificate, but none was provided/);
    },
  );
  it('blames no certificate if the server closes during the handshake', () => {
    expect(createTlsError(coded('ECONNRESET'), { ...withOne, finished: false })).toMatchObject({
      kind: 'closed',
      tls: 'none',
    });
  });
});

describe('createTcpError', () => {
  it.each<[what: string, error: unknown, stage: string, kind: string]>([
    ['a refused connection', coded('ECONNREFUSED'), 'tcp', 'refused'],
    ['a timeout', coded('ETIMEDOUT'), 'tcp', 'timeout'],
    ['an unreachable host', coded('EHOSTUNREACH'), 'tcp', 'unreachable'],
    ['an unreachable network', coded('ENETUNREACH'), 'tcp', 'unreachable'],
    ['an unknown host name', coded('ENOTFOUND'), 'dns', 'unresolved'],
    ['a failed DNS request', coded('EAI_AGAIN'), 'dns', 'unresolved'],
    ['a connection refused behind SSH', new DialError('refused', ''), 'tcp', 'refused'],
    ['a host name unknown behind SSH', new DialError('unresolved', ''), 'dns', 'unresolved'],
    ['forbidden SSH forwarding', new DialError('prohibited', ''), 'tcp', 'prohibited'],
    ['any other error', new Error('something'), 'tcp', 'closed'],
  ])('classifies %s', (_what, error, stage, kind) => {
    expect(createTcpError(error, 'pi1', 2379)).toMatchObject({ stage, kind });
  });
  it('escapes control characters in the error message', () => {
    expect(createTcpError(new Error('\u001b[2Jgone'), 'pi1', 1).message).toContain('\\x1b[2Jgone');
  });
});

describe('createVerifyError', () => {
  it.each<[string, RegExp]>([
    ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', /not signed by the trusted CA/],
    ['CERT_SIGNATURE_FAILURE', /same name/],
    ['CERT_NOT_YET_VALID', /not yet valid/],
    ['SOMETHING_NEW', /SOMETHING_NEW/],
  ])('explains %s', (verdict, words) => {
    const failure = createVerifyError(verdict);
    expect(failure).toMatchObject({ kind: 'server-certificate', tls: 'refused-by-us' });
    expect(failure.message).toMatch(words);
  });
});

describe('createCredentialsError', () => {
  it.each<[string, RegExp]>([
    ['ERR_OSSL_X509_KEY_VALUES_MISMATCH', /does not match/],
    ['ERR_OSSL_BAD_DECRYPT', /encrypted/],
    ['ERR_OSSL_PEM_NO_START_LINE', /not in PEM format/],
    ['ERR_OSSL_SOMETHING', /cannot be used/],
  ])('explains %s', (code, words) => {
    expect(createCredentialsError(coded(code)).message).toMatch(words);
  });
});
