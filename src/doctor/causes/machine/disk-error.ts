/** Cause: the disk fails or is read-only, or its file system lacks something that etcd needs. */

import { t } from '../../../base/language.ts';
import { anyCaseOf } from '../../any-of.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { WITHOUT_DATA_DIR } from '../../checks/units.ts';
import { quoteLine } from '../../engine/patterns.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { isOnUnfitFileSystem, LACKS_RENAME } from '../../log/system-errors.ts';
import { detectSystemError } from '../file/shared.ts';
import { type Cause, DOWNTIME_EFFECTS, ifContainer, ifOthersHealthy, type Remedy } from '../types.ts';
import { findMount } from './shared.ts';

const DISK_ERROR = anyCaseOf([
  'input/output error',
  'read-only file system',
  'EXT4-fs error',
  'I/O error, dev',
  'Buffer I/O error',
  'remounting filesystem read-only',
  'structure needs cleaning',
  'SIGBUS',
  'bus error',
  /mmc\d: .{0,60}error/,
  /stale (?:NFS )?file handle/,
]);

const isReadOnly = (member: MemberEvidence): boolean =>
  findMount(member)?.readOnly === true || member.dataDir?.readOnly === true;

/** The kernel made the file system read-only after errors, or it was mounted read-only. */
const detectDiskError = forEachMember((member) => {
  if (!isReadOnly(member)) return undefined;
  const { name, dataDir } = member;
  const mount = findMount(member);
  return t`On ${name}, the file system of ${dataDir?.path}${mount ? ` (${mount.source})` : ''} is read-only.`;
});

/**
 * Finds "read-only file system" errors although the disk is writable. A systemd unit can make the directory read-only
 * for etcd alone, which gives the same error as a failed disk.
 */
const detectWritableDisk = forEachMember((member, { lines }) => {
  const { name, dataDir, notRunning } = member;
  if (notRunning === undefined || dataDir?.exists !== true || isReadOnly(member)) return undefined;
  const errors = lines.filter(({ host, raw }) => host === name && DISK_ERROR.test(raw));
  const readOnlyErrors = errors.filter(
    ({ raw }) => raw.includes(dataDir.path) && raw.includes('read-only file system'),
  );
  // Any other error, such as the kernel's, points to a disk that has failed and was mounted again.
  if (readOnlyErrors.length === 0 || readOnlyErrors.length < errors.length) return undefined;
  return {
    title: t`The data directory was read-only for etcd, but its disk is writable`,
    text: readOnlyErrors.map(quoteLine),
    lines: readOnlyErrors,
    instructions: [
      t`Start etcd. If it fails in the same way, its service makes the directory read-only, for example with DynamicUser or BindReadOnlyPaths.`,
      ifContainer(t`In a container, check that the volume is not mounted with :ro.`),
    ],
    commands: [({ restart }) => restart],
  };
});

/** TLS alert internal_error (RFC 8446, 6.2). etcd sends it if it cannot read its certificate during a handshake. */
const INTERNAL_ERROR_ALERT = 80;

/** Once the root file system has failed, etcd keeps running, but no file can be read and no program starts. */
const detectFailedRoot = forEachMember(({ name, host, facts, sshError }, { dials, gaps }) => {
  const ioErrorGap = gaps.find((gap) => gap.host === name && /input\/output error|I\/O error/i.test(gap.what));
  if (ioErrorGap !== undefined) return { certainty: 'likely', text: `${name}: ${ioErrorGap.what}` };
  // The SSH login worked, but commands on the host fail.
  const isUninspectable = sshError === 'remote' || (host !== undefined && facts === undefined);
  if (!isUninspectable || !dials.some(({ to, alert }) => to === name && alert === INTERNAL_ERROR_ALERT))
    return undefined;
  return {
    certainty: 'likely',
    text: t`etcd on ${name} cannot load its certificate, and commands on that host fail too.`,
  };
});

const MOVE_TO_LOCAL_DISK: Remedy = {
  instructions: t`The data is not the problem: this file system does not support what etcd needs. Put the data directory on a local disk or a container volume, not on a network file system or a directory that a virtual machine shares with its host.`,
  commands: ['df -T /var/lib/etcd'],
};

export const diskError: Cause = {
  id: 'disk-error',
  family: 'machine',
  title: t`The disk is failing, or its file system is unsuitable for etcd`,
  explanation: t`The kernel reports disk or SD card errors and mounts the file system read-only to protect the data. etcd’s writes wear out a Pi’s SD card. Network file systems (NFS) and Docker Desktop shared directories may lack features that etcd needs, such as locks.`,
  patterns: [
    {
      // This matches every line; `when` decides.
      match: /$/,
      certainty: 'proved',
      when: ({ raw, program }) => program !== 'systemd' && isOnUnfitFileSystem(raw),
      ...MOVE_TO_LOCAL_DISK,
    },
    { match: LACKS_RENAME, ...MOVE_TO_LOCAL_DISK },
    {
      match: /\b(?:mkdir|open|stat) (?<folder>\/usr\/\S{1,200}?): read-only file system/,
      title: t`{folder} is in a read-only part of this system`,
      instructions: t`The disk is fine: /usr is read-only on Container Linux, Flatcar and other image-based systems. Use a data directory such as /var/lib/etcd.`,
      commands: [({ settings }) => settings, 'findmnt -T {folder}', ({ restart }) => restart],
    },
    {
      match: DISK_ERROR,
      certainty: 'proved',
      // Three cases are no disk fault: systemd in a container gets this error for control groups; etcd without settings
      // writes to its working directory; and a unit's sandbox may forbid the log file ("sink").
      when: ({ program, raw }) => program !== 'systemd' && !WITHOUT_DATA_DIR.test(raw) && !raw.includes('open sink'),
    },
  ],
  checks: [
    detectDiskError,
    detectWritableDisk,
    detectFailedRoot,
    detectSystemError(
      anyCaseOf([
        'The media is write protected',
        /because of an I\/O device error/,
        /Data error \(cyclic redundancy check\)/,
        /The (?:device|parameter) is (?:not ready|incorrect)/,
        /\bfile too large\b/,
      ]),
    ),
  ],
  rankAfterEvent: { 'power-cut': 2 },
  leadsTo: [...DOWNTIME_EFFECTS, 'database-damaged'],
  instructions: [
    t`Check the kernel log and copy the data directory to another disk. If only the file system is damaged ("structure needs cleaning"), unmount and repair it (fsck, xfs_repair); otherwise replace the disk.`,
    ifOthersHealthy(t`Then replace the member: it copies the data from the other members.`),
    t`If the data directory is on a network or shared file system, move it to a local disk.`,
  ],
  commands: ['dmesg -T | tail -50', 'mount | grep /var/lib'],
};
