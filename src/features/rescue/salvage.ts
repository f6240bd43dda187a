/**
 * The first half of a rescue: chooses the data to restore, and reads it into a temporary snapshot.
 *
 * Guard: a rescue takes the newest data. Every rescue compares the disks of the surviving members (snapshots/disk/furthest.ts)
 * and the known backups (newer-backup.ts) here.
 */

import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { inspectCluster } from '../../engine/scope.ts';
import type { Transport } from '../../hosts/transport.ts';
import { readSettings } from '../../plan/applied/outdated.ts';
import type { RescueRecord } from '../../plan/controller-state.ts';
import type { DataReading } from '../../plan/data-losses.ts';
import type { Findings } from '../../plan/finding.ts';
import { buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import { withLastSeen } from '../../state/last-seen.ts';
import { type DataFile, getOrigin, releaseData } from '../snapshots/file/data-file.ts';
import { isOfOtherCluster } from '../snapshots/file/own-data.ts';
import { readSnapshotFile } from '../snapshots/file/read.ts';
import type { SavedSnapshot } from '../snapshots/file/save.ts';
import { getTemporaryTarget } from '../snapshots/file/spool.ts';
import { captureSnapshot, recordMembers } from '../snapshots/file/take.ts';
import { formatCommand } from './command-line.ts';
import type { Rescue } from './context.ts';
import type { Interrupted } from './interrupted.ts';
import { readLeftOut } from './left-out.ts';
import { findNewerBackup, openBackup } from './newer-backup.ts';
import { pickOpen, type Survey, surveyHosts } from './survey.ts';

type Transports = ReadonlyMap<string, Transport>;

interface ChosenData {
  /** The chosen snapshot and where it came from. It is saved, so that an interrupted rescue can continue. */
  decisions: RescueRecord;
  /** Hosts that are left out, although their etcd may be running. */
  answering: string[];
  /** Warnings about backups that may be newer, but are not used. */
  findings: Findings;
  /** The snapshot that `decisions` names. The caller releases it. */
  data: DataFile;
  /** Set if `data` was just read from a survivor, and so is not among the backups yet. */
  newSnapshot?: SavedSnapshot;
}

export interface Salvage extends ChosenData {
  /** The data of the hosts that were excluded, to show what is lost. survey.ts has tried the other missing hosts. */
  leftOutData: DataReading[];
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
    // A host that is gone takes seconds to time out, and the cluster is down meanwhile.
    const [chosen, leftOut] = await Promise.allSettled([
      chooseData(rescue, survey, pickOpen(transportsOrErrors), interrupted),
      readLeftOut(rescue, without),
    ]);
    if (chosen.status === 'rejected') throw chosen.reason;
    if (leftOut.status === 'fulfilled') return { ...chosen.value, leftOutData: leftOut.value };
    await releaseData(chosen.value.data);
    throw leftOut.reason;
  });
}

function chooseData(
  rescue: Rescue,
  survey: Survey,
  transports: Transports,
  interrupted: Interrupted | undefined,
): Promise<ChosenData> {
  if (interrupted === undefined) return readSurvivors(rescue, survey, { transports, sources: transports });
  if (!mayHaveNewerData(survey, interrupted)) return reuseSnapshot(rescue, survey, transports, interrupted);
  const { survivors } = interrupted;
  const sources = new Map([...transports].filter(([name]) => survivors.includes(name)));
  return readSurvivors(rescue, { ...survey, withData: survivors }, { transports, sources });
}

/** Whether the survivors can be read again, and may hold writes that the interrupted rescue's snapshot lacks. */
function mayHaveNewerData({ withData, changed }: Survey, { survivors, startsOver }: Interrupted): boolean {
  const allHaveData = survivors.every((name) => withData.includes(name));
  if (!allHaveData) return false;
  // The survivor's data was replaced with a copy of that same data, and the member may have run on it.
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
): Promise<ChosenData> {
  const data = await openBackup(rescue, transports, earlierDecisions.file);
  const content = await readSnapshotFile(data);
  const { file: backup, findings } = await findNewerBackup(rescue, transports, content);
  if (backup === undefined) return { decisions: { ...earlierDecisions, gone }, data, answering, findings };
  await releaseData(data);
  const newerBackup = {
    file: getOrigin(backup),
    survivorRevision: earlierDecisions.survivorRevision ?? content.revision,
  };
  return { decisions: { ...earlierDecisions, gone, ...newerBackup }, data: backup, answering, findings };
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
): Promise<ChosenData> {
  const { io, loaded, reference, options, state, run } = rescue;
  const profile = { ...loaded.profile, hosts: loaded.profile.hosts.filter(({ name }) => sources.has(name)) };
  const snapshotRun = { ...run, profile, profileName: reference, state };
  const saved = await captureSnapshot(snapshotRun, sources, getTemporaryTarget(io));
  const { member: survivor, logProblem, unread } = saved;
  const origin = { gone, survivors: withData, survivor, unread };
  try {
    await assertOwnData(rescue, saved, gone, sources);
    const { file: backup, findings } = await findNewerBackup(rescue, transports, saved);
    if (backup !== undefined) {
      await releaseData(saved.data);
      const newerBackup = { file: getOrigin(backup), survivorRevision: saved.revision };
      return { decisions: { ...origin, ...newerBackup }, data: backup, answering, findings };
    }
    if (!options.dryRun) await recordMembers(snapshotRun, saved);
    const decisions = { ...origin, file: saved.file, logProblem };
    return { decisions, data: saved.data, newSnapshot: saved, answering, findings };
  } catch (thrown) {
    await releaseData(saved.data);
    throw thrown;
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
