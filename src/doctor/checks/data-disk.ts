/** Detects a member whose data directory belongs on a disk that is not mounted. */

import { cleanLine } from '../../base/clean.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { listMissingDisks, readDisks } from '../../etcd/data-disk.ts';
import type { Evidence, MemberEvidence } from '../evidence.ts';

interface MissingDisks {
  /** Mount points at which nothing is mounted. */
  points: string[];
  /** The member's data was written below these empty mount points, where mounting the disk would hide it. */
  isMisplaced: boolean;
  /** The member runs on that data, so it works until the disk is mounted. */
  isInUse: boolean;
}

/** The mount points that the member's service waits for. */
function listAwaitedDisks({ facts, directives }: MemberEvidence): string[] {
  // `directives` are a systemd unit's settings in force, so they lack a wait that a drop-in has switched off.
  if (directives !== undefined) return directives.flatMap(({ awaitedDisks = [] }) => awaitedDisks);
  return Object.values(facts?.files ?? {}).flatMap(({ content = '' }) => readDisks(content));
}

export function findMissingDisks(member: MemberEvidence): MissingDisks | undefined {
  const { facts, dataDir, process } = member;
  if (facts === undefined || dataDir?.realPaths === undefined) return undefined;
  const awaitedDisks = listAwaitedDisks(member);
  const points = listMissingDisks(facts, dataDir.realPaths, awaitedDisks);
  if (points.length === 0) return undefined;
  // A member whose service waits for the disk has never run on files below the mount point: they are an old copy.
  const isMisplaced = dataDir.hasWal && !points.some((point) => awaitedDisks.includes(point));
  return { points, isMisplaced, isInUse: isMisplaced && process !== undefined && !dataDir.isNotInUse };
}

export const describeMisplacedData = (name: string, points: readonly string[]): string =>
  t`The data of ${name} is under ${formatList(points)}, whose disk is not mounted.`;

export const MOVE_MISPLACED_DATA = t`Move the data out first: mounting the disk, as a reboot may do, hides it.`;

/** @param profileArg the profile as it is named on the command line; absent for a cluster without one */
export const warnOfMisplacedData = ({ members }: Evidence, profileArg: string | undefined): string[] =>
  members.flatMap((member) => {
    const { points = [], isInUse } = findMissingDisks(member) ?? {};
    if (!isInUse) return [];
    const steps = profileArg === undefined ? [] : [t`For the steps, run:`, `etcd-wizard plan ${profileArg}`];
    return cleanLine([describeMisplacedData(member.name, points), MOVE_MISPLACED_DATA, ...steps].join(' '));
  });
