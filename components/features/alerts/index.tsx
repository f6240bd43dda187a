/** Registers the page and the operation of alerts with the app. */

import type { NotifyDestination } from '../../../src/profile/notify-services.ts';
import type { Pages } from '../../feature.ts';
import { NotifyPage } from './page.tsx';

declare module '../../operations.ts' {
  interface Operations {
    /** Sets where the hosts send alerts, or with `off`, turns alerts off. */
    notify: { off?: true } & Partial<NotifyDestination>;
  }
}

export const alerts: Pages = { notify: NotifyPage };
