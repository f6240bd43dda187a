/** Whether the hosts could send alerts, for the health report. */

import { formatRelativeTime } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { NOTIFY } from '../../etcd/host-timers.ts';
import type { FeatureCheck } from '../../health/types.ts';
import { readLastResult } from '../../plan/timer-result.ts';
import type { Profile } from '../../profile/schema.ts';
import { type Connections, createTimerCheck } from '../../runner/check-timers.ts';
import { findAlertFailure } from './failure.ts';

export function createAlertsCheck(profile: Profile, connections: Connections): FeatureCheck {
  const check = createTimerCheck(profile, connections, {
    timer: NOTIFY,
    findFailure: findAlertFailure,
    findLast(result) {
      const last = readLastResult(result);
      return last?.state === 'ok' ? last.at : undefined;
    },
  });
  return async () => {
    const { failures, lastAt: at, unknown } = await check();
    return {
      failures: [...failures].map(([member, why]) => ({
        member,
        field: 'notifyFailure',
        why,
        text: t`its host cannot send alerts right now. ${why}`,
      })),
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
