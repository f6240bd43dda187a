/**
 * Guard: a repair writes nothing below /var/backups while its disk is missing, because the disk would hide the undo
 * scripts later. Every step that creates the folder of backups passes here, whether it is printed, saved or run.
 */

import { cleanLine } from '../../../base/clean.ts';
import { t } from '../../../base/language.ts';
import { BACKUP_HOME, type BackupDisk, isPlainPath, listMissingDisks } from '../../../etcd/data-disk.ts';
import { describeDiskRemoval } from '../../../hosts/mount-commands.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { NoStepsError } from './change.ts';

export function findMemberDisk({ facts }: MemberEvidence): BackupDisk | undefined {
  if (facts?.mountPoints === undefined) return undefined;
  const { mounted } = facts.mountPoints;
  const realPath = facts.mounts.find(({ path }) => path === BACKUP_HOME)?.realPath ?? BACKUP_HOME;
  // The disk that would be missing if nothing were mounted.
  const [point] = listMissingDisks({ mountPoints: { ...facts.mountPoints, mounted: [] } }, [realPath], mounted);
  return point === undefined ? undefined : { point, isMounted: mounted.includes(point) };
}

/**
 * @returns shell conditions, because printed steps may run after the disk has gone
 * @throws NoStepsError if it is missing already
 */
export function requireBackupDisk({ name, facts }: MemberEvidence, disk: BackupDisk | undefined): string[] {
  if (disk === undefined) return [];
  const { point, isMounted } = disk;
  if (isMounted) return isPlainPath(point) ? [`grep -qF " ${point} " /proc/mounts`] : [];
  const removal = describeDiskRemoval(facts ?? {}, [point]);
  throw new NoStepsError(
    cleanLine(
      t`On ${name}, the disk for ${BACKUP_HOME} is not mounted at ${point}. Mount it; if it is lost, ${removal}.`,
    ),
  );
}
