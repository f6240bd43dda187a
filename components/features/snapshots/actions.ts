import { t } from '../../../src/base/language.ts';
import type { Action } from '../../actions.ts';

export type BackupAction = 'save-daily' | 'copies' | 'snapshot' | 'restore' | 'restore-keys';

/** The entries of the Backups page. */
export const BACKUP_ACTIONS: readonly Action<BackupAction>[] = [
  { id: 'save-daily', title: t`Save daily`, detail: t`its hosts save the data every day` },
  { id: 'snapshot', title: t`Save now`, detail: t`all its data, into a file in this folder` },
  { id: 'restore', title: t`Restore`, detail: t`bring the data of such a file back` },
  { id: 'restore-keys', title: t`Restore single keys`, detail: t`of such a file; all others stay` },
  { id: 'copies', title: t`Copy elsewhere`, detail: t`out of the house: to another computer, a disk or S3` },
];
