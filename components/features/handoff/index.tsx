/** Registers the page and the operations that connect clients with the app. */

import type { ClientKind } from '../../../src/profile/consumers.ts';
import type { Pages } from '../../feature.ts';
import { Handoffs } from './page.tsx';

declare module '../../operations.ts' {
  interface Operations {
    /** Installs a client's certificate and settings. hosts: members or logins, separated by commas. */
    connect: { program: ClientKind; hosts: string; controlPlaneEndpoint?: string };
    'open-metrics': { showsJob: true };
    /** Without `hosts`, the client is disconnected on all of its hosts. */
    disconnect: { program: ClientKind; hosts?: string };
  }
}

export const handoff: Pages = { handoffs: Handoffs };
