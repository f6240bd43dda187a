/** Advice for a verification that fails on the NOSPACE alarm, which etcd never clears by itself. */

import { formatBytes } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { getQuota } from '../../etcd/quota.ts';
import type { ClusterHealth } from '../../health/types.ts';
import type { ConvergeOptions } from '../options.ts';

/** A database that fills up stops near its quota. If it is far beyond, the quota was lowered. */
const MAX_OVERSHOOT_FACTOR = 1.1;

/** @returns undefined without that alarm */
export function adviseOnSpace(
  { profile, profileName }: ConvergeOptions,
  { members }: ClusterHealth,
): string[] | undefined {
  if (!members.some(({ up, sample }) => up && sample.alarms.includes('NOSPACE'))) return undefined;
  const name = quote(profileName);
  const quota = getQuota(profile.etcd.extraArgs);
  const size = Math.max(...members.map(({ sample }) => sample.dbBytes ?? 0));
  if (quota !== undefined && size > quota * MAX_OVERSHOOT_FACTOR)
    return [
      t`The database (${formatBytes(size)}) exceeds the quota (${formatBytes(quota)}). Raise quota-backend-bytes under etcd.extraArgs:`,
      `etcd-wizard profile edit ${name}`,
    ];
  return [
    t`The NOSPACE alarm stays on even after the quota is raised. To reclaim space and clear it:`,
    `etcd-wizard defrag ${name}`,
  ];
}
