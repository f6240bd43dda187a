/**
 * Detects that a host's automatic certificate renewal is failing. Pure, and with few imports, because the health pane
 * loads it.
 */

import type { HostFacts } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { formatDay } from '../base/time.ts';
import { RENEWAL } from '../etcd/host-timers.ts';
import { getDueTime } from '../pki/expiry.ts';
import type { CertificateInfo } from '../pki/types.ts';
import { readLastResult } from './timer-result.ts';

/**
 * How long a certificate may be due before that counts as a failure. The host tries every hour, with a delay of up to
 * half an hour.
 */
const GRACE_MS = 3 * 60 * 60 * 1000;

/**
 * `health`, the plan, the doctor and `certs list` all use this check.
 * @param certificates the host's certificates; one is enough, because all are renewed together
 * @param files the host's files; absent if the caller knows only a certificate
 * @returns why the renewal fails, a sentence; undefined if it works, or is not set up
 */
export function findRenewalFailure(
  certificates: readonly CertificateInfo[],
  now: number,
  files?: HostFacts['files'],
): string | undefined {
  // Without its settings file, automatic renewal is not set up on the host.
  if (files && files[RENEWAL.settings] === undefined) return undefined;
  const lastResult = files && readLastResult(files[RENEWAL.result]?.content);
  if (lastResult?.state === 'failed') return lastResult.text;
  const dueTime = Math.min(...certificates.map(getDueTime));
  return now > dueTime + GRACE_MS ? t`They have been due since ${formatDay(dueTime)}.` : undefined;
}
