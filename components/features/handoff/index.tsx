/** Registers the page and the operations that connect clients with the app. */

import type { ClientKind } from '../../../src/profile/consumers.ts';
import type { Pages } from '../../feature.ts';
import { Handoffs } from './page.tsx';

declare module '../../operations.ts' {
  interface Operations {
    /** hosts: as `handoff --hosts` takes them. */
    connect: { program: ClientKind; hosts: string; controlPlaneEndpoint?: string };
    disconnect: { program: ClientKind; hosts?: string };
  }
}

export const handoff: Pages = { handoffs: Handoffs };
