/**
 * Checks name constraints of CAs by Go's rules (crypto/x509 constraints.go): they bind every DNS name and address of every certificate
 * below, not just the name that was dialed. Constraints on mail addresses and URIs are skipped: etcd uses neither.
 */
import type { Certificate } from './certificate.ts';
import { formatIp, parseIp } from './ip.ts';

/** Limits the work on malicious certificates, as Go did before 1.26 (MaxConstraintComparisions). */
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
    // A certificate without subject alternative names has nothing to constrain.
    if (rawSan === undefined) continue;
    for (const { nameConstraints } of chain.slice(index + 1)) {
      if (nameConstraints === undefined) continue;
      const { permitted, excluded } = nameConstraints;
      const ruleCount = [permitted, excluded].reduce((sum, { dns, ip }) => sum + dns.length + ip.length, 0);
      if (ruleCount * (info.dnsNames.length + info.ipAddresses.length) > MAX_COMPARISONS)
        return `more than ${MAX_COMPARISONS} comparisons of names with constraints`;
      const [violation] = [
        ...info.ipAddresses.map((address) =>
          checkName('IP address', address, permitted.ip, excluded.ip, isInRange, formatRange),
        ),
        ...info.dnsNames.map((name) =>
          isDomain(name)
            ? checkName('DNS name', name, permitted.dns, excluded.dns, coversName, String)
            : `x509: cannot parse dnsName ${quoteName(name)}`,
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
  covers: (rule: Rule, name: string, isPermitRule: boolean) => boolean,
  formatRule: (rule: Rule) => string,
): string | undefined {
  if (permitted.length > 0 && !permitted.some((rule) => covers(rule, name, true)))
    return `${kind} ${quoteName(name)} is not permitted by any constraint`;
  const excludingRule = excluded.find((rule) => covers(rule, name, false));
  return excludingRule === undefined
    ? undefined
    : `${kind} ${quoteName(name)} is excluded by constraint ${quoteName(formatRule(excludingRule))}`;
}

/** `home` covers home and pi1.home; `.home` covers pi1.home only; an empty rule covers everything. */
function coversName(rule: string, name: string, isPermitRule: boolean): boolean {
  const [constraint, host] = [rule.toLowerCase(), name.toLowerCase()];
  if (constraint === '') return true;
  if (host === constraint) return true;
  const isAtLabelBoundary = constraint.startsWith('.') || host.at(-constraint.length - 1) === '.';
  if (host.endsWith(constraint) && isAtLabelBoundary) return true;
  if (isPermitRule || !host.startsWith('*.') || !constraint.includes('.')) return false;
  // A wildcard that covers the excluded name is excluded too.
  return host.slice(1) === constraint.slice(constraint.indexOf('.'));
}

/** @param range a network's address followed by its mask */
function isInRange(range: Buffer, address: string): boolean {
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
  const prefixLength = [...range.subarray(size)].reduce(
    (sum, byte) => sum + byte.toString(2).replaceAll('0', '').length,
    0,
  );
  return `${formatIp(range.subarray(0, size))}/${prefixLength}`;
}

/** Labels must be printable and not empty; an empty name and a leading wildcard are allowed. */
const isDomain = (name: string): boolean =>
  name === '' || name.split('.').every((label) => /^[\x21-\x7e]+$/.test(label));

const quoteName = (name: string): string => JSON.stringify(name);
