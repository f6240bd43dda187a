/** Explains why Vault could not be reached or trusted. Fetches its certificate where that says more than the error. */

import type { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import { connect } from 'node:tls';
import { cleanLine } from '../../base/clean.ts';
import { formatBytes } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { MAX_BYTES } from '../../base/limits.ts';
import { formatLookup, listMissingPermissions } from '../../base/system.ts';
import { formatMoment } from '../../base/time.ts';
import { getPort } from '../../etcd/members.ts';
import { toDialError } from '../../hosts/dial.ts';
import type { DialError } from '../../hosts/transport.ts';
import { stripBrackets } from '../../pki/hostname.ts';
import { VaultError, type VaultKind } from './errors.ts';

/** Milliseconds for fetching a certificate that was refused. */
const FETCH_TIMEOUT_MS = 5000;

type Explanation = [kind: VaultKind, what: string, why: string, next: string[]];

/**
 * @param error from Node or OpenSSL
 * @param caFile as written in the profile
 */
export async function toConnectionError(error: unknown, url: URL, caFile?: string): Promise<VaultError> {
  if (error instanceof VaultError) return error;
  const { code = '', reason, message: text } = toDialError(error);
  const message = cleanLine(text.split('\n')[0] ?? '');
  // ERR_TOO_LARGE and ERR_NO_ANSWER come from http-request.ts, and HPE_… from Node's HTTP parser.
  if (code === 'ERR_TOO_LARGE')
    return createNotVaultError(
      url,
      t`It sends an endless response: the limit is ${formatBytes(MAX_BYTES.vaultReply)}.`,
    );
  if (code === 'ERR_NO_ANSWER')
    return new VaultError('timeout', t`Vault at ${url.origin} accepts the connection but is not responding.`, {
      why: t`Vault is overloaded or waiting on its storage, or a proxy in front of it cannot reach it.`,
      next: [formatHealthCommand(url)],
    });
  if (code.startsWith('HPE_')) return createNotVaultError(url, t`It does not speak HTTP.`);
  const [kind, what, why, next] =
    explainRoute(reason, message, url) ??
    (await explainCertificate(code, url, caFile)) ??
    explainTls(code, message, url);
  return new VaultError(kind, what, { why, next, cause: error });
}

export const createNotVaultError = (url: URL, why: string): VaultError =>
  new VaultError('not-vault', t`The service at ${url.origin} is not the Vault API.`, {
    why,
    next: [
      t`Correct ca.vault.address (Vault usually uses port 8200). To check what is responding:`,
      formatHealthCommand(url),
    ],
  });

const formatHealthCommand = ({ origin }: URL): string => `curl -sS -m 5 ${origin}/v1/sys/health`;
const getHost = (url: URL): string => stripBrackets(url.hostname);

/** Explains a failure of DNS, routing or TCP; undefined for any other. */
function explainRoute(reason: DialError['reason'], message: string, url: URL): Explanation | undefined {
  const [host, port] = [getHost(url), getPort(url)];
  const explain = (kind: VaultKind, why: string, next: string[]): Explanation => [
    kind,
    t`Vault at ${url.origin} is unreachable.`,
    why,
    next,
  ];
  switch (reason) {
    case 'unresolved':
      return explain(reason, t`This computer cannot resolve ${host} (${message}).`, [
        formatLookup(host),
        t`Correct ca.vault.address, or add the DNS record.`,
      ]);
    case 'refused':
      return explain(
        reason,
        t`Nothing is listening on port ${port} of ${host}: Vault is not running, or is listening on a different address.`,
        [t`On the Vault host:`, `systemctl status vault; ss -ltn 'sport = :${port}'`],
      );
    case 'timeout':
      return explain(reason, t`The host is down, the address is wrong, or a firewall is blocking port ${port}.`, [
        formatHealthCommand(url),
      ]);
    case 'unreachable':
      return explain(reason, t`This computer has no route to the host (${message}).`, [
        ...listMissingPermissions(),
        process.platform === 'linux' ? `ip route get ${host}` : `ping ${host}`,
      ]);
    default:
      return undefined;
  }
}

/** The kind of failure for each error code with which OpenSSL or Node refuses a certificate. */
const CERTIFICATE_KINDS: Record<string, VaultKind> = {
  CERT_NOT_YET_VALID: 'tls-not-yet-valid',
  CERT_HAS_EXPIRED: 'tls-expired',
  ERR_TLS_CERT_ALTNAME_INVALID: 'tls-name',
  INVALID_PURPOSE: 'tls',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'tls-unknown-ca',
  SELF_SIGNED_CERT_IN_CHAIN: 'tls-unknown-ca',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'tls-unknown-ca',
  UNABLE_TO_GET_ISSUER_CERT: 'tls-unknown-ca',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'tls-unknown-ca',
  CERT_UNTRUSTED: 'tls-unknown-ca',
  CERT_SIGNATURE_FAILURE: 'tls-unknown-ca',
  INVALID_CA: 'tls-unknown-ca',
};

async function explainCertificate(
  code: string,
  url: URL,
  caFile: string | undefined,
): Promise<Explanation | undefined> {
  const kind = CERTIFICATE_KINDS[code];
  if (kind === undefined) return undefined;
  const certificate = await fetchCertificate(url);
  const isSelfSigned = certificate !== undefined && certificate.subject === certificate.issuer;
  const certificateText = t`The certificate for Vault at ${url.origin}`;
  const why = certificate === undefined ? t`OpenSSL reports ${code}.` : describeCertificate(certificate, isSelfSigned);
  if (kind === 'tls-not-yet-valid' || kind === 'tls-expired')
    return [
      kind,
      `${certificateText} ${kind === 'tls-expired' ? t`has expired` : t`is not valid yet`}.`,
      t`${why} The time on this computer is ${formatMoment(Date.now())}.`,
      [t`If the clock is wrong, correct it. Otherwise, renew the certificate or its CA and reload Vault:`, RELOAD],
    ];
  if (kind === 'tls-name')
    return [
      kind,
      t`${certificateText} is not valid for ${getHost(url)}.`,
      why,
      [t`Set ca.vault.address to a name in the certificate, or reissue it with this name and reload Vault:`, RELOAD],
    ];
  // Here the kind `tls` is OpenSSL's INVALID_PURPOSE. For a self-signed certificate, that is reported as an unknown CA
  // below.
  if (kind === 'tls' && !isSelfSigned)
    return [
      kind,
      t`${certificateText} is not a server certificate.`,
      t`Its extended key usage lacks serverAuth, or its issuer is not a CA.`,
      [t`Configure Vault with a server certificate (listener: tls_cert_file).`],
    ];
  return [
    'tls-unknown-ca',
    caFile === undefined
      ? t`${certificateText} was issued by a CA that this computer does not trust.`
      : t`${certificateText} was not signed by the CA in ${caFile}.`,
    t`${why} An attacker on the network could present a similar certificate, so you need to verify it first.`,
    [
      t`On the Vault host, check that the fingerprint matches (the listener’s tls_cert_file):`,
      'openssl x509 -in TLS_CERT_FILE -noout -fingerprint -sha256',
      t`Then copy ${isSelfSigned ? t`that file` : t`its CA certificate`} to this computer over a trusted connection and add it to the profile:`,
      'ca.vault.caFile: ./vault-ca.pem',
    ],
  ];
}

const RELOAD = 'systemctl reload vault';

function describeCertificate(certificate: X509Certificate, isSelfSigned: boolean): string {
  const { issuer, subjectAltName = t`no names`, validFrom, validTo, fingerprint256 } = certificate;
  // Each attribute of a name is on a line of its own.
  const signer = cleanLine(/^CN=(.*)$/m.exec(issuer)?.[1] ?? issuer.replaceAll('\n', ', '));
  return [
    isSelfSigned ? t`It is self-signed` : t`It was signed by "${signer}"`,
    t`, covers ${cleanLine(subjectAltName).slice(0, 400)}`,
    t`, and is valid from ${formatMoment(validFrom)} to ${formatMoment(validTo)}`,
    t`; its fingerprint is SHA256:${fingerprint256}.`,
  ].join('');
}

/** Handshakes that failed for other reasons than the certificate, and connections that broke. */
function explainTls(code: string, message: string, url: URL): Explanation {
  const vault = t`Vault at ${url.origin}`;
  const text = `${code} ${message}`;
  if (/wrong.version.number|packet.length/i.test(text))
    return [
      'plain-http',
      t`The service at ${url.host} does not use TLS.`,
      t`The Vault listener has tls_disable set, or another program is using the port.`,
      [
        t`Configure Vault with a certificate (listener: tls_cert_file, tls_key_file). Or, on a trusted network only, set this in the profile:`,
        t`ca.vault.address: http://${url.host}  and  ca.vault.plainHttp: true`,
      ],
    ];
  if (/certificate.required|bad.certificate|ALERT_HANDSHAKE_FAILURE/i.test(text))
    return [
      'tls-client-certificate',
      t`${vault} requires a client certificate.`,
      t`Its listener has tls_require_and_verify_client_cert set, which etcd-wizard does not support.`,
      [t`Use a Vault listener without that setting.`],
    ];
  const isTls = code.startsWith('ERR_SSL') || code === 'EPROTO';
  return [
    isTls ? 'tls' : 'closed',
    t`${isTls ? t`The TLS handshake with` : t`The request to`} ${vault} failed.`,
    t`${message}. A firewall or proxy may have dropped the connection, or another program is using the port.`,
    [formatHealthCommand(url)],
  ];
}

/** The certificate that the server presents, trusted or not. Nothing is sent over that connection. */
function fetchCertificate(url: URL): Promise<X509Certificate | undefined> {
  const host = getHost(url);
  return new Promise((resolve) => {
    const socket = connect({
      host,
      port: getPort(url),
      ...(isIP(host) === 0 && { servername: host }),
      // Only to show the certificate to the user: the connection is closed before any data is sent.
      rejectUnauthorized: false,
      timeout: FETCH_TIMEOUT_MS,
    });
    const finish = (certificate?: X509Certificate) => {
      socket.destroy();
      resolve(certificate);
    };
    socket.once('secureConnect', () => finish(socket.getPeerX509Certificate()));
    socket.once('timeout', () => finish());
    // The original error is reported instead.
    socket.once('error', () => finish());
  });
}
