import type { Pages } from '../../feature.ts';
import { ProfilePage } from './page.tsx';
import { Settings } from './settings.tsx';

export const profile: Pages = {
  profile: ({ onAction, ...props }) => <ProfilePage {...props} onEdit={() => onAction('edit')} />,
  settings: ({ onOperate, ...props }) => (
    <Settings {...props} onChange={(apply) => onOperate({ kind: 'settings', apply })} />
  ),
};
