/** The extra evidence for a repair that starts from a failing client (`doctor --client`), and two queries over it. */

import { t } from '../../../base/language.ts';
import type { BackupDisk } from '../../../etcd/data-disk.ts';
import type { ClientFix, ClientFixes } from '../../client/fixes.ts';
import { describeLoginSteps } from '../../client/login-steps.ts';
import type { Evidence, RepairHost } from '../../evidence.ts';

export interface FailingClient extends ClientFixes {
  host: RepairHost;
  /**
   * By path, the account that may write into each existing file. Undefined if the repair runs as the user, without
   * root.
   */
  writers: ReadonlyMap<string, string> | undefined;
  backupDisk?: BackupDisk | undefined;
  /** The user lets the repair restart the client. */
  mayRestart?: boolean | undefined;
}

/** The account that can safely write into the file; undefined if there is none. A repair without root gets "root", which means no change of account. */
export const getWriter = (failing: FailingClient | undefined, path: string): string | undefined =>
  failing?.writers === undefined ? 'root' : failing.writers.get(path);

export type RepairEvidence = Evidence & {
  failing?: FailingClient | undefined;
  /** The time in the names of backups and new files. Default: that of the inspection. */
  stampedAt?: number;
};

/**
 * The instructions for a client that gets a certificate without a Common Name. That names no etcd user, so the client
 * has to log in.
 * @returns undefined if the client needs no password login, or already has one
 */
export function findLoginSteps(fixes: readonly ClientFix[] = []) {
  const fix = fixes.find(({ needs, test }) => needs.isAnonymous && !test.config.hasLogin);
  if (fix === undefined) return undefined;
  const what = t`The client also needs an etcd username and password, which you have to set.`;
  const steps = describeLoginSteps(fix.test.config, fix.change);
  return { what, ...steps, commands: steps.adminCommands ?? steps.loginCommands ?? [] };
}
