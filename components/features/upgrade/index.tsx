/** Registers the upgrade page and its operation with the app. */

import type { Pages } from '../../feature.ts';
import { UpgradePage } from './page.tsx';

declare module '../../operations.ts' {
  interface Operations {
    /** to: the version of etcd. Without it, the hosts install the latest package of their distribution. */
    upgrade: { to?: string };
  }
}

export const upgrade: Pages = { upgrade: UpgradePage };
