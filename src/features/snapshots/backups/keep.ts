/**
 * Stores a snapshot that the user did not ask for as a file: that of a rescue, or from before an upgrade. It goes among the
 * hosts' backups, so that this computer keeps no unencrypted data. Its name has no host, so retention never deletes it.
 */

import { cleanLine } from '../../../base/clean.ts';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { fillScript } from '../../../base/fill-script.ts';
import { t } from '../../../base/language.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { DEFAULT_SCHEDULE } from '../../../profile/snapshots-schema.ts';
import { readFileParts } from '../file/data-file.ts';
import type { SavedSnapshot } from '../file/save.ts';
import { reportSnapshot, type SnapshotRun } from '../file/take.ts';
import template from './keep-backup.sh';
import { getBackupFolder, getSpareFolder } from './on-hosts.ts';

export const KEEP_BACKUP = fillScript(template, { DEFAULT: DEFAULT_SCHEDULE.directory });
const UPLOAD_MS = 3 * 3600_000;

/**
 * @param saved a temporary snapshot
 * @param options.copies how many hosts get it, the snapshot's source first. One has to succeed
 * @param options.alternative advice that follows a failure
 * @returns its places, as `HOST:PATH`
 * @throws WizardError
 */
export async function keepOnHosts(
  run: SnapshotRun,
  transports: ReadonlyMap<string, Transport>,
  saved: SavedSnapshot,
  { copies, alternative = [] }: { copies: number; alternative?: string[] },
): Promise<string[]> {
  const isSource = ({ host }: Transport) => Number(host === saved.member);
  const places: string[] = [];
  const reasons: string[] = [];
  for (const transport of [...transports.values()].toSorted((a, b) => isSource(b) - isSource(a))) {
    if (places.length === copies) break;
    try {
      places.push(await upload(run, transport, saved));
    } catch (thrown) {
      if (run.signal.aborted) throw thrown;
      reasons.push(asWizardError(thrown).message);
    }
  }
  if (places.length === 0)
    throw new WizardError('remote', t`No host can store the snapshot.`, {
      why: reasons.join('\n'),
      next: [t`Fix the problem, then run the same command again.`, ...alternative],
    });
  reportSnapshot(run, saved);
  return places;
}

async function upload({ profile, emit, signal }: SnapshotRun, transport: Transport, saved: SavedSnapshot) {
  const { host } = transport;
  emit({ type: 'waiting', host, reason: t`saving the snapshot with the backups` });
  const { code, stdout, stderr } = await transport.exec(KEEP_BACKUP, {
    args: [
      getBackupFolder(profile),
      saved.file,
      saved.checksum,
      String(Math.ceil(saved.bytes / 1024)),
      getSpareFolder(profile),
    ],
    input: () => readFileParts(saved.data),
    privileged: true,
    timeoutMs: UPLOAD_MS,
    signal,
    label: t`save the snapshot`,
  });
  if (code === 0) return cleanLine(`${host}:${stdout.toString().trim()}`);
  throw new WizardError('remote', cleanLine(`${host}: ${stderr.toString().trim().split('\n').at(-1)}.`));
}
