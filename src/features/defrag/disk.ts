/**
 * Checks that a member has enough disk space for a defragmentation, which writes a second database beside the first.
 * On a full disk that fails, and older releases of etcd then crash.
 */
import { formatBytes, formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import type { MemberHealth } from '../../health/types.ts';
import FREE_SPACE from '../../hosts/scripts/free-space.sh';
import type { Transport } from '../../hosts/transport.ts';
import { type Findings, note, stop, warn } from '../../plan/finding.ts';

/** Room for the next segment of the write-ahead log, which etcd allocates in one piece. */
const RESERVE_BYTES = 64 * 2 ** 20;

/** The new database is as large as the part in use. If a member does not report that part, the whole size counts. */
export const getNeededBytes = ({ sample }: MemberHealth): number =>
  (sample.dbInUseBytes || (sample.dbBytes ?? 0)) + RESERVE_BYTES;

/** @returns bytes; undefined if the host does not report it @throws WizardError */
export async function readFreeBytes(transport: Transport, dataDir: string, signal: AbortSignal) {
  const readSpace = (privileged: boolean) =>
    transport.exec(FREE_SPACE, { args: [dataDir], privileged, signal, label: t`check free disk space` });
  // Root is tried first, but is only needed if the data directory is a link or a separate mount in a folder that only
  // root can enter.
  const { code, stdout } = await readSpace(true).catch(() => readSpace(false));
  const kilobytes = /^\d+$/.exec(stdout.toString().trim())?.[0];
  return code === 0 && kilobytes !== undefined ? Number(kilobytes) * 1024 : undefined;
}

export const describeShortage = (member: MemberHealth, freeBytes: number) => ({
  what: t`${member.name} has ${formatBytes(freeBytes)} of free disk space, but defragmentation needs ${formatBytes(getNeededBytes(member))}.`,
  why: t`etcd writes a new database next to the old one. If the disk fills up, the member can crash.`,
  remedy: [t`Free up space on the disk that holds its data directory, or delete unneeded keys.`],
});

/**
 * @param freeBytes by member, where known
 * @param mayShrink a compaction comes first and may lower the need, so a shortage only warns; it is checked again afterward
 */
export function checkDiskSpace(
  members: readonly MemberHealth[],
  freeBytes: ReadonlyMap<string, number | undefined>,
  mayShrink: boolean,
): Findings {
  const uncheckedMembers = members.filter(({ name }) => freeBytes.get(name) === undefined);
  return [
    members.map((member) => {
      const free = freeBytes.get(member.name);
      if (free === undefined || free >= getNeededBytes(member)) return undefined;
      const shortage = describeShortage(member, free);
      if (!mayShrink) return stop('disk-space', [member], shortage);
      const why = t`It may need less after compaction. Free space is checked again then, and the run stops if there is still not enough.`;
      return warn('disk-space', [member], { ...shortage, why });
    }),
    uncheckedMembers.length > 0 &&
      note('disk-space-unknown', uncheckedMembers, {
        what: t`Free disk space was not checked on ${formatList(uncheckedMembers)}: that requires a profile and SSH access.`,
        why: t`Make sure that up to ${formatBytes(Math.max(...uncheckedMembers.map(getNeededBytes)))} is free in each data directory. If the disk fills up, the member can crash.`,
      }),
  ];
}
