/**
 * Prepares a snapshot for the programs that will read the restored data. Some old keys do harm, such as Patroni's leader key.
 *
 * Deleting such a key after the start would be too late, so it is renamed in the uploaded copy: its last "/" becomes "~". etcd
 * orders its file by revision and rebuilds its index of names at startup, so that one byte is the whole change, and every member
 * gets the same data.
 *
 * Guard: programs survive older data. Every restore and rescue calls `prepareSnapshot`.
 */
import { createHash } from 'node:crypto';
import { t } from '../../../base/language.ts';
import { BoltFile } from '../../../etcd/bolt.ts';
import { type BoltPatch, replaceBuckets } from '../../../etcd/bolt-write.ts';
import { CHECKSUM_BYTES } from '../../../etcd/snapshot-file.ts';
import { parseUsers, readStoredUsers, type StoredUsers } from '../../../etcd/stored-users.ts';
import { type Findings, note } from '../../../plan/finding.ts';
import type { ProgramKeys } from '../../handoff/connect/program.ts';
import { type DataFile, getOrigin, readFileParts } from '../file/data-file.ts';
import { explainSnapshotError, type SnapshotFile, withReader } from '../file/read.ts';
import { isProgramKey, PROGRAM_DATA, readProgramKeys } from '../keys/program-keys.ts';
import { SnapshotKeys } from '../keys/snapshot-keys.ts';

export interface Upload {
  data: DataFile;
  bytes: number;
  /** Positions of the slashes to replace, in ascending order. */
  renames?: readonly number[];
  /** Replaces the snapshot's users. */
  patch?: BoltPatch;
}

interface PreparedSnapshot extends Pick<Upload, 'renames'> {
  /** The SHA-256 of the uploaded copy, which differs from the file's if keys are renamed. */
  checksum: string;
  users: StoredUsers;
  programKeys: ProgramKeys;
  programFindings: Findings;
}

/** @throws WizardError `bad-input`; the signal's reason */
export async function prepareSnapshot(
  file: Pick<SnapshotFile, 'bytes' | 'checksum'> & { data: DataFile },
  signal: AbortSignal,
): Promise<PreparedSnapshot> {
  const slashPositions = new Map<string, number[]>();
  // A key's name occurs in the file once for each of its revisions.
  const source = await SnapshotKeys.open(file.data, isProgramKey, signal, (name, position) => {
    const positions = slashPositions.get(name) ?? [];
    positions.push(position + name.lastIndexOf('/'));
    slashPositions.set(name, positions);
  });
  try {
    const { keys, staleKeys } = await readProgramKeys(source);
    const renames = staleKeys.flatMap((name) => slashPositions.get(name) ?? []).sort((one, other) => one - other);
    const leaseNote = note('leases-return', [], {
      what: t`Keys with leases, such as old locks, come back until their leases expire.`,
      why: '',
    });
    return {
      renames,
      checksum: renames.length > 0 ? await computeChecksum({ ...file, renames }, signal) : file.checksum,
      users: await readUsers(file.data),
      programKeys: keys,
      programFindings: [
        PROGRAM_DATA.map((data) => data.describeRestore?.(keys)),
        (await source.countLeases()) > 0 && leaseNote,
      ],
    };
  } finally {
    await source.close();
  }
}

async function readUsers(data: DataFile): Promise<StoredUsers> {
  try {
    const users = await withReader(data, async (read) => readStoredUsers(await BoltFile.open(read)));
    // Damaged users are reported here, not by the plan.
    parseUsers(users);
    return users;
  } catch (thrown) {
    throw explainSnapshotError(getOrigin(data), thrown);
  }
}

/** The same upload with other users, and its SHA-256. */
export async function withUsers(upload: Upload, users: StoredUsers, signal: AbortSignal) {
  const patch = await withReader(upload.data, async (read) => replaceBuckets(await BoltFile.open(read), users));
  return { ...upload, patch, checksum: await computeChecksum({ ...upload, patch }, signal) };
}

async function computeChecksum(upload: Upload, signal: AbortSignal): Promise<string> {
  const hash = createHash('sha256');
  for await (const part of readUpload(upload, () => signal.throwIfAborted())) hash.update(part);
  return hash.digest('hex');
}

/** Streams the snapshot with its stale keys renamed, its patch, and a new checksum at its end. The file itself is not changed. */
export async function* readUpload(
  { data, bytes, renames = [], patch }: Upload,
  report: (sent: number) => void,
): AsyncGenerator<Buffer, void> {
  if (renames.length === 0 && !patch) return yield* readFileParts(data, report);
  // The old checksum at the end of the file is cut off.
  const keptBytes = patch?.tailOffset ?? bytes - CHECKSUM_BYTES;
  const hash = createHash('sha256');
  let start = 0;
  let nextRename = 0;
  for await (const chunk of readFileParts(data, report)) {
    const part = chunk.subarray(0, keptBytes - start);
    patch?.head.subarray(start).copy(part);
    const end = start + part.length;
    // Applies the renames that fall into this part of the file.
    while ((renames[nextRename] ?? end) < end) {
      part.write('~', (renames[nextRename] ?? 0) - start);
      nextRename += 1;
    }
    hash.update(part);
    start = end;
    if (part.length > 0) yield part;
  }
  if (patch) {
    hash.update(patch.tail);
    yield patch.tail;
  }
  yield hash.digest();
}
