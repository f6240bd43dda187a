/** Adds to the health report whether the hosts can send alerts, and the disk problems that their timers found. */

import { formatList, formatRelativeTime } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { NOTIFY } from '../../etcd/host-timers.ts';
import type { FeatureCheck, FeatureHealth } from '../../health/types.ts';
import { readLastResult } from '../../plan/timer-result.ts';
import type { Profile } from '../../profile/schema.ts';
import { type Connections, createTimerCheck, rateFailures } from '../../runner/check-timers.ts';
import { findAlertFailure, findDiskFailure } from './failure.ts';

type Failure = NonNullable<FeatureHealth['failures']>[number];

const listDiskFailures = (results: ReadonlyMap<string, string>): Failure[] =>
  [...results].flatMap(([member, result]) => {
    const why = findDiskFailure(result);
    if (why === undefined) return [];
    return { member, field: 'diskFailure', why, text: t`its host has a disk problem. ${why}` };
  });

const describeLastCheck = (at: number) =>
  ({ field: 'notify', at, text: t`The hosts last checked each other ${formatRelativeTime(at, Date.now())}.` }) as const;

export function createAlertsCheck(profile: Profile, connections: Connections): FeatureCheck {
  const check = createTimerCheck(profile, connections, {
    timer: NOTIFY,
    // One more file to read: the list of disk problems. It is on a RAM file system, because a full or read-only disk
    // cannot store it.
    more: [`${NOTIFY.memory}/disks`],
    findFailure: findAlertFailure,
    findLast(result) {
      const last = readLastResult(result);
      return last?.state === 'ok' ? last.at : undefined;
    },
  });
  return async () => {
    const report = await check();
    const { results, failures, missing, silent, lastAt, unknown: whyUnchecked } = report;
    const alertFailures = [...failures].map(
      ([member, { code, why }]): Failure => ({
        member,
        field: 'notifyFailure',
        why,
        ...(code === 'failing' && { text: t`its host cannot send alerts right now. ${why}` }),
      }),
    );
    return {
      failures: [...listDiskFailures(results), ...alertFailures],
      ...(missing.length > 0 && { notSetUp: t`Alerts are not set up on ${formatList(missing)}.` }),
      unmet: { alerts: rateFailures(report) },
      warnings:
        silent.length > 0
          ? [t`the alert job on ${formatList(silent)} has no readable result; apply the settings (replay)`]
          : [],
      successes: lastAt === undefined ? [] : [describeLastCheck(lastAt)],
      unchecked: whyUnchecked && t`could not check whether the hosts can send alerts: ${whyUnchecked}`,
    };
  };
}
