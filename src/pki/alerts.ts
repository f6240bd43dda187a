/**
 * TLS alerts by which one end of a connection refuses the other (RFC 8446, section 6; IANA registry "TLS Alerts"). Go, OpenSSL,
 * BoringSSL, NSS, GnuTLS, Java, rustls and Erlang name the same numbers differently.
 */

export interface TlsAlert {
  number: number;
  /** Go's text (crypto/tls/alert.go). */
  text: string;
  /** A short label for the reason; only for alerts that refuse a handshake. */
  reason?: string;
}

/**
 * Each row has the alert's number, Go's text, the reason, and then the names in other libraries, reduced to lowercase
 * letters.
 */
const ALERT_ROWS: readonly (readonly [number, string, string?, ...string[]])[] = [
  [0, 'close notify'],
  [10, 'unexpected message'],
  [20, 'bad record MAC'],
  [22, 'record overflow'],
  [30, 'decompression failure'],
  [40, 'handshake failure', 'no cipher', 'wasunabletonegotiate'],
  [42, 'bad certificate', 'certificate', 'badcert', 'cannotverifyyourcertificate'],
  [43, 'unsupported certificate', 'certificate', 'unsupportedcert'],
  [44, 'revoked certificate', 'revoked', 'certificaterevoked', 'revokedcert', 'rejectedyourcertificateasrevoked'],
  [45, 'expired certificate', 'expired', 'certificateexpired', 'expiredcert', 'rejectedyourcertificateasexpired'],
  [46, 'unknown certificate', 'certificate', 'certificateunknown', 'hadsomeunspecifiedissue'],
  [47, 'illegal parameter', 'protocol'],
  [48, 'unknown certificate authority', 'CA', 'unknownca', 'doesnotrecognizeandtrusttheca'],
  [49, 'access denied', 'denied'],
  [50, 'error decoding message', undefined, 'decodeerror'],
  [51, 'error decrypting message', undefined, 'decrypterror'],
  [60, 'export restriction'],
  [
    70,
    'protocol version not supported',
    'protocol',
    'protocolversion',
    'reportsincompatibleorunsupportedprotocolversion',
  ],
  [71, 'insufficient security level', 'cipher', 'insufficientsecurity'],
  [80, 'internal error', undefined, 'reportsitexperiencedaninternalerror'],
  [86, 'inappropriate fallback', 'protocol'],
  [90, 'user canceled'],
  [100, 'no renegotiation'],
  [110, 'unsupported extension'],
  [112, 'unrecognized name', 'name'],
  [116, 'certificate required', 'certificate'],
  [120, 'no application protocol'],
];
export const TLS_ALERTS: readonly TlsAlert[] = ALERT_ROWS.map(([number, text, reason]) => ({
  number,
  text,
  ...(reason !== undefined && { reason }),
}));
const toLetters = (text: string): string => text.toLowerCase().replace(/[^a-z]/g, '');
const ALERTS_BY_NAME = new Map(
  ALERT_ROWS.flatMap(([, text, , ...names], index) =>
    [toLetters(text), ...names].map((name) => [name, TLS_ALERTS[index]] as const),
  ),
);

/** The alert as Go logs it. */
export const formatAlert = (alert: TlsAlert | undefined): string =>
  alert === undefined ? '' : `remote error: tls: ${alert.text}`;

export const getAlert = (number: number): TlsAlert | undefined => TLS_ALERTS.find((each) => each.number === number);

/** Alert numbers in OpenSSL's "SSL alert number 42" and GnuTLS's "Received alert [42]". */
const ALERT_NUMBER = /\balert number (?<openssl>\d{1,3})\b|\bReceived alert \[(?<gnutls>\d{1,3})\]/;
/** Packed error code of OpenSSL and BoringSSL. The reason of a received alert is 1000 plus its number (ssl.h). */
const PACKED_ERROR_CODE = /\berror:([0-9a-f]{8})\b/i;
/** Alert names. Only received alerts: a sent one says nothing about the other end. */
const ALERT_NAME_PATTERNS: readonly RegExp[] = [
  // OpenSSL 3.2 renamed "sslv3" to "ssl/tls".
  /(?:SSLV3|SSL\/TLS|TLSV1|TLSV13)_ALERT_([A-Z_]{3,40})/,
  /\b(?:sslv3|ssl\/tls|tlsv1|tlsv13) alert ([a-z ]{3,40})/,
  /\breceived fatal alert: ?(\w{3,40})/i,
  /\bSSL_ERROR_(?:RX_)?(\w{3,40})_ALERT\b/,
  /\breceived (?:SERVER|CLIENT) ALERT: Fatal - ([\w ]{3,40})/,
  /\bAlertReceived\((\w{3,40})\)/,
  // Sentences of NSS: curl on CentOS and RHEL 7.
  /\b(?:SSL p|P)eer ((?:cannot|rejected|reports|does not|had|was) [a-z ]{10,60})/i,
];

/** Finds the alert that a message of any TLS library reports as received. */
export function findAlert(text: string): TlsAlert | undefined {
  const { openssl, gnutls } = ALERT_NUMBER.exec(text)?.groups ?? {};
  // The reason is in the code's lowest 12 bits. Without a code, the number below is negative and matches no alert.
  const packedReason = Number.parseInt(PACKED_ERROR_CODE.exec(text)?.[1] ?? '0', 16) % 0x1000;
  return (
    getAlert(Number(openssl ?? gnutls ?? packedReason - 1000)) ??
    ALERT_NAME_PATTERNS.map((each) => findAlertByName(each.exec(text)?.[1])).find((found) => found !== undefined)
  );
}

/** Tries shorter names too, since other text may follow: "bad certificate (_ssl.c:1129)", "unknown ca while …". */
function findAlertByName(name = ''): TlsAlert | undefined {
  const words = name.toLowerCase().split(/[^a-z]+/);
  return words.map((_, index) => ALERTS_BY_NAME.get(words.slice(0, words.length - index).join(''))).find(Boolean);
}
