/** Turns errors of Vault into findings, and merges those of several hosts. Pure. */
import type { PreflightFinding } from '../../plan/finding.ts';
import { stop } from '../../plan/finding.ts';
import { VaultError } from './errors.ts';

/** Rethrows errors other than VaultError. */
export function toFinding(error: unknown, hosts: readonly string[]): PreflightFinding {
  if (!(error instanceof VaultError)) throw error;
  const { kind, message, why = '', next } = error;
  return stop(`vault-${kind}`, hosts, { what: message, why, remedy: [...next] });
}

/** Merges findings with the same id: first those with the same message, then those with the same reason and remedy. */
export const mergeFindings = (findings: readonly PreflightFinding[]): PreflightFinding[] =>
  mergeBy(
    mergeBy(findings, ({ what }) => what),
    ({ why, remedy }) => [why, ...remedy].join('\n'),
  );

function mergeBy(
  findings: readonly PreflightFinding[],
  getKey: (finding: PreflightFinding) => string,
): PreflightFinding[] {
  const merged = new Map<string, PreflightFinding>();
  for (const finding of findings) {
    const key = `${finding.id}\n${getKey(finding)}`;
    const earlier = merged.get(key) ?? finding;
    merged.set(key, {
      ...earlier,
      what: earlier.what.includes(finding.what) ? earlier.what : `${earlier.what} ${finding.what}`,
      hosts: [...new Set([...earlier.hosts, ...finding.hosts])],
    });
  }
  return [...merged.values()];
}
