/** The health report's check of scheduled backups: reads each host's result files, and reports failures and the latest successes. */

import { formatList, formatRelativeTime } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { COPIES, SNAPSHOTS } from '../../../etcd/host-timers.ts';
import type { FeatureCheck, Success } from '../../../health/types.ts';
import { readFileTime } from '../../../plan/timer-result.ts';
import type { Profile } from '../../../profile/schema.ts';
import type { SnapshotSettings } from '../../../profile/snapshots-schema.ts';
import { type Connections, createTimerCheck, rateFailures } from '../../../runner/check-timers.ts';
import type { ClusterState } from '../../../state/cluster.ts';
import { findCopyFailure, findNewestCopy, readCopyResult } from '../copies/failure.ts';
import { findSnapshotFailure, readHostSnapshot } from './failure.ts';
import { createBackupRecorder } from './record.ts';

export function createSnapshotCheck(
  profile: Profile,
  settings: SnapshotSettings,
  connections: Connections,
  state: Pick<ClusterState, 'folder'>,
): FeatureCheck {
  const check = createTimerCheck(profile, connections, {
    timer: SNAPSHOTS,
    // Further result files to read: that of the off-site copies.
    more: settings.copies ? [COPIES.result] : [],
    findFailure: (result, now) => findSnapshotFailure(result, settings, now),
    findLast: (result) => readHostSnapshot(result)?.at,
  });
  const record = createBackupRecorder(state);
  return async () => {
    const report = await check();
    const { results, failures, missing, silent, lastAt, unknown: uncheckedReason } = report;
    await record([...results.keys()].map((host) => [host, failures.get(host)?.code]));
    const copies = new Map(
      [...results].flatMap(([host, text]) => {
        const result = readCopyResult(text);
        return result === undefined ? [] : [[host, result] as const];
      }),
    );
    // Copies begin after a snapshot. Until a host can take one, its own failure says what to do.
    const hasCopyJob = copies.size > 0 || [...results.values()].some((text) => readFileTime(text, COPIES.result));
    const lacksCopies = settings.copies !== undefined && !hasCopyJob && failures.size < results.size;
    const copyFailure = settings.copies && findCopyFailure(copies, settings, Date.now(), profile.hosts.length);
    const notSetUp = [
      ...(missing.length > 0 ? [t`Backups are not set up on ${formatList(missing)}.`] : []),
      ...(lacksCopies ? [t`Off-site copies are not set up.`] : []),
    ];
    return {
      failures: [...failures].map(([member, { code, why }]) => ({
        member,
        field: 'snapshotFailure',
        why,
        ...(code === 'failing' && { text: t`its host is not taking snapshots. ${why}` }),
      })),
      ...(notSetUp.length > 0 && { notSetUp: notSetUp.join(' ') }),
      unmet: {
        backups: rateFailures(report),
        ...(lacksCopies && { copies: 'missing' }),
        ...(copyFailure && { copies: 'failing' }),
      },
      successes: [...describeSave(lastAt), ...describeCopy(findNewestCopy(copies.values()))],
      unchecked: uncheckedReason && t`could not check whether the hosts take snapshots: ${uncheckedReason}`,
      warnings: [
        ...(silent.length > 0
          ? [t`the backup job on ${formatList(silent)} has no readable result; apply the settings (replay)`]
          : []),
        ...[...results].flatMap(([host, text]) => (failures.has(host) ? [] : describePruning(host, text))),
        ...(copyFailure ? [t`no recent off-site copy. ${copyFailure}`] : []),
      ],
    };
  };
}

function describePruning(host: string, result: string): string[] {
  const [, count] = /^pruned: (\d{1,6})$/m.exec(result) ?? [];
  if (count === undefined) return [];
  return [t`${host} is short of disk space, and deleted ${count} of its older backups early to take the last one`];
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
