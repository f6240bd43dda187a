import { t } from '../../../src/base/language.ts';
import type { Action } from '../../actions.ts';

export type BackupAction = 'save-daily' | 'copies' | 'snapshot' | 'restore' | 'restore-keys';

/** The entries of the Backups page. */
export const BACKUP_ACTIONS: readonly Action<BackupAction>[] = [
  { id: 'save-daily', title: t`Back up daily`, detail: t`the hosts take a snapshot every day` },
  { id: 'snapshot', title: t`Back up now`, detail: t`save all data to a file in this folder` },
  { id: 'restore', title: t`Restore`, detail: t`recover the data from a snapshot file` },
  { id: 'restore-keys', title: t`Restore selected keys`, detail: t`from a snapshot; other keys are kept` },
  { id: 'copies', title: t`Copy off-site`, detail: t`to another computer, a disk or S3` },
];
