/**
 * Finds a rescue that was interrupted after it began to stop members. Their data may already have been moved aside, so the next
 * run continues from the record in this computer's state.
 */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { getQuorum } from '../../etcd/members.ts';
import { parseSnapshotName } from '../../etcd/snapshot-file.ts';
import type { RescueRecord, RestoreRecord } from '../../plan/controller-state.ts';
import { readIfExists } from '../../state/files.ts';
import { getRescueFolder } from '../snapshots/backups/find.ts';
import type { Rescue } from './context.ts';

export interface Interrupted extends RescueRecord {
  /** Epoch milliseconds. */
  begunAt: number;
  /** Release 1.4.0 put data on the hosts without a proper restore, so the rescue has to begin again. */
  startsOver?: boolean;
}

/** Release 1.4.0 wrote no `rescue` field, so its records are recognized by their command. */
const isRescue = ({ rescue, command }: RestoreRecord): boolean =>
  rescue !== undefined || command.startsWith('etcd-wizard rescue ');

/** @throws WizardError `preflight` during an ordinary restore */
export async function findInterrupted(rescue: Rescue): Promise<Interrupted | undefined> {
  const { restore } = await rescue.state.read();
  // `exchanges` is set from the stop of the first member until the data swap is over. Before, no data has changed.
  if (!restore?.exchanges) return undefined;
  if (restore.rescue) return { ...restore.rescue, begunAt: restore.begunAt };
  const migrated = isRescue(restore) ? await migrateRecord(rescue, restore) : undefined;
  if (migrated !== undefined) return migrated;
  throw new WizardError('preflight', t`A snapshot restore has not finished.`, {
    next: [t`To continue:`, restore.command],
  });
}

/**
 * Deletes the record of an unfinished rescue, because it blocks other repairs of the cluster. The record stays if the
 * members already run with the rescued data, because a replay finishes that rescue.
 */
export async function dropRecord({ state, options }: Rescue): Promise<void> {
  const { restore, resolved } = await state.read();
  if (restore === undefined || !isRescue(restore) || options.dryRun) return;
  // `exchanges` is absent both before and after the data swap. Only after it does the cluster have the rescue's token.
  const isDataInUse = !restore.exchanges && restore.token === resolved?.token;
  if (!isDataInUse) await state.saveRestore(undefined);
}

/**
 * Rebuilds the record of a rescue that release 1.4.0 began. That release kept the lost hosts in its command, the survivor in the
 * snapshot's name, and the reason for an unusable write-ahead log in a file next to the snapshot.
 */
async function migrateRecord(
  { io, loaded: { profile } }: Rescue,
  { command, begunAt }: RestoreRecord,
): Promise<Interrupted | undefined> {
  const folder = getRescueFolder(io, profile.name);
  const snapshots = (await readdir(folder).catch((): string[] => [])).flatMap((name) => {
    const parsed = parseSnapshotName(name);
    return parsed ? { ...parsed, name } : [];
  });
  const [latest] = snapshots.toSorted((a, b) => b.at.getTime() - a.at.getTime());
  if (latest === undefined) return undefined;
  const gone = profile.hosts.flatMap(({ name }) => (`${command} `.includes(` --without ${name} `) ? name : []));
  // The snapshot's name begins with CLUSTER-HOST.
  const survivor = latest.cluster.slice(profile.name.length + 1);
  const file = join(folder, latest.name);
  const logProblem = await readIfExists(`${file}.without-log`);
  // That release skipped the restore and kept the old cluster's ID if the lost hosts were a majority and the
  // survivor's log was usable.
  const startsOver = gone.length >= getQuorum(profile.hosts.length) && logProblem === undefined;
  return { gone, survivors: [survivor], survivor, file, logProblem, begunAt, startsOver };
}
