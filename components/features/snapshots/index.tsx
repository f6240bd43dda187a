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
    /** Saves a snapshot, and the encrypted profile and CA, into the folder `to`. */
    'recovery-kit': { to: string; passphrase: string };
    'save-daily': NoOptions;
    'stop-daily': NoOptions;
    /** Where the hosts copy their snapshots; `none` turns copies off. */
    copies: { to: string };
    restore: { file: string };
    /** Keys and prefixes are in their display form. With `deleted`, only keys that the cluster lacks are restored. */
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
