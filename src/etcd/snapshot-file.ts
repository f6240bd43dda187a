/** What a snapshot file holds, and its name. Pure: the caller reads the bytes. */

import { formatStamp } from '../base/format.ts';
import { t } from '../base/language.ts';
import { BoltError, BoltFile, type ReadAt } from './bolt.ts';

/** A snapshot ends with the SHA-256 of everything before it. */
export const CHECKSUM_BYTES = 32;
/**
 * A database consists of whole blocks, so the file size alone shows whether a checksum follows (etcdutl,
 * snapshot/v3_snapshot.go).
 */
const BLOCK_BYTES = 512;

/** A checksum of the keys at one revision. It also depends on how much of the history was compacted. */
export interface KeysHash {
  revision: number;
  hash: number;
  compacted: number;
}

export interface SnapshotContent {
  /** The last change in it. */
  revision: number;
  /** History up to this revision is gone, or is deleted at the next start. */
  compacted: number;
  /** The members of the cluster that it was taken from. */
  members: { /** Hexadecimal. */ id: string; name: string; peerUrls: string[] }[];
  /** The minor version of its data format, such as 3.6. etcd records it from 3.6 on. */
  storageVersion?: string;
}

/** @returns why the size cannot be that of a snapshot */
export function findSizeProblem(bytes: number): string | undefined {
  if (bytes > CHECKSUM_BYTES && bytes % BLOCK_BYTES === CHECKSUM_BYTES) return undefined;
  return isDatabaseSize(bytes)
    ? t`It has no trailing checksum: it is truncated, or it is a copy of a member’s "db" file rather than a snapshot.`
    : t`It is truncated or is not an etcd snapshot.`;
}

export const isDatabaseSize = (bytes: number): boolean => bytes > 0 && bytes % BLOCK_BYTES === 0;

/** @throws BoltError for anything but a database of etcd */
export async function readSnapshotContent(read: ReadAt): Promise<SnapshotContent> {
  const file = await BoltFile.open(read);
  const lastKey = await file.lastKey('key');
  const [meta, members] = [await file.list('meta'), await file.list('members')];
  if (meta.length === 0 || (lastKey !== undefined && lastKey.length < REVISION_BYTES))
    throw new BoltError(t`It is a database, but not an etcd database.`);
  // The keys are scheduledCompactRev and finishedCompactRev.
  const compactions = meta.flatMap(({ key, value }) =>
    /CompactRev$/.test(key.toString()) ? [readRevision(value)] : [],
  );
  const stored = meta.find(({ key }) => key.toString() === 'storageVersion')?.value.toString();
  const [storageVersion] = /^\d{1,3}\.\d{1,3}/.exec(stored ?? '') ?? [];
  return {
    // A new cluster begins with revision 1, which has no key.
    revision: lastKey === undefined ? 1 : readRevision(lastKey),
    compacted: Math.max(0, ...compactions),
    members: members.flatMap(({ key, value }) => parseMember(key, value)),
    ...(storageVersion && { storageVersion }),
  };
}

export interface StoredMembership extends Pick<SnapshotContent, 'members'> {
  /** The last entry of the Raft log that was applied. */
  index: number;
}

/**
 * Reads only the member list and the applied index. It avoids the keys' pages, which a busy member keeps rewriting.
 * @throws BoltError
 */
export async function readMembership(read: ReadAt): Promise<StoredMembership> {
  const file = await BoltFile.open(read);
  const index = (await file.list('meta')).find(({ key }) => key.toString() === 'consistent_index');
  const members = (await file.list('members')).flatMap(({ key, value }) => parseMember(key, value));
  return { members, index: index ? readRevision(index.value) : 0 };
}

/** A revision as a key: the main part, "_", and the number of the change within a transaction, big-endian. */
const REVISION_BYTES = 17;
const readRevision = (bytes: Buffer): number => (bytes.length < 8 ? 0 : Number(bytes.readBigUInt64BE(0)));

function parseMember(id: Buffer, json: Buffer): SnapshotContent['members'] {
  try {
    const { name = '', peerURLs = [] } = JSON.parse(json.toString()) as { name?: unknown; peerURLs?: unknown };
    return [
      { id: id.toString('latin1'), name: String(name), peerUrls: Array.isArray(peerURLs) ? peerURLs.map(String) : [] },
    ];
  } catch {
    return [];
  }
}

/** `equal` or `different` by the first revision of which both sides have a comparable checksum. */
export function compareHashes(
  cluster: readonly KeysHash[],
  restored: readonly KeysHash[],
): 'equal' | 'different' | 'unknown' {
  for (const original of cluster)
    for (const copy of restored)
      if (original.revision === copy.revision && original.compacted === copy.compacted)
        return original.hash === copy.hash ? 'equal' : 'different';
  return 'unknown';
}

/** Files of one cluster sort by time. @param checksum of the whole file, as `sha256sum` prints it */
export const formatSnapshotName = (cluster: string, at: Date, revision: number, checksum: string): string =>
  `${cluster}-${formatStamp(at)}-r${revision}-${checksum.slice(0, 12)}.db`;

/** A recovery kit is named after the snapshot in it. */
export const toKitName = (snapshot: string): string => snapshot.replace(/\.db$/, '.tar.age');

/** Also takes a kit's name. In a scheduled snapshot, `cluster` also has the host's name. @returns undefined for any other file name */
export function parseSnapshotName(
  name: string,
): { cluster: string; at: Date; revision: number; checksum: string } | undefined {
  const [, cluster, date, time, revision, checksum] =
    /^([\w.-]+)-(\d{8})T(\d{6})Z-r(\d+)-([0-9a-f]{12})\.(?:db|tar\.age)$/.exec(name) ?? [];
  if (cluster === undefined || date === undefined || time === undefined || checksum === undefined) return undefined;
  const at = new Date(`${date.replace(/(....)(..)/, '$1-$2-')}T${time.replace(/(..)(..)/, '$1:$2:')}Z`);
  return Number.isNaN(at.getTime()) ? undefined : { cluster, at, revision: Number(revision), checksum };
}

/** Formats a time as "2026-12-20 14:30 UTC" in every language and time zone. */
export const formatMoment = (at: Date): string => `${at.toISOString().slice(0, 16).replace('T', ' ')} UTC`;
