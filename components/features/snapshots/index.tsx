/** Registers the pages and operations of backups and restores with the app. */

import type { Pages } from '../../feature.ts';
import type { NoOptions } from '../../operations.ts';
import { BackupsPage } from './backups-page.tsx';
import { CopiesPage } from './copies-page.tsx';
import { KitPage } from './kit-page.tsx';
import { RestorePage } from './restore-page.tsx';

declare module '../../operations.ts' {
  interface Operations {
    /** Saves a snapshot into the current folder. */
    'save-snapshot': NoOptions;
    'recovery-kit': { to: string; passphrase: string };
    'save-daily': NoOptions;
    'stop-daily': NoOptions;
    /** Where the hosts copy their snapshots; `none` turns copies off. */
    copies: { to: string };
    restore: { file: string };
    /** Keys and prefixes as they are shown. deleted: only those that the cluster no longer has. */
    'restore-keys': { file: string; keys: string[]; prefixes: string[]; deleted?: true };
  }
}

export const snapshots: Pages = {
  backups: BackupsPage,
  'recovery-kit': KitPage,
  copies: (props) => <CopiesPage {...props} onBack={() => props.onAction('backups')} />,
  restore: (props) => <RestorePage {...props} onBack={() => props.onAction('backups')} />,
  'restore-keys': (props) => <RestorePage {...props} onlyKeys onBack={() => props.onAction('backups')} />,
};
