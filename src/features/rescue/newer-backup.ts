/**
 * Looks for a backup that is newer than the surviving member's data. That member may have been down for a while unnoticed.
 *
 * Guard: a rescue takes the newest data. Every rescue passes here, through salvage.ts.
 */

import { asWizardError, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { hasKnownMember } from '../../etcd/member-id.ts';
import type { SnapshotContent } from '../../etcd/snapshot-file.ts';
import type { Transport } from '../../hosts/transport.ts';
import { type Findings, type PreflightFinding, warn } from '../../plan/finding.ts';
import { isKit } from '../../state/kits.ts';
import { fetchBackup } from '../snapshots/backups/fetch.ts';
import { type Backup, COPIES_MS, findBackups } from '../snapshots/backups/find.ts';
import { type DataFile, releaseData } from '../snapshots/file/data-file.ts';
import { getToken } from '../snapshots/file/own-data.ts';
import { inspectSnapshotFile } from '../snapshots/file/read.ts';
import { formatRestoreCommand } from '../snapshots/restore/command-line.ts';
import type { Rescue } from './context.ts';

type Content = Pick<SnapshotContent, 'revision' | 'members'>;

interface RejectedBackup extends Pick<PreflightFinding, 'why' | 'isUndone'> {
  backup: Backup;
}

export interface BackupSearch {
  /** The backup with the highest revision, if one is ahead of the survivor. The caller releases it. */
  file: DataFile | undefined;
  /** Warnings about backups that may be ahead, but are not used. */
  findings: Findings;
}

/** Opens a file or a backup, and asks only the hosts that take part. The caller releases it. @throws WizardError */
export function openBackup(
  { io, loaded: { profile }, reference, options, run }: Rescue,
  transports: ReadonlyMap<string, Transport>,
  name: string,
): Promise<DataFile> {
  return fetchBackup({ ...io, signal: run.signal }, name, {
    profile: { ...profile, hosts: profile.hosts.filter((host) => transports.has(host.name)) },
    reference,
    options,
    questions: run.interaction,
    report: (text) => run.emit({ type: 'note', text, transient: true }),
  });
}

/** @throws WizardError `interrupted`, or the reason why a newer kit cannot be opened */
export async function findNewerBackup(
  rescue: Rescue,
  transports: ReadonlyMap<string, Transport>,
  survivorData: Content,
): Promise<BackupSearch> {
  const { loaded, options, state, run } = rescue;
  const { profile } = loaded;
  const io = { ...rescue.io, signal: run.signal };
  const request = { profile, options, questions: run.interaction };
  const { backups, hosts, copies } = await findBackups(io, { ...request, opened: transports }, COPIES_MS);
  const token = getToken(profile, await state.read());

  let best: { file?: DataFile; revision: number } = { revision: survivorData.revision };
  const rejectedBackups: RejectedBackup[] = [];
  let skipsDownloads = false;
  for (const backup of backups) {
    // The revision in a name only says which files are worth opening. Their content decides.
    const isRemote = backup.path === undefined;
    if (backup.revision <= best.revision || (isRemote && skipsDownloads)) continue;
    let file: DataFile | undefined;
    try {
      file = await openBackup(rescue, transports, backup.path ?? backup.name);
      const content = await inspectSnapshotFile(file);
      if (hasSameHistory(content, survivorData, token)) {
        if (content.revision <= best.revision) continue;
        await releaseData(best.file);
        best = { file, revision: content.revision };
        continue;
      }
      rejectedBackups.push({ backup, why: t`It seems to be from before a restore, or from another cluster.` });
      // Backups come newest first, so the remaining remote ones are from before that restore, too.
      if (isRemote) skipsDownloads = true;
    } catch (thrown) {
      const error = asWizardError(thrown);
      if (error.code === 'interrupted') throw error;
      // A missing or mistyped passphrase is no reason to give up a kit's newer data.
      if (backup.path !== undefined && (await isKit(backup.path))) throw createKitError(backup.path, error);
      // Also a damaged file shows that there were later writes, and another place may have an intact copy of it.
      rejectedBackups.push({ backup, why: formatError(error), isUndone: true });
    } finally {
      if (file !== best.file) await releaseData(file);
    }
  }
  // Hosts and off-site copies whose backups could not be listed.
  const errors = [...hosts, copies].flatMap((location) => location?.error ?? []);
  const ahead = rejectedBackups.filter(({ backup }) => backup.revision > best.revision);
  const rejectedNewer = ahead.find(({ isUndone }) => isUndone) ?? ahead[0];
  return {
    file: best.file,
    findings: [rejectedNewer && warnOfUnused(rescue, rejectedNewer), errors.length > 0 && warnOfUnlisted(errors)],
  };
}

const createKitError = (kit: string, cause: WizardError): WizardError =>
  new WizardError(cause.code, t`The recovery kit ${kit} may have newer data, but could not be opened.`, {
    why: formatError(cause),
    next: [
      t`Try again and enter its passphrase, or pass it with --passphrase-file FILE.`,
      t`To do without it, move the kit away.`,
    ],
    cause,
  });

/**
 * Whether no restore lies between the backup and the survivor's data. Only then can their revisions be compared.
 *
 * Each restore has a new cluster token, from which its members' IDs are derived. Comparing the IDs themselves is only the
 * fallback, because a restore with etcd 3.4 leaves the earlier members in the database.
 */
function hasSameHistory(backup: Content, survivorData: Content, token: string | undefined): boolean {
  const hasIdFromToken = hasKnownMember(survivorData.members, { ids: [], token });
  const ids = hasIdFromToken ? [] : survivorData.members.map(({ id }) => id);
  return hasKnownMember(backup.members, { ids, token });
}

const formatError = ({ headline, why }: WizardError): string => [headline, why].filter(Boolean).join(' ');

const warnOfUnused = (
  { loaded, reference }: Rescue,
  { backup: { name, path, revision }, ...reason }: RejectedBackup,
): Findings =>
  warn('backup-unused', [], {
    what: t`The backup ${name} has a higher revision (${revision}), but is not used.`,
    ...reason,
    remedy: [
      reason.isUndone
        ? t`If you can get an intact copy of it, restore that after the rescue:`
        : t`If it has the data that you want, restore it after the rescue:`,
      formatRestoreCommand(reference, path ?? name, { over: loaded.profile.name }),
    ],
  });

const warnOfUnlisted = (errors: readonly WizardError[]): Findings =>
  warn('backups-unlisted', [], {
    what: t`Some backups could not be listed, and one of them may be newer.`,
    why: errors.map(formatError).join(' '),
  });
