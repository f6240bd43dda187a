/** Registers the upgrade page and its operation with the app. */

import type { Pages } from '../../feature.ts';
import { UpgradePage } from './page.tsx';

declare module '../../operations.ts' {
  interface Operations {
    /** to: absent for packages, whose latest version the hosts know. */
    upgrade: { to?: string };
  }
}

export const upgrade: Pages = { upgrade: UpgradePage };
