/**
 * Checks that a verified certificate matches the dialed host, by Go's rules (crypto/x509 VerifyHostname), which etcd
 * and its clients use: a SAN is required, and the common name never counts. Node would fall back to the common name and
 * accept certificates that every etcd client rejects.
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
export function checkHostname(certificate: X509Certificate, host: string): EndpointError | undefined {
  const names = parseAlternativeNames(certificate);
  if (isValidForHost(names, host)) return undefined;
  const all = [...names.dnsNames, ...names.ipAddresses];
  return all.length === 0
    ? createNameError(
        t`the server’s certificate has no subject alternative name (SAN); etcd and its clients need it to include ${host}`,
        'NO_SAN',
      )
    : createNameError(
        t`the server’s certificate is for ${formatSome(all, 6)}, not ${host}`,
        'ERR_TLS_CERT_ALTNAME_INVALID',
      );
}

const createNameError = (message: string, code: string) =>
  new EndpointError('tls', 'server-certificate', message, code);

/**
 * Parses Node's notation, "DNS:a, IP Address:10.0.0.1". Entries in quotes hold control characters or commas, and match
 * no host.
 */
function parseAlternativeNames(certificate: X509Certificate): Names {
  const entries = (certificate.subjectAltName ?? '').split(', ');
  const listOfKind = (kind: string) =>
    entries.flatMap((entry) =>
      entry.startsWith(`${kind}:`) && !entry.includes('"') ? [entry.slice(kind.length + 1)] : [],
    );
  return { dnsNames: listOfKind('DNS'), ipAddresses: listOfKind('IP Address') };
}
