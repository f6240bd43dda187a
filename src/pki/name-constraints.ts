/**
 * Checks name constraints of CAs by Go's rules (crypto/x509 constraints.go): they bind every DNS name and address of every certificate
 * below, not just the name that was dialed. Constraints on mail addresses and URIs are skipped: etcd uses neither.
 */
import type { Certificate } from './certificate.ts';
import { formatIp, parseIp } from './ip.ts';

/** Go's limit before 1.26 (MaxConstraintComparisions) on the work for malicious certificates. */
const MAX_COMPARISONS = 250_000;

/** The fields that the check needs, so that names can be checked before a certificate is signed. */
interface NamedCertificate extends Pick<Certificate, 'rawSan' | 'nameConstraints'> {
  info: Pick<Certificate['info'], 'dnsNames' | 'ipAddresses'>;
}

/**
 * @param chain leaf first, trust anchor last
 * @returns Go's message for the first violation
 */
export function findConstraintViolation(chain: readonly NamedCertificate[]): string | undefined {
  for (const [index, { info, rawSan }] of chain.entries()) {
    if (rawSan === undefined) continue;
    for (const { nameConstraints } of chain.slice(index + 1)) {
      if (nameConstraints === undefined) continue;
      const { permitted, excluded } = nameConstraints;
      const rules = [permitted, excluded].reduce((sum, { dns, ip }) => sum + dns.length + ip.length, 0);
      if (rules * (info.dnsNames.length + info.ipAddresses.length) > MAX_COMPARISONS)
        return `more than ${MAX_COMPARISONS} comparisons of names with constraints`;
      const [violation] = [
        ...info.ipAddresses.map((address) =>
          checkName('IP address', address, permitted.ip, excluded.ip, inRange, formatRange),
        ),
        ...info.dnsNames.map((name) =>
          isDomain(name)
            ? checkName('DNS name', name, permitted.dns, excluded.dns, coversName, String)
            : `x509: cannot parse dnsName ${quoted(name)}`,
        ),
      ].filter((each) => each !== undefined);
      if (violation !== undefined) return violation;
    }
  }
  return undefined;
}

function checkName<Rule>(
  kind: string,
  name: string,
  permitted: readonly Rule[],
  excluded: readonly Rule[],
  covers: (rule: Rule, name: string, permits: boolean) => boolean,
  text: (rule: Rule) => string,
): string | undefined {
  if (permitted.length > 0 && !permitted.some((rule) => covers(rule, name, true)))
    return `${kind} ${quoted(name)} is not permitted by any constraint`;
  const hit = excluded.find((rule) => covers(rule, name, false));
  return hit === undefined ? undefined : `${kind} ${quoted(name)} is excluded by constraint ${quoted(text(hit))}`;
}

/** `home` covers home and pi1.home; `.home` covers pi1.home only; an empty rule covers everything. */
function coversName(rule: string, name: string, permits: boolean): boolean {
  const [wanted, host] = [rule.toLowerCase(), name.toLowerCase()];
  if (wanted === '') return true;
  if (host === wanted || (host.endsWith(wanted) && (wanted.startsWith('.') || host.at(-wanted.length - 1) === '.')))
    return true;
  // A wildcard that covers the excluded name is excluded too.
  return (
    !permits && host.startsWith('*.') && wanted.includes('.') && host.slice(1) === wanted.slice(wanted.indexOf('.'))
  );
}

function inRange(range: Buffer, address: string): boolean {
  const bytes = parseIp(address);
  const size = range.length / 2;
  return (
    bytes?.length === size &&
    bytes.every((byte, index) => ((byte ^ (range[index] ?? 0)) & (range[size + index] ?? 0)) === 0)
  );
}

/** `10.0.0.0/8`, as Go prints a network. */
function formatRange(range: Buffer): string {
  const size = range.length / 2;
  const ones = [...range.subarray(size)].reduce((sum, byte) => sum + byte.toString(2).replaceAll('0', '').length, 0);
  return `${formatIp(range.subarray(0, size))}/${ones}`;
}

/** Labels must be printable and not empty; an empty name and a leading wildcard are allowed. */
const isDomain = (name: string): boolean =>
  name === '' || name.split('.').every((label) => /^[\x21-\x7e]+$/.test(label));

const quoted = (text: string): string => JSON.stringify(text);
