/** Plans the snapshots that hosts take of their members by themselves. */

import { posix } from 'node:path';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { SNAPSHOTS } from '../etcd/host-timers.ts';
import { compareVersions } from '../etcd/versions.ts';
import { toRootCommands } from '../hosts/service-commands.ts';
import type { Profile } from '../profile/schema.ts';
import { getSnapshotFolder } from '../profile/snapshots-schema.ts';
import { planAction } from './action.ts';
import { stop, warn } from './finding.ts';
import { explainMissingCopies, knowsCopySecrets } from './host-copies.ts';
import { isTimerOff, planTimerEnd } from './host-timers.ts';
import type { Check } from './preflight/check.ts';
import { findSnapshotFailure } from './snapshot-failure.ts';
import { explainUpdate, isSetUp, readLastResult } from './timer-result.ts';
import type { Action } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

export const SAVE_SCRIPT = posix.join(SNAPSHOTS.folder, 'save.sh');

/** One path is enough to notice a timer that the profile no longer asks for. */
export const listSnapshotFiles = ({ snapshots }: Profile): string[] =>
  snapshots
    ? [SNAPSHOTS.settings, SAVE_SCRIPT, SNAPSHOTS.result, ...Object.values(SNAPSHOTS.starters)]
    : [SNAPSHOTS.settings];

/** In a last round, when each member runs: the first snapshot is taken at once. */
export function planHostSnapshots(cluster: ClusterView, view: HostView): Action[] {
  const { profile, hostSnapshots, copySecrets } = cluster.input;
  const { name, facts, layout } = view;
  const { snapshots } = profile;
  if (layout.kind === 'embedded') return [];
  if (snapshots === undefined)
    return planTimerEnd(view, t`The profile does not ask for them (any more).`, {
      only: SNAPSHOTS,
      keepsPassword: true,
    });
  const wanted = hostSnapshots?.[name];
  const stale = wanted?.files.filter(({ path, text }) => facts.files[path]?.content !== text) ?? [];
  const last = readLastResult(facts.files[SNAPSHOTS.result]?.content);
  const copies = explainMissingCopies(cluster, view);
  const isDone = stale.length === 0 && isSetUp(last) && !isTimerOff(facts, SNAPSHOTS) && copies === undefined;
  if (wanted === undefined || isDone) return [];
  const copiedTo = knowsCopySecrets(copySecrets, cluster.input.facts) ? snapshots.copies?.to : undefined;
  const period = snapshots.every === '1d' ? t`every day` : t`every ${snapshots.every}`;
  return planAction('host-snapshots', name, {
    title: t`have the host save the data by itself, ${period}, into ${getSnapshotFolder(profile.name, snapshots)}${copiedTo === undefined ? '' : t`, and copy it to ${copiedTo}`}`,
    why:
      last?.state === 'unready'
        ? t`The last attempt failed. ${last.text}`
        : stale.length > 0 || !isSetUp(last)
          ? (explainUpdate(stale, last) ?? t`The profile asks for it (snapshots).`)
          : (copies ?? t`Its timer does not start at boot.`),
    commands: [...(stale.length > 0 ? [`# ${formatList(stale.map(({ path }) => path))}`] : []), ...wanted.start],
    files: wanted.files,
    start: wanted.start,
    round: 4,
  });
}

/** Since this version etcdctl restores no snapshots: only etcdutl does. */
const NEEDS_ETCDUTL = '3.6.0';

/** Releases of etcd and its images bring etcdutl; of Alpine's packages only a later one does, and others are known once installed. */
function lacksEtcdutl({ runtime, archive, version, needsPackage, facts }: HostView): boolean {
  const { manager, optional } = facts.package;
  return (
    !runtime.runsImage &&
    archive === undefined &&
    version !== undefined &&
    compareVersions(version, NEEDS_ETCDUTL) >= 0 &&
    !facts.etcdutl &&
    !optional &&
    (!needsPackage || manager === 'apk')
  );
}

/** Without it each host would fail to save its data, or to restore it, after much else was done. */
export const checkRestoreTools: Check = ({ input: { profile, allowed }, state, hosts }) => {
  const restores = allowed.newToken !== undefined;
  const lacking = profile.snapshots || restores ? hosts.filter(lacksEtcdutl) : [];
  const [first] = lacking;
  if (first === undefined) return [];
  return (state === 'new' || restores ? stop : warn)('etcdutl-missing', lacking, {
    what: restores
      ? t`No snapshot can be restored on ${formatList(lacking)}: etcdutl is missing.`
      : t`${formatList(lacking)} could not save snapshots: etcdutl is missing.`,
    why: t`Since etcd 3.6 only etcdutl can read and restore snapshots${first.facts.package.manager === 'apk' ? t`, and the package of etcd there does not have it` : ''}.`,
    remedy: [
      t`Have etcd from a release archive (in the profile etcd.install: archive, and etcd.archives), which brings it.`,
      ...(first.facts.package.manager === 'apk'
        ? [
            t`Or install its package, which Alpine has from 3.25 on:`,
            ...toRootCommands(first.facts, ['apk add etcd-utl']),
          ]
        : []),
      t`Or copy etcdutl from etcd’s release to /usr/local/bin there.`,
    ],
  });
};

/** The cluster works, so this is a warning. A host without the timer gets it by this plan. */
export const checkHostSnapshots: Check = ({ input: { profile, now }, hosts }) =>
  hosts.flatMap(({ name, facts }) => {
    const result = facts.files[SNAPSHOTS.result]?.content;
    const why =
      profile.snapshots && isSetUp(readLastResult(result)) && findSnapshotFailure(result, profile.snapshots, now);
    if (!why) return [];
    return warn('host-snapshot-failed', [name], {
      what: t`${name} could not save the data of its member.`,
      why,
      remedy: [t`It tries again every hour. To try at once, on that host:`, `sudo ${SAVE_SCRIPT} now`],
    });
  });
