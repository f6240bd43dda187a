/** Takes a snapshot of a saved cluster, with the credentials and records of this computer. */

import type { ConvergeOptions } from '../../../engine/options.ts';
import type { Transport } from '../../../hosts/transport.ts';
import { readMemberAccess } from '../../../state/cluster.ts';
import { requireMemberAccess } from '../../../state/member-access.ts';
import { getToken, isOfOtherCluster } from './own-data.ts';
import { type SavedSnapshot, saveSnapshot } from './save.ts';
import type { Target } from './spool.ts';

export type SnapshotRun = Pick<ConvergeOptions, 'profile' | 'profileName' | 'state' | 'emit' | 'signal'>;

/**
 * Saves a snapshot into a folder, records its member IDs, and reports the file.
 * @throws WizardError
 */
export async function takeSnapshot(
  run: SnapshotRun,
  transports: ReadonlyMap<string, Transport>,
  destination: Target,
): Promise<SavedSnapshot> {
  const saved = await captureSnapshot(run, transports, destination);
  await recordMembers(run, saved);
  reportSnapshot(run, saved);
  return saved;
}

/** Only writes the file, for a caller that may not keep it. @throws WizardError */
export async function captureSnapshot(
  run: SnapshotRun,
  transports: ReadonlyMap<string, Transport>,
  destination: Target,
): Promise<SavedSnapshot> {
  const { profile, state } = run;
  const { credentials, plain = false } = (await readMemberAccess(profile, state)) ?? {};
  // A cluster that is set up can be saved from its disks without a client certificate. For a cluster that is not set up,
  // `requireMemberAccess` throws if the certificate is missing.
  const known = await state.read();
  if (known.bootstrappedAt === undefined) await requireMemberAccess(profile, state);
  return saveSnapshot({ ...run, credentials, plain, token: getToken(profile, known), ...destination, transports });
}

/** Records the snapshot's member IDs as this cluster's. */
export async function recordMembers({ profile, state }: SnapshotRun, saved: SavedSnapshot): Promise<void> {
  // Without a quorum, the data may be another cluster's. Once recorded, its IDs would pass as this cluster's.
  if (saved.hasQuorum || !isOfOtherCluster(saved, profile, await state.read()))
    await state.saveMemberIds(saved.members.map(({ id }) => id));
}

export function reportSnapshot({ profile, emit }: SnapshotRun, saved: SavedSnapshot): void {
  emit({
    type: 'snapshot',
    file: saved.file,
    cluster: profile.name,
    member: saved.member,
    revision: saved.revision,
    at: saved.at.toISOString(),
    bytes: saved.bytes,
    sha256: saved.checksum,
    // An array holds the reasons why no test restore could run.
    verified: !Array.isArray(saved.check) && saved.check.result === 'equal',
    fromDisk: saved.isFromDisk,
    hasQuorum: saved.hasQuorum,
  });
}
