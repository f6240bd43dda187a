/**
 * Is a verified certificate the one of the host that was dialled? By the rules of Go, in which etcd and all its clients are
 * written (crypto/x509 VerifyHostname): a subject alternative name is required, the common name never counts. Node alone
 * would fall back to the common name and report "fine" where every etcd client fails.
 */

import type { X509Certificate } from 'node:crypto';
import { formatSome } from '../base/format.ts';
import { t } from '../base/language.ts';
import { isValidForHost, type Names } from '../pki/hostname.ts';
import { EndpointError } from './failure.ts';

/**
 * @param host as in the URL, without brackets
 * @returns undefined when the certificate is for that host
 */
export function checkIdentity(certificate: X509Certificate, host: string): EndpointError | undefined {
  const names = alternativeNames(certificate);
  if (isValidForHost(names, host)) return undefined;
  const all = [...names.dnsNames, ...names.ipAddresses];
  return all.length === 0
    ? failure(
        t`the server’s certificate names no host at all (no subject alternative name); etcd and its clients need ${host} in it`,
        'NO_SAN',
      )
    : failure(t`the server’s certificate is for ${formatSome(all, 6)}, not ${host}`, 'ERR_TLS_CERT_ALTNAME_INVALID');
}

const failure = (message: string, code: string) => new EndpointError('tls', 'server-certificate', message, code);

/** In Node's notation. Entries in quotes hold control characters or commas and match no host. */
function alternativeNames(certificate: X509Certificate): Names {
  const entries = (certificate.subjectAltName ?? '').split(', ');
  const of = (kind: string) =>
    entries.flatMap((entry) =>
      entry.startsWith(`${kind}:`) && !entry.includes('"') ? [entry.slice(kind.length + 1)] : [],
    );
  return { dnsNames: of('DNS'), ipAddresses: of('IP Address') };
}
