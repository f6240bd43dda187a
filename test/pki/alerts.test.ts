import { describe, expect, it } from 'vitest';
import { findAlert } from '../../src/pki/alerts.ts';

describe('findAlert', () => {
  it.each([
    ['OpenSSL 1.1', 'error:14094412:SSL routines:ssl3_read_bytes:sslv3 alert bad certificate', 'bad certificate'],
    ['OpenSSL, packed number only', 'SSL_ERROR_SSL: error:14094410:SSL', 'handshake failure'],
    ['OpenSSL 3', 'error:0A00045C:SSL routines::tlsv13 alert certificate required', 'certificate required'],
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

  // RFC 8446, appendix B.2.
  it.each(
    Object.entries({
      close_notify: 0,
      unexpected_message: 10,
      bad_record_mac: 20,
      record_overflow: 22,
      decompression_failure: 30,
      handshake_failure: 40,
      bad_certificate: 42,
      unsupported_certificate: 43,
      certificate_revoked: 44,
      certificate_expired: 45,
      certificate_unknown: 46,
      illegal_parameter: 47,
      unknown_ca: 48,
      access_denied: 49,
      decode_error: 50,
      decrypt_error: 51,
      export_restriction: 60,
      protocol_version: 70,
      insufficient_security: 71,
      internal_error: 80,
      inappropriate_fallback: 86,
      user_canceled: 90,
      no_renegotiation: 100,
      unsupported_extension: 110,
      unrecognized_name: 112,
      certificate_required: 116,
      no_application_protocol: 120,
    }),
  )('knows %s as number %i', (name, number) => {
    expect(findAlert(`Received fatal alert: ${name}`)?.number).toBe(number);
  });
});
