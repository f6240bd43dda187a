/** The evidence of a repair that starts from a failing client. */

import type { ClientFixes } from '../../client/fixes.ts';
import type { Evidence, RepairHost } from '../../evidence.ts';

export interface FailingClient extends ClientFixes {
  host: RepairHost;
  /** The user lets the repair restart it. */
  mayRestart?: boolean | undefined;
}

export type RepairEvidence = Evidence & { failing?: FailingClient | undefined };
