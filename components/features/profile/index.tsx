/** Registers the profile's pages and operations with the app. */

import type { Pages } from '../../feature.ts';
import { MissingState } from './missing-state.tsx';
import { ProfilePage } from './page.tsx';
import { Settings } from './settings.tsx';

declare module '../../operations.ts' {
  interface Operations {
    /** Takes changes that were made from another computer into the saved profile. It has no options. */
    pull: Record<never, never>;
  }
}

export const profile: Pages = {
  profile: ({ onAction, ...props }) => <ProfilePage {...props} onEdit={() => onAction('edit')} />,
  'missing-state': MissingState,
  settings: ({ onOperate, ...props }) => (
    <Settings {...props} onChange={(apply) => onOperate({ kind: 'settings', apply })} />
  ),
};
