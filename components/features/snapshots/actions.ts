/** What the Backups page and its plain-text menu show. */
import { formatCount } from '../../../src/base/format.ts';
import { t } from '../../../src/base/language.ts';
import type { SnapshotSettings } from '../../../src/profile/snapshots-schema.ts';
import type { Action } from '../../actions.ts';

export type BackupAction = 'save-daily' | 'stop-daily' | 'copies' | 'snapshot' | 'restore' | 'restore-keys';
/** `no-backups`: the profile has a schedule, but the hosts do not follow it. */
export type BackupFact = [severity: 'ok' | 'note' | 'warn', text: string, id?: 'no-backups'];

/**
 * Scripts choose from the plain-text menu by number, so the optional "Turn off" is last.
 * @param settings undefined while scheduled backups are off
 */
export const listBackupActions = (settings: SnapshotSettings | undefined): Action<BackupAction>[] => [
  {
    id: 'save-daily',
    title: t`Back up daily`,
    detail: settings ? t`set up or check the schedule on each host` : t`the hosts take a snapshot every day`,
  },
  { id: 'snapshot', title: t`Back up now`, detail: t`save all data to a file in this folder` },
  { id: 'restore', title: t`Restore`, detail: t`recover the data from a backup` },
  { id: 'restore-keys', title: t`Restore selected keys`, detail: t`from a snapshot; other keys are kept` },
  { id: 'copies', title: t`Copy off-site`, detail: settings?.copies?.to ?? t`to another computer, a disk or S3` },
  ...(settings
    ? [{ id: 'stop-daily' as const, title: t`Turn off`, detail: t`stop scheduled backups; snapshots are kept` }]
    : []),
];

export const lacksBackups = (facts: BackupFact[]): boolean => facts.some(([, , id]) => id === 'no-backups');

/** The schedule, unless the hosts' `facts` contradict it, and those facts. */
export const describeBackups = (settings: SnapshotSettings | undefined, facts: BackupFact[]): BackupFact[] =>
  lacksBackups(facts) ? facts : [describeSchedule(settings), ...facts];

function describeSchedule(settings: SnapshotSettings | undefined): BackupFact {
  if (settings === undefined) return ['note', t`Daily backups are off.`];
  const kept = formatCount(settings.keep, 'snapshot');
  return [
    'ok',
    settings.every === '1d'
      ? t`Daily backups are on; each host keeps ${kept}.`
      : t`Backups run every ${settings.every}; each host keeps ${kept}.`,
  ];
}
