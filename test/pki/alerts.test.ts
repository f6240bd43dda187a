import { describe, expect, it } from 'vitest';
import { findAlert } from '../../src/pki/alerts.ts';

describe('findAlert', () => {
  it.each([
    ['OpenSSL 1.1', 'error:14094412:SSL routines:ssl3_read_bytes:sslv3 alert bad certificate', 'bad certificate'],
    ['OpenSSL, packed number only', 'SSL_ERROR_SSL: error:14094410:SSL', 'handshake failure'],
    ['OpenSSL 3', 'error:0A00045C:SSL routines::tlsv13 alert certificate required', 'certificate required'],
    ['OpenSSL 3.2', 'ssl/tls alert certificate expired', 'expired certificate'],
    ['Node 22 and later', 'ERR_SSL_SSL/TLS_ALERT_CERTIFICATE_REVOKED', 'revoked certificate'],
    ['OpenSSL, alert number only', '(SSL alert number 48)', 'unknown certificate authority'],
    [
      'BoringSSL',
      'error:10000418:SSL routines:OPENSSL_internal:TLSV1_ALERT_UNKNOWN_CA',
      'unknown certificate authority',
    ],
    ['Python', '[SSL: TLSV13_ALERT_CERTIFICATE_REQUIRED] tlsv13 alert (_ssl.c:2633)', 'certificate required'],
    ['Java', 'javax.net.ssl.SSLHandshakeException: Received fatal alert: bad_certificate', 'bad certificate'],
    ['rustls', 'received fatal alert: UnknownCA', 'unknown certificate authority'],
    ['GnuTLS', '*** Received alert [42]: Bad certificate', 'bad certificate'],
    ['NSS', 'curl: (35) NSS: client certificate not found: SSL_ERROR_BAD_CERT_ALERT', 'bad certificate'],
    ['Erlang', 'In state connection received SERVER ALERT: Fatal - Certificate required', 'certificate required'],
    ['an error that is not an alert', 'error:1416F086:SSL routines:tls_process_server_certificate', ''],
    ['no error', 'all is well', ''],
  ])('translates %s', (_library, text, alert) => {
    expect(findAlert(text)?.text ?? '').toBe(alert);
  });
});
