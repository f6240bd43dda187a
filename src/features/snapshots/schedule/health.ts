/** The health report's check of scheduled backups: reads each host's result files, and reports failures and the latest successes. */

import { formatList, formatRelativeTime } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { COPIES, SNAPSHOTS } from '../../../etcd/host-timers.ts';
import type { FeatureCheck, Success } from '../../../health/types.ts';
import type { Profile } from '../../../profile/schema.ts';
import type { SnapshotSettings } from '../../../profile/snapshots-schema.ts';
import { type Connections, createTimerCheck } from '../../../runner/check-timers.ts';
import { findCopyFailure, findNewestCopy, readCopyResult } from '../copies/failure.ts';
import { findSnapshotFailure, readHostSnapshot } from './failure.ts';

export function createSnapshotCheck(
  profile: Profile,
  settings: SnapshotSettings,
  connections: Connections,
): FeatureCheck {
  const check = createTimerCheck(profile, connections, {
    timer: SNAPSHOTS,
    // Further result files to read: that of the off-site copies.
    more: settings.copies ? [COPIES.result] : [],
    findFailure: (result, now) => findSnapshotFailure(result, settings, now),
    findLast: (result) => readHostSnapshot(result)?.at,
  });
  return async () => {
    const { results, failures, missing, lastAt, unknown: uncheckedReason } = await check();
    const copies = new Map(
      [...results].flatMap(([host, text]) => {
        const result = readCopyResult(text);
        return result === undefined ? [] : [[host, result] as const];
      }),
    );
    // Copies begin after a snapshot. Until a host can take one, its own failure says what to do.
    const lacksCopies = settings.copies !== undefined && copies.size === 0 && failures.size < results.size;
    const copyFailure = settings.copies && findCopyFailure(copies, settings, Date.now(), profile.hosts.length);
    const notSetUp = [
      ...(missing.length > 0 ? [t`Backups are not set up on ${formatList(missing)}.`] : []),
      ...(lacksCopies ? [t`Off-site copies are not set up.`] : []),
    ];
    return {
      failures: [...failures].map(([member, why]) => ({
        member,
        field: 'snapshotFailure',
        why,
        ...(!missing.includes(member) && { text: t`its host is not taking snapshots. ${why}` }),
      })),
      ...(notSetUp.length > 0 && { notSetUp: notSetUp.join(' ') }),
      successes: [...describeSave(lastAt), ...describeCopy(findNewestCopy(copies.values()))],
      unchecked: uncheckedReason && t`could not check whether the hosts take snapshots: ${uncheckedReason}`,
      warnings: copyFailure ? [t`no recent off-site copy. ${copyFailure}`] : [],
    };
  };
}

const describeSave = (at: number | undefined): Success[] =>
  at === undefined ? [] : [{ field: 'snapshot', at, text: t`Last backup: ${formatRelativeTime(at, Date.now())}.` }];

const describeCopy = (at: number | undefined): Success[] =>
  at === undefined
    ? []
    : [
        {
          field: 'copy',
          at,
          isDetail: true,
          text: t`The latest off-site copy is of a backup taken ${formatRelativeTime(at, Date.now())}.`,
        },
      ];
