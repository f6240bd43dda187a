/** What a repair must know before it writes on a client's host, of which no facts are gathered. */

import { t } from '../../../base/language.ts';
import { BACKUP_HOME, type BackupDisk } from '../../../etcd/data-disk.ts';
import FIND_DISK from '../../../hosts/scripts/find-disk.sh';
import type { Transport } from '../../../hosts/transport.ts';
import type { ClientFixes } from '../../client/fixes.ts';
import { findWriters } from './writers.ts';

const SCRIPT = `${FIND_DISK}\nfind_disk "$1"; printf '%s %s' "$?" "$disk"`;

/** @returns undefined if the folder is on the root file system */
async function findBackupDisk(transport: Transport, signal: AbortSignal): Promise<BackupDisk | undefined> {
  const { stdout } = await transport.exec(SCRIPT, { args: [BACKUP_HOME], signal, label: t`test the client` });
  const [, status, point] = /^(\d) (\/.+)$/.exec(stdout.toString()) ?? [];
  return point === undefined ? undefined : { point, isMounted: status === '0' };
}

/** @throws WizardError if the host fails */
export const inspectTargets = async (transport: Transport, fixes: ClientFixes, signal: AbortSignal) => ({
  writers: await findWriters(transport, fixes, signal),
  backupDisk: await findBackupDisk(transport, signal),
});
