/**
 * The settings that the check of the next start compares. Any other may change with a restart: logs, timing, quotas,
 * metrics.
 */

import { isBooleanFlag } from '../known-flags.ts';
import { normalizeUrl } from '../members.ts';

export type ChangeKind = 'membership' | 'data' | 'identity' | 'tls';

const GUARDED: readonly [ChangeKind, RegExp][] = [
  ['membership', /^(?:force-new-cluster|initial-cluster(?:-state|-token)?|initial-advertise-peer-urls)$/],
  ['data', /^(?:data-dir|wal-dir|unsafe-no-fsync)$/],
  ['identity', /^(?:name|listen-(?:client|peer)-urls|advertise-client-urls)$/],
  ['tls', /^(?:peer-)?(?:(?:client-)?(?:cert|key)|trusted-ca|ca)-file$|^(?:client|peer)-crl-file$/],
  ['tls', /^(?:peer-)?(?:client-cert-auth|auto-tls)$|-cert-allowed-|-skip-client-san-verification$/],
  ['tls', /^(?:cipher-suites|tls-(?:min|max)-version|listen-client-http-urls)$/],
];

export const getChangeKind = (flag: string): ChangeKind | undefined =>
  GUARDED.find(([, pattern]) => pattern.test(flag))?.[0];

export const isPathSetting = (flag: string): boolean => /-(?:file|dir)$/.test(flag);

/** Spellings that mean the same to etcd become equal. A switch that is off becomes ''. */
export function normalizeValue(flag: string, value = ''): string {
  if (isBooleanFlag(flag)) return /^(?:1|t|true)$/i.test(value.trim()) ? 'true' : '';
  if (isPathSetting(flag)) return value.replace(/(.)\/+$/, '$1');
  if (!flag.endsWith('-urls') || value === '') return value.trim();
  return value
    .split(',')
    .map((url) => normalizeUrl(url.trim()))
    .toSorted()
    .join(',');
}
