import type { ReactNode } from 'react';
import { t } from '../../../src/base/language.ts';
import type { PageProps } from '../../feature.ts';
import { bold, dim, line } from '../../lines.ts';
import { MenuScreen } from '../../screens/menu-screen.tsx';
import { BACKUP_ACTIONS, type BackupAction } from './actions.ts';

export function BackupsPage({ name, message, onAction, onOperate, onBack }: PageProps): ReactNode {
  const choose = (id: BackupAction) => (id === 'save-daily' ? onOperate({ kind: id }) : onAction(id));
  return (
    <MenuScreen
      title={line(bold(name), dim(t`   backups`))}
      entries={BACKUP_ACTIONS.map((action) => ({ ...action, run: () => choose(action.id) }))}
      message={message}
      about={t`A snapshot is a file that contains all of the cluster’s data. Nothing changes on any host until you confirm the plan.`}
      onBack={onBack}
    />
  );
}
