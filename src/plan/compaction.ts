/**
 * Members that were set up without auto-compaction keep every old revision of their keys. A replay (a run that
 * applies the whole profile) turns on auto-compaction for them, and says so.
 */
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { getDefaultCompaction, lacksRevisionCount } from '../etcd/default-compaction.ts';
import type { Setting } from '../etcd/setting.ts';
import { skipsUnrelatedWork } from './allowed.ts';
import { type Findings, note, warn } from './finding.ts';
import type { Action } from './types.ts';
import type { ClusterView, HostView } from './view.ts';

/** Whether an existing member's present configuration has no auto-compaction. */
const keepsHistory = ({ hasStarted, configuredVariables }: HostView): boolean =>
  hasStarted && configuredVariables !== undefined && configuredVariables.ETCD_AUTO_COMPACTION_RETENTION === undefined;

/**
 * Whether to leave this setting out of a member's configuration, because it would turn on auto-compaction. An operation
 * that does only its own work, such as a member change, may run with a member down, so it must not restart others for
 * this flag. The next replay adds it.
 */
export const isCompactionLeftOut = ({ input }: ClusterView, view: HostView, [flag]: Setting): boolean =>
  skipsUnrelatedWork(input) &&
  keepsHistory(view) &&
  getDefaultCompaction(input.profile).some(([each]) => each === flag);

/** Notes the members on which this plan turns on auto-compaction by rewriting their files. */
export function noteCompaction({ input, hosts }: ClusterView, actions: readonly Action[]): Findings {
  if (skipsUnrelatedWork(input) || getDefaultCompaction(input.profile).length === 0) return [];
  const views = hosts.filter(
    (view) => keepsHistory(view) && actions.some(({ kind, host }) => kind === 'files' && host === view.name),
  );
  if (views.length === 0) return [];
  return note('auto-compaction', views, {
    what: t`From now on, old revisions of keys are deleted after an hour on ${formatList(views)}.`,
    why: t`Until now they were kept forever unless a client compacted them, so the database grew until etcd rejected writes. To keep more history, set auto-compaction-retention under etcd.extraArgs in the profile, for example to 24h; "0" keeps everything.`,
    isLoss: true,
  });
}

/** Only a warning, because a cluster may already run with these flags, and its renewals must go on. */
export const checkCompaction = ({ input }: ClusterView): Findings =>
  lacksRevisionCount(input.profile) &&
  warn('compaction-off', [], {
    what: t`With auto-compaction-mode "revision" and no number of revisions, etcd never compacts.`,
    why: t`The database then grows until etcd rejects writes.`,
    remedy: [
      t`Also set the number of revisions to keep, such as ${'auto-compaction-retention=1000'}.`,
      t`Change them in Settings (etcd flags) or in the profile (etcd.extraArgs).`,
    ],
  });
