/** Writes a file of the members' record. */

import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { formatOwnCommand } from '../base/suggested-command.ts';
import type { Transport } from '../hosts/transport.ts';
import { SHARED_RECORD_FILE } from '../plan/applied/shared-file.ts';
import { type PreflightFinding, warn } from '../plan/finding.ts';
import type { Plan } from '../plan/types.ts';
import type { ConvergeOptions } from './options.ts';
import WRITE_RECORD from './write-record.sh';

/** A member works without the file, so a failure does not end the run. @returns the failed hosts */
export async function putFile(
  members: ReadonlyMap<string, Transport>,
  { path, text, isPublic }: { path: string; text: string; isPublic?: boolean },
  signal: AbortSignal,
): Promise<string[]> {
  const options = {
    args: isPublic ? [path, '022'] : [path],
    input: Buffer.from(text),
    privileged: true,
    signal,
    timeoutMs: 30_000,
    label: t`record the settings`,
  };
  const writes = [...members].map(async ([name, transport]) => {
    // Announcing a privileged script runs nothing. It lets scripts share one check of the sudo password.
    transport.announce?.([{ script: WRITE_RECORD }]);
    const result = await transport.exec(WRITE_RECORD, options).catch(() => undefined);
    return result?.code === 0 ? [] : [name];
  });
  const failedHosts = (await Promise.all(writes)).flat();
  return signal.aborted ? [] : failedHosts;
}

export const describeFailure = (path: string, hosts: readonly string[]): string =>
  t`Could not write ${path} on ${formatList(hosts)}.`;

export const warnOfUnwritten = (path: string, hosts: string[], profileName: string): PreflightFinding =>
  warn('record-unwritten', hosts, {
    what: describeFailure(path, hosts),
    why: t`Without this record, a run from another computer may undo the changes.`,
    remedy: [t`Check that the disk has room and is writable, then run:`, formatOwnCommand(['replay', profileName])],
    isUnmet: true,
    isUndone: true,
  });

/**
 * Gives the members what this computer knows of installed clients, revocations, and lost and withheld hosts.
 * @returns a warning if a member did not get it
 */
export async function shareRecord(
  { writeSharedRecord, profileName }: ConvergeOptions,
  members: ReadonlyMap<string, Transport>,
  { isUninstall, skipped }: Plan,
): Promise<PreflightFinding[]> {
  if (writeSharedRecord === undefined || isUninstall) return [];
  const failedHosts = await writeSharedRecord(new Map([...members].filter(([name]) => !skipped?.hosts.includes(name))));
  return failedHosts.length === 0 ? [] : [warnOfUnwritten(SHARED_RECORD_FILE, failedHosts, profileName)];
}
