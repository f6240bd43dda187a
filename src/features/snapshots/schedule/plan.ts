/**
 * Plans the scheduled backup job for every run: installs or updates it on hosts whose files differ from the profile, removes it
 * if backups are off, and repeats failed backups. Pure.
 */

import { posix } from 'node:path';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import type { HostTimerFiles } from '../../../etcd/host-timers.ts';
import { COPIES, SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { planAction } from '../../../plan/action.ts';
import { warn } from '../../../plan/finding.ts';
import { type JobHost, type JobPlan, LAST_ROUND } from '../../../plan/host-jobs.ts';
import { isTimerOff, listStaleFiles, planTimerRemoval } from '../../../plan/host-timers.ts';
import type { Check } from '../../../plan/preflight/check.ts';
import { explainUpdate, isSetUp, readLastResult } from '../../../plan/timer-result.ts';
import type { Action } from '../../../plan/types.ts';
import type { ClusterView, HostView } from '../../../plan/view.ts';
import { parseCopyPlace } from '../../../profile/copies-schema.ts';
import { getSchedule, getSnapshotFolder } from '../../../profile/snapshots-schema.ts';
import {
  COPY_FILE,
  COPY_SECRET_FILES,
  checkHostCopies,
  explainMissingCopies,
  knowsCopySecrets,
} from '../copies/plan.ts';
import { checkBackupDisks } from './disks.ts';
import { findSnapshotFailure } from './failure.ts';

declare module '../../../plan/types.ts' {
  interface FeatureActions {
    /** The secrets for copies are added when the files are written. */
    'host-snapshots': HostTimerFiles & {
      /** The result's line about the latest snapshot. By it, save.sh tells a folder whose disk is away from a new one. */
      savedLine?: string;
    };
    /** Repeats a scheduled backup that has failed or is overdue. */
    'retry-backup': object;
  }
}

declare module '../../../plan/input.ts' {
  interface JobInput {
    /** The job's files by member name; absent without a schedule. */
    hostSnapshots?: Record<string, HostTimerFiles>;
    /** SHA-256 of the secrets for copies, by path on the hosts. Absent: this computer does not have them. */
    copySecrets?: Record<string, string>;
    /** The run answers for the backups of all hosts, as a replay does. Any other leaves a failed one to the host's timer. */
    retriesBackups?: boolean;
  }
}

export const SAVE_SCRIPT = posix.join(SNAPSHOTS.folder, 'save.sh');

/**
 * @param keepsPassword set if backups end on all hosts. The password of the off-site copies then stays on the host, because it may
 *   exist nowhere else.
 */
function planRemoval(host: JobHost, why: string, keepsPassword: boolean): Action[] {
  const settings = host.facts.files[SNAPSHOTS.settings]?.content ?? '';
  const folder = /^folder=(.*)$/m.exec(settings)?.[1];
  const removal = {
    id: 'host-snapshots-end',
    title: t`turn off scheduled backups`,
    why: folder === undefined ? why : t`${why} Existing snapshots stay in ${folder}.`,
  };
  const hasCopies = /^copy_to=/m.test(settings);
  if (folder === undefined || !hasCopies) return planTimerRemoval(SNAPSHOTS, host, removal);
  const password = `${folder}/copies-password`;
  // A host that leaves the cluster must not keep the password, which also decrypts future copies.
  if (!keepsPassword) return planTimerRemoval(SNAPSHOTS, host, { ...removal, cleanup: [`rm -f ${password}`] });
  return planTimerRemoval(SNAPSHOTS, host, {
    ...removal,
    why: t`${removal.why} The password for the copies stays in ${password}.`,
    cleanup: [`cp -p ${COPIES.folder}/password ${password} || true`],
  });
}

/** Sets up or updates the job on one host. That also takes the first snapshot. */
function planHostSnapshots(cluster: ClusterView, view: HostView): Action[] {
  const { profile, hostSnapshots, copySecrets, retriesBackups, allowed } = cluster.input;
  const { name, facts, layout } = view;
  const { snapshots } = profile;
  // An etcd that is embedded in another program, such as k3s, gets no backup job.
  if (layout.kind === 'embedded') return [];
  if (!snapshots) return planRemoval(view, t`The profile turns them off.`, true);
  const wantedFiles = hostSnapshots?.[name];
  const staleFiles = wantedFiles ? listStaleFiles(facts, wantedFiles) : [];
  const lastResult = readLastResult(facts.files[SNAPSHOTS.result]?.content);
  const copiesReason = explainMissingCopies(cluster, view);
  const isUpToDate =
    staleFiles.length === 0 && isSetUp(lastResult) && !isTimerOff(facts, SNAPSHOTS) && copiesReason === undefined;
  const isLeftToTimer = staleFiles.length === 0 && lastResult?.state === 'unready' && !retriesBackups;
  if (wantedFiles === undefined || isLeftToTimer) return [];
  const timing = { round: LAST_ROUND, ...(!allowed.requiresBackups && { isOptional: true as const }) };
  if (isUpToDate) {
    const failure = findSnapshotFailure(facts.files[SNAPSHOTS.result]?.content, snapshots, cluster.input.now);
    if (!retriesBackups || failure === undefined) return [];
    const retry = { title: t`take the missing backup`, why: failure.why, commands: [`${SAVE_SCRIPT} now`] };
    return planAction('retry-backup', name, { ...retry, ...timing });
  }
  const copiedTo = knowsCopySecrets(copySecrets, cluster.input.facts) ? snapshots.copies?.to : undefined;
  const savedLine = /^saved .+$/m.exec(facts.files[SNAPSHOTS.result]?.content ?? '')?.[0];
  const period = snapshots.every === '1d' ? t`every day` : t`every ${snapshots.every}`;
  return planAction('host-snapshots', name, {
    title: t`take a snapshot ${period}, saved in ${getSnapshotFolder(profile.name, snapshots)}${copiedTo === undefined ? '' : t`, with a copy in ${copiedTo}`}`,
    why: explainSetup(staleFiles, lastResult, copiesReason, facts.files[SNAPSHOTS.result] !== undefined),
    details: [
      t`Each host keeps the newest ${snapshots.keep}.`,
      ...(snapshots.copies && copiedTo !== undefined
        ? [t`The newest ${snapshots.copies.keep} off-site copies are kept.`]
        : []),
    ],
    commands: [
      ...(staleFiles.length > 0 ? [`# ${formatList(staleFiles.map(({ path }) => path))}`] : []),
      ...wantedFiles.start,
    ],
    files: wantedFiles.files,
    start: wantedFiles.start,
    ...(savedLine !== undefined && { savedLine }),
    ...timing,
  });
}

function explainSetup(
  staleFiles: ReturnType<typeof listStaleFiles>,
  lastResult: ReturnType<typeof readLastResult>,
  copiesReason: string | undefined,
  hasJob: boolean,
): string {
  if (lastResult?.state === 'unready') return t`The last attempt failed. ${lastResult.text}`;
  if (lastResult === undefined)
    return hasJob ? t`Its last run left no result.` : t`Backups are on unless the profile has "snapshots: false".`;
  if (staleFiles.length > 0) return explainUpdate(staleFiles, lastResult) ?? t`Its settings or files differ.`;
  return copiesReason ?? t`Its timer is stopped or disabled.`;
}

/** A failed backup is only a warning, because the cluster works. A host without the timer gets no warning: this plan sets it up. */
const checkHostSnapshots: Check = ({ input: { profile, now, allowed }, hosts, profileArg }) =>
  hosts.flatMap(({ name, facts }) => {
    const result = facts.files[SNAPSHOTS.result]?.content;
    const lastResult = readLastResult(result);
    const staysAsItIs = allowed.requiresBackups ? isSetUp(lastResult) : lastResult !== undefined;
    const why = profile.snapshots && staysAsItIs && findSnapshotFailure(result, profile.snapshots, now)?.why;
    if (!why) return [];
    return warn('host-snapshot-failed', [name], {
      what: t`${name} could not back up its member.`,
      why,
      remedy: isSetUp(lastResult)
        ? [t`The host retries every hour. To retry now, run on that host:`, `sudo ${SAVE_SCRIPT} now`]
        : [t`Fix the cause, then try again:`, `etcd-wizard snapshot schedule ${profileArg}`],
    });
  });

/** Setting a host up tests its copies again. Without that, a run that answers for the backups leaves a failure as it is. */
const isCopyFailureFinal = (cluster: ClusterView): boolean =>
  cluster.input.retriesBackups === true &&
  cluster.hosts.every((view) => planHostSnapshots(cluster, view).every(({ kind }) => kind !== 'host-snapshots'));

export const SNAPSHOT_PLAN: JobPlan = {
  timer: SNAPSHOTS,
  fields: ['snapshots'],
  isEnabled: ({ snapshots }) => Boolean(snapshots),
  listFiles: (profile) => ({
    files: [
      SNAPSHOTS.settings,
      SAVE_SCRIPT,
      SNAPSHOTS.result,
      ...Object.values(SNAPSHOTS.starters),
      ...(getSchedule(profile)?.copies ? [COPY_FILE, COPIES.result] : []),
    ],
    secrets: getSchedule(profile)?.copies ? COPY_SECRET_FILES : [],
  }),
  listTools(profile, action) {
    const snapshots = getSchedule(profile);
    // A host gets no copy script if the password is missing, and then needs no restic.
    const lacksCopies = action?.kind === 'host-snapshots' && !action.files.some(({ path }) => path === COPY_FILE);
    if (!snapshots?.copies || lacksCopies) return [];
    return parseCopyPlace(snapshots.copies.to)?.kind === 'ssh' ? ['restic', 'ssh'] : ['restic'];
  },
  check: (cluster) => [
    checkBackupDisks(cluster),
    checkHostSnapshots(cluster),
    checkHostCopies(cluster, isCopyFailureFinal(cluster)),
  ],
  plan: planHostSnapshots,
  planRemoval,
};
