/** Checks of a host's clock and disks. */

import { posix } from 'node:path';
import { cleanLine } from '../../base/clean.ts';
import { type ClockReading, CONTROLLER_CLOCK, findTrueClock, getClockError, SKEW_STOP_MS } from '../../base/clocks.ts';
import { formatBytes, formatDuration, formatList, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import { isPlainPath } from '../../etcd/data-disk.ts';
import { SEGMENT_BYTES } from '../../etcd/disk-needs.ts';
import { PACKAGE_FOLDER } from '../../etcd/packages.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { listDataFolders } from '../../runtimes/layout.ts';
import type { Findings, PreflightFinding } from '../finding.ts';
import { note, stop, warn } from '../finding.ts';
import type { Action } from '../types.ts';
import type { HostView } from '../view.ts';
import type { Check } from './check.ts';
import {
  getClockCommands,
  getInstallCommands,
  getShiftCommands,
  getTimeServiceChecks,
  groupCommands,
} from './time-service.ts';

export const READ_ONLY = 'read-only';
export const DISK_FULL = 'disk-full';
export const DISK_SPACE = 'disk-space';

/** A new member preallocates two log segments of 64 MB, so it is not started with less free space than this. */
const DISK_STOP_BYTES = 512 * 2 ** 20;
/** The database may grow to 2 GiB by default. */
const DISK_WARN_BYTES = 3 * 2 ** 30;
/** Configuration, certificates and their backups are far smaller than this. */
const SYSTEM_DISK_STOP_BYTES = 8 * 2 ** 20;

/** True if nothing sets the host's clock: no time service, and nothing at boot. */
const isClockUnattended = ({ facts: { clock } }: HostView): boolean =>
  clock.service === undefined && !clock.isSetAtBoot;

export const checkClocks: Check = ({ hosts, state }) => {
  const referenceClock = findTrueClock(hosts.map(({ facts }) => facts.clock));
  const controllerOffsetMs = getClockError(CONTROLLER_CLOCK, referenceClock, SKEW_STOP_MS);
  // Only a note: a container needs no time service, since its machine keeps the clock.
  const unattended = state === 'new' ? hosts.filter(isClockUnattended) : [];
  return [
    controllerOffsetMs !== 0 && stopForControllerClock(hosts, controllerOffsetMs),
    hosts.map((view) => checkSkew(view, referenceClock)),
    unattended.length > 0 &&
      note('clock-unattended', unattended, {
        what: t`No time service is running on ${formatList(unattended)}.`,
        why: t`After a power outage, a host without a battery-backed clock boots with a past date, so certificates are not yet valid. A time service corrects the clock.`,
        remedy: [
          t`Install or enable a time service (containers use their host’s clock and do not need one):`,
          ...groupCommands(unattended, getInstallCommands),
        ],
      }),
  ];
};

/** @param offsetMs how far this computer's clock is ahead of the hosts'; negative if it is behind */
function stopForControllerClock(hosts: readonly HostView[], offsetMs: number): Findings {
  const synchronizedHosts = hosts.filter(({ facts }) => facts.clock.synchronised === true);
  const reason =
    synchronizedHosts.length > 0
      ? t`A time server keeps ${formatList(synchronizedHosts)} in sync`
      : t`The hosts agree with each other`;
  return stop('clock-skew', hosts, {
    what: t`This computer’s clock differs from the hosts’ clocks by ${formatDuration(offsetMs)}.`,
    why: t`${reason}, so this computer is probably ${offsetMs < 0 ? t`behind` : t`ahead`}: certificates issued on it would appear ${offsetMs < 0 ? t`shorter-lived than they are` : t`not yet valid`} on the hosts.`,
    remedy: [
      t`Set this computer’s clock, then run the same command again:`,
      'sudo timedatectl set-ntp true',
      ...(synchronizedHosts.length > 0 ? [] : [t`If this computer’s clock is correct, set the hosts’ clocks instead.`]),
    ],
  });
}

function checkSkew({ name, facts }: HostView, referenceClock: ClockReading): Findings {
  const { synchronised, service } = facts.clock;
  const offsetMs = getClockError(facts.clock, referenceClock);
  const remedy = [
    t`Set the host’s clock and keep it in sync:`,
    ...getShiftCommands(facts, offsetMs),
    ...getClockCommands(facts),
    ...(synchronised === false
      ? [t`It has not reached a time server. Check it on the host:`, ...getTimeServiceChecks(facts)]
      : []),
  ];
  const direction = offsetMs < 0 ? t`behind` : t`ahead of`;
  const what =
    referenceClock === CONTROLLER_CLOCK
      ? t`${name}’s clock is ${formatDuration(offsetMs)} ${direction} this computer’s clock.`
      : t`${name}’s clock is ${formatDuration(offsetMs)} ${direction} the other clocks.`;
  const exceedsStopLimit = getClockError(facts.clock, referenceClock, SKEW_STOP_MS) !== 0;
  if (exceedsStopLimit)
    return stop('clock-skew', [name], {
      what,
      why:
        offsetMs < 0
          ? t`Certificates would appear "not yet valid" on that host. A Raspberry Pi has no battery-backed clock, so it needs a time server after every boot.`
          : t`Certificates would expire early on that host, and lease times would be wrong.`,
      remedy,
    });
  if (offsetMs !== 0)
    return warn('clock-drift', [name], {
      what,
      why: t`etcd still works but logs clock drift warnings.`,
      remedy,
    });
  return (
    synchronised === false &&
    warn('clock-unsynchronised', [name], {
      what: t`${name}’s clock is currently correct, but ${service ?? t`its time service`} has not reached a time server.`,
      why: t`After a power outage, a host without a battery-backed clock boots with a past date, so certificates are not yet valid.`,
      remedy: [t`Check the service on the host:`, ...getTimeServiceChecks(facts)],
    })
  );
}

export const checkFileSystems: Check = ({ input, hosts }) =>
  hosts.flatMap(({ name, facts, layout }) => {
    const typeOf = (path: string) => facts.mounts.find((mount) => mount.path === path)?.fsType ?? '';
    const isVolatile = (type: string) =>
      type === 'tmpfs' || type === 'ramfs' || type.includes('overlay') || type === 'aufs';
    const dataType = typeOf(layout.dataDir);
    const rootType = typeOf('/');
    const remedy = [
      t`Put etcd.dataDir on a real disk, or disable the overlay (raspi-config, Performance, Overlay File System).`,
    ];
    const isInMemory = dataType === 'tmpfs' || dataType === 'ramfs';
    const reportOnHost = isInMemory ? stop : warn;
    // An embedded cluster is only a trial, so a note is enough.
    const report = input.embedded ? note : reportOnHost;
    if (isVolatile(dataType))
      return report('volatile-data', [name], {
        what: t`The data directory ${layout.dataDir} on ${name} is on a file system of type ${dataType}.`,
        why: isInMemory
          ? t`It is held in memory: the member’s data would be lost on reboot.`
          : t`Unless its upper layer is on a disk, the member’s data is lost on reboot.`,
        remedy,
      });
    if (input.embedded || !isVolatile(rootType)) return [];
    return warn('volatile-root', [name], {
      what: t`${name}’s root file system is ${rootType}.`,
      why: t`Unless its upper layer is on a disk, configuration and certificates are lost on reboot.`,
      remedy,
    });
  });

/** A service waits only for a disk whose mount point is a plain path. A link can lead to any other. */
export const checkMountPoints: Check = ({ input, hosts }) =>
  (input.embedded ? [] : hosts).flatMap(({ name, facts, layout }) => {
    const point = facts.mounts
      .filter(({ path }) => listDataFolders(layout).includes(path))
      .map(({ point = '/' }) => point)
      .find((each) => each !== '/' && !isPlainPath(each));
    if (point === undefined) return [];
    return warn('disk-not-awaited', [name], {
      what: t`etcd on ${name} does not wait for its data disk at ${quote(cleanLine(point))}.`,
      why: t`That path has a space or another special character. If the disk is late at boot, the member may fail to start.`,
      remedy: [t`Mount the disk at a path with only letters, digits, dots and dashes, and point the link there.`],
    });
  });

/** Finds file systems that are read-only: by design, or because the kernel remounted a failing disk or SD card. */
export const checkWriteAccess: Check = ({ hosts }) =>
  hosts.flatMap(({ name, facts, layout, hasStarted, needsPackage }) => {
    const dataFolders = listDataFolders(layout);
    const needed = [posix.dirname(layout.confFile), ...dataFolders, ...(needsPackage ? [PACKAGE_FOLDER] : [])];
    const readOnlyPaths = needed.filter((path) => facts.mounts.some((mount) => mount.path === path && mount.readOnly));
    if (readOnlyPaths.length === 0) return [];
    // An existing member keeps working while its data folders are writable. `listUnwritable` finds the warnings that
    // matter because the plan writes files to that host.
    const report = hasStarted && !dataFolders.some((path) => readOnlyPaths.includes(path)) ? warn : stop;
    return report(READ_ONLY, [name], {
      what: t`Cannot write to ${formatList(readOnlyPaths)} on ${name}: ${pluralize(readOnlyPaths.length, t`its file system is`, t`their file systems are`)} read-only.`,
      why: t`This may be intentional. Otherwise, the kernel remounted a failing disk or SD card read-only and logged the reason.`,
      remedy: [
        t`Check the host’s log, then make the file system writable or choose another host:`,
        ...toRootCommands(facts, ['dmesg | grep -i -e error -e read-only']),
      ],
    });
  });

/** The "read-only" findings of hosts to which the plan writes files. A member without file changes keeps working. */
export const listUnwritable = (findings: readonly PreflightFinding[], actions: readonly Action[]): PreflightFinding[] =>
  findings.filter(
    ({ id, hosts }) => id === READ_ONLY && actions.some(({ kind, host }) => kind === 'files' && hosts.includes(host)),
  );

/** The root of the file system that holds `path`. The files that fill it can be anywhere below that root. */
const findMountPoint = ({ mounts }: HostView['facts'], path: string): string =>
  mounts.find((mount) => mount.path === path)?.point ?? path;

/**
 * @param path a path on the full file system. For / and /usr, cleaning apt's cache is the quickest way to free space
 */
export const adviseOnFreeSpace = (facts: HostView['facts'], path: string): string[] => [
  t`Free up space on the host:`,
  ...toRootCommands(facts, [
    facts.package.manager === 'apt' && /^\/($|usr\b)/.test(path)
      ? 'apt-get clean'
      : `du -xah ${quote(findMountPoint(facts, path))} | sort -h | tail`,
  ]),
];

export const checkDiskSpace: Check = ({ hosts }) =>
  hosts.flatMap(({ name, facts, layout, hasStarted }) => {
    const findMount = (path: string) => facts.mounts.find((mount) => mount.path === path);
    const system = findMount(posix.dirname(layout.confFile)) ?? findMount('/');
    if (system && system.availableBytes < SYSTEM_DISK_STOP_BYTES)
      return stop(DISK_FULL, [name], {
        what: t`${name} has ${formatBytes(system.availableBytes)} free on the file system of ${system.path}.`,
        why: t`Configuration, certificates and backups would not fit.`,
        remedy: adviseOnFreeSpace(facts, system.path),
      });
    const fullDisk = listDataFolders(layout)
      .map(findMount)
      .find((mount) => mount !== undefined && mount.availableBytes < SEGMENT_BYTES);
    if (fullDisk && hasStarted)
      return warn(DISK_SPACE, [name], {
        what: t`${name} has ${formatBytes(fullDisk.availableBytes)} free for ${fullDisk.path}.`,
        why: t`The member fails as soon as it needs a new log file or a larger database.`,
        remedy: adviseOnFreeSpace(facts, fullDisk.path),
        isUnmet: true,
      });
    const data = findMount(layout.dataDir);
    if (data === undefined || data.availableBytes >= DISK_WARN_BYTES) return [];
    // Blocking the plan would not help a member that has data already.
    const report = data.availableBytes < DISK_STOP_BYTES && !hasStarted ? stop : warn;
    return report(DISK_SPACE, [name], {
      what: t`${name} has ${formatBytes(data.availableBytes)} free for ${layout.dataDir}.`,
      why: t`etcd’s database can grow to 2 GiB unless quota-backend-bytes sets another limit; when space runs out, etcd stops accepting writes.`,
      remedy: [t`Free up space, or choose another etcd.dataDir before creating the cluster.`],
    });
  });
