/**
 * Matches certificates with host names by the rules of Go's `crypto/x509`, and so etcd's (verify.go: VerifyHostname, validHostname,
 * matchHostnames): only subjectAltName counts, never the common name; addresses match addresses only.
 */
import { normalizeIp, parseIp } from './ip.ts';

/** The names in a certificate; addresses in canonical form, as CertificateInfo has them. */
export interface Names {
  dnsNames: readonly string[];
  ipAddresses: readonly string[];
}

/** @param name a DNS name or an address, IPv6 with or without brackets */
export function isValidForHost({ dnsNames, ipAddresses }: Names, name: string): boolean {
  const address = stripBrackets(name);
  if (parseIp(address)) return ipAddresses.some((candidate) => normalizeIp(candidate) === normalizeIp(address));
  const host = toLowerAscii(name);
  const labels = splitLabels(host);
  return dnsNames.some((pattern) =>
    // Only valid host names may match by wildcard or without their trailing dot; any other text must match exactly.
    isHostname(host, false) && isHostname(pattern, true)
      ? matchesLabels(pattern, labels)
      : matchesExactly(pattern, host),
  );
}

/** True when the legacy common name would match: Go then reports that instead of the certificate's names. */
export const isCommonNameMatch = (commonName: string, name: string): boolean =>
  matchesLabels(commonName, splitLabels(toLowerAscii(name)));

export const stripBrackets = (name: string): string => (/^\[.+\]$/.exec(name) ? name.slice(1, -1) : name);

/** A wildcard replaces exactly the first label. */
function matchesLabels(pattern: string, labels: readonly string[]): boolean {
  const patternLabels = toLowerAscii(pattern).split('.');
  return (
    pattern !== '' &&
    patternLabels.length === labels.length &&
    patternLabels.every((label, index) => (index === 0 && label === '*') || label === labels[index])
  );
}

function matchesExactly(a: string, b: string): boolean {
  return ![a, b].some((name) => name === '' || name === '.') && toLowerAscii(a) === toLowerAscii(b);
}

/** @param isPattern the text is a name in a certificate, which may begin with a wildcard but not end with a dot */
function isHostname(text: string, isPattern: boolean): boolean {
  const host = isPattern ? text : text.replace(/\.$/, '');
  if (host === '*') return false;
  return host
    .split('.')
    .every((label, index) => (isPattern && index === 0 && label === '*') || /^[A-Za-z0-9_][A-Za-z0-9_-]*$/.test(label));
}

/** ASCII only: Unicode's rules would make different names equal. */
const toLowerAscii = (text: string): string => text.replace(/[A-Z]/g, (letter) => letter.toLowerCase());
const splitLabels = (host: string): string[] => host.replace(/\.$/, '').split('.');
