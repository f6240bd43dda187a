/** The evidence of a repair that starts from a failing client. */

import type { ClientFixes } from '../../client/fixes.ts';
import type { Evidence, RepairHost } from '../../evidence.ts';

export interface FailingClient extends ClientFixes {
  host: RepairHost;
  /** The account that may write into each existing file. Undefined if the repair runs as the user, without root. */
  writers: ReadonlyMap<string, string> | undefined;
  /** The user lets the repair restart it. */
  mayRestart?: boolean | undefined;
}

/** @returns undefined if no account can safely write into that file. "root" also stands for a repair without root. */
export const getWriter = (failing: FailingClient | undefined, path: string): string | undefined =>
  failing?.writers === undefined ? 'root' : failing.writers.get(path);

export type RepairEvidence = Evidence & { failing?: FailingClient | undefined };
