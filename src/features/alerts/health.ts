/** Whether the hosts could send alerts, and what they found wrong with their disks, for the health report. */

import { formatRelativeTime } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { NOTIFY } from '../../etcd/host-timers.ts';
import type { FeatureCheck, FeatureHealth } from '../../health/types.ts';
import { readLastResult } from '../../plan/timer-result.ts';
import type { Profile } from '../../profile/schema.ts';
import { type Connections, createTimerCheck } from '../../runner/check-timers.ts';
import { findAlertFailure, findDiskFailure } from './failure.ts';

type Failure = NonNullable<FeatureHealth['failures']>[number];

const listDiskFailures = (results: ReadonlyMap<string, string>): Failure[] =>
  [...results].flatMap(([member, result]) => {
    const why = findDiskFailure(result);
    if (why === undefined) return [];
    return { member, field: 'diskFailure', why, text: t`its host has a disk problem. ${why}` };
  });

export function createAlertsCheck(profile: Profile, connections: Connections): FeatureCheck {
  const check = createTimerCheck(profile, connections, {
    timer: NOTIFY,
    // In memory, because a full or read-only disk cannot record its own state.
    more: [`${NOTIFY.memory}/disks`],
    findFailure: findAlertFailure,
    findLast(result) {
      const last = readLastResult(result);
      return last?.state === 'ok' ? last.at : undefined;
    },
  });
  return async () => {
    const { results, failures, lastAt: at, unknown } = await check();
    const unable = [...failures].map(
      ([member, why]): Failure => ({
        member,
        field: 'notifyFailure',
        why,
        text: t`its host cannot send alerts right now. ${why}`,
      }),
    );
    return {
      failures: [...listDiskFailures(results), ...unable],
      successes:
        at === undefined
          ? []
          : [
              {
                field: 'notify',
                at,
                text: t`The hosts last checked each other ${formatRelativeTime(at, Date.now())}.`,
              },
            ],
      unchecked: unknown && t`could not check whether the hosts can send alerts: ${unknown}`,
    };
  };
}
