/** Judges whether a host that renews its certificates by itself does so. Pure, and light: the health pane loads it. */

import type { HostFacts } from '../base/facts.ts';
import { t } from '../base/language.ts';
import { formatDay } from '../base/time.ts';
import { RENEWAL } from '../etcd/host-timers.ts';
import { getDueTime } from '../pki/expiry.ts';
import type { CertificateInfo } from '../pki/types.ts';
import { readLastResult } from './timer-result.ts';

/** Milliseconds. The host tries every hour, and up to half an hour later than that. */
const GRACE_MS = 3 * 60 * 60 * 1000;

/**
 * Judges the renewal by a host itself. Health, plan, doctor and `certs list` ask here.
 * @param certificates of the host; one is enough, because all are renewed together
 * @param files of the host; absent if only its certificate is known
 * @returns why the renewal fails, a sentence; undefined if it works, or is not set up
 */
export function findRenewalFailure(
  certificates: readonly CertificateInfo[],
  now: number,
  files?: HostFacts['files'],
): string | undefined {
  if (files && files[RENEWAL.settings] === undefined) return undefined;
  const last = files && readLastResult(files[RENEWAL.result]?.content);
  if (last?.state === 'failed') return last.text;
  const due = Math.min(...certificates.map(getDueTime));
  return now > due + GRACE_MS ? t`They have been due since ${formatDay(due)}.` : undefined;
}
