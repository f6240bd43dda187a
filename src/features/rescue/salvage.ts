/**
 * The first half of a rescue: chooses the data to restore, and saves it as a snapshot on this computer.
 *
 * Guard: a rescue takes the newest data. Every rescue compares the disks of the surviving members (snapshots/disk/furthest.ts)
 * and the known backups (newer-backup.ts) here.
 */

import { rename, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { inspectCluster } from '../../engine/scope.ts';
import type { Transport } from '../../hosts/transport.ts';
import { readSettings } from '../../plan/applied/outdated.ts';
import type { RescueRecord } from '../../plan/controller-state.ts';
import type { Findings } from '../../plan/finding.ts';
import { buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import { withLastSeen } from '../../state/last-seen.ts';
import { getRescueFolder } from '../snapshots/backups/find.ts';
import { isOfOtherCluster } from '../snapshots/file/own-data.ts';
import { readSnapshotFile } from '../snapshots/file/read.ts';
import type { SavedSnapshot } from '../snapshots/file/save.ts';
import { captureSnapshot, recordSnapshot } from '../snapshots/file/take.ts';
import { formatCommand } from './command-line.ts';
import type { Rescue } from './context.ts';
import type { Interrupted } from './interrupted.ts';
import { findNewerBackup } from './newer-backup.ts';
import { pickOpen, type Survey, surveyHosts } from './survey.ts';

type Transports = ReadonlyMap<string, Transport>;

export interface Salvage {
  /** The chosen snapshot and where it came from. It is saved, so that an interrupted rescue can continue. */
  decisions: RescueRecord;
  /** Hosts that are left out, although their etcd may be running. */
  answering: string[];
  /** Warnings about backups that may be newer, but are not used. */
  findings: Findings;
  /** This run has written the snapshot. */
  isNewFile: boolean;
}

/** @throws WizardError */
export async function salvageData(rescue: Rescue, interrupted: Interrupted | undefined): Promise<Salvage> {
  const { io, loaded, options, state, run } = rescue;
  const { interaction, emit, signal } = run;
  const connect = {
    ...buildConnectOptions(io, interaction, signal, options),
    onState: (host: string, progress: 'connecting' | 'connected' | 'failed', detail: string) =>
      emit({ type: 'host', host, state: progress, detail }),
  };
  // Hosts that `--without` names, or that the interrupted rescue has left out, are not contacted.
  const without = [...(options.without ?? []), ...(interrupted?.gone ?? [])];
  const hosts = withLastSeen(loaded.profile.hosts, await state.read()).filter(({ name }) => !without.includes(name));
  return withTransports(hosts, connect, async (transportsOrErrors) => {
    const survey = await surveyHosts(rescue, transportsOrErrors, interrupted);
    const transports = pickOpen(transportsOrErrors);
    if (interrupted === undefined) return readSurvivors(rescue, survey, { transports, sources: transports });
    if (!mayHaveNewerData(survey, interrupted)) return reuseSnapshot(rescue, survey, transports, interrupted);
    const { survivors } = interrupted;
    const sources = new Map([...transports].filter(([name]) => survivors.includes(name)));
    return readSurvivors(rescue, { ...survey, withData: survivors }, { transports, sources });
  });
}

/** Whether the survivors can be read again, and may hold writes that the interrupted rescue's snapshot lacks. */
function mayHaveNewerData({ withData, changed }: Survey, { survivors, startsOver }: Interrupted): boolean {
  const allHaveData = survivors.every((name) => withData.includes(name));
  if (!allHaveData) return false;
  // Release 1.4.0 replaced the survivor's data with a copy of that same data, and may have started the member on it.
  // Clients may have written to the copy since.
  if (startsOver) return true;
  const isOriginalDataInPlace = survivors.every((name) => !changed.includes(name));
  return isOriginalDataInPlace;
}

/** Continues an interrupted rescue with the snapshot that it saved, unless a newer backup has turned up. */
async function reuseSnapshot(
  rescue: Rescue,
  { gone, answering }: Survey,
  transports: Transports,
  { begunAt: _begunAt, startsOver: _startsOver, ...earlierDecisions }: Interrupted,
): Promise<Salvage> {
  const content = await readSnapshotFile(earlierDecisions.file);
  const { file, findings } = await findNewerBackup(rescue, transports, content);
  const newerBackup = file !== undefined && {
    file,
    survivorRevision: earlierDecisions.survivorRevision ?? content.revision,
  };
  return { decisions: { ...earlierDecisions, gone, ...newerBackup }, answering, findings, isNewFile: false };
}

/**
 * Takes a snapshot from the survivor with the newest data, and prefers a backup that is newer still.
 * @param transports all reachable hosts, which are searched for backups
 * @param sources the hosts whose data is read
 */
async function readSurvivors(
  rescue: Rescue,
  { gone, withData, answering }: Survey,
  { transports, sources }: Record<'transports' | 'sources', Transports>,
): Promise<Salvage> {
  const { io, loaded, reference, options, state, run } = rescue;
  const profile = { ...loaded.profile, hosts: loaded.profile.hosts.filter(({ name }) => sources.has(name)) };
  const snapshotRun = { ...run, profile, profileName: reference, state };
  const folder = getRescueFolder(io, profile.name);
  // `folderOption` is what an error advises for choosing another folder.
  const saved = await captureSnapshot(snapshotRun, sources, { folder, folderOption: 'XDG_STATE_HOME' });
  // `survivor` had the newest data. `unread` says why the data of other members could not be read.
  const { member: survivor, logProblem, unread } = saved;
  const origin = { gone, survivors: withData, survivor, unread };
  try {
    await assertOwnData(rescue, saved, gone, sources);
    const { file: backup, findings } = await findNewerBackup(rescue, transports, saved);
    if (backup !== undefined) {
      const newerBackup = { file: backup, survivorRevision: saved.revision };
      return { decisions: { ...origin, ...newerBackup }, answering, findings, isNewFile: false };
    }
    // Named like a scheduled backup, so that the list of backups shows whose data it is.
    const file = join(folder, basename(saved.file).replace(profile.name, `${profile.name}-${survivor}`));
    await rename(saved.file, file);
    if (!options.dryRun) await recordSnapshot(snapshotRun, { ...saved, file });
    return { decisions: { ...origin, file, logProblem }, answering, findings, isNewFile: true };
  } finally {
    // An unused snapshot is deleted, or it would be listed as the latest backup. A used one has been renamed by now.
    await rm(saved.file, { force: true });
  }
}

/**
 * For data that does not fit the saved profile: whether it fits the profile in the hosts' record instead. Member IDs follow
 * from the cluster token, so another computer has then restored the cluster, or set it up again, with a new token.
 */
async function isSavedProfileOutdated(
  { loaded, state, run }: Rescue,
  saved: SavedSnapshot,
  sources: Transports,
): Promise<boolean> {
  const { profile, stored: isSavedProfile } = loaded;
  // A profile that was given by its path is never rewritten, so the advice to pull it would not help.
  if (!isSavedProfile) return false;
  const { record } = readSettings(await inspectCluster({ profile, state, signal: run.signal }, sources), profile);
  return record !== undefined && !isOfOtherCluster(saved, record.profile, await state.read());
}

/** @throws WizardError `bad-input` if the member IDs in the data are not this cluster's, unless `--other-cluster` was given */
async function assertOwnData(
  rescue: Rescue,
  saved: SavedSnapshot,
  gone: readonly string[],
  sources: Transports,
): Promise<void> {
  const { loaded, reference, options, state } = rescue;
  const { name } = loaded.profile;
  if (options.otherCluster || !isOfOtherCluster(saved, loaded.profile, await state.read())) return;
  if (await isSavedProfileOutdated(rescue, saved, sources))
    throw new WizardError('bad-input', t`${name} was restored or set up again after this profile was saved.`, {
      host: saved.member,
      next: [
        t`Update the profile from the hosts:`,
        `etcd-wizard profile pull ${quote(reference)}`,
        t`Then run this again:`,
        formatCommand(rescue, gone),
      ],
    });
  throw new WizardError(
    'bad-input',
    t`According to this computer’s records, the data on ${saved.member} is not that of ${name}.`,
    {
      host: saved.member,
      why: t`None of its members (${formatList(saved.members)}) is known to have belonged to ${name}, regardless of their names.`,
      next: [
        t`Restore a backup instead. To list the backups:`,
        `etcd-wizard snapshot list ${quote(reference)}`,
        t`If it is the right data anyway:`,
        formatCommand(rescue, gone, { otherCluster: true }),
      ],
    },
  );
}
