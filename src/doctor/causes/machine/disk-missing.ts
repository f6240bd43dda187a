/** Cause: the disk that should hold a member's data is not mounted. */

import type { HostFacts } from '../../../base/facts.ts';
import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { isBelow } from '../../../etcd/data-disk.ts';
import { canMount, describeDiskRemoval, formatComparison, formatMount } from '../../../hosts/mount-commands.ts';
import { describeMisplacedData, findMissingDisks } from '../../checks/data-disk.ts';
import { forEachMember } from '../../checks/helpers.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { type Cause, DOWNTIME_EFFECTS, type Remedy } from '../types.ts';

/** The files under the mount point may be older or newer than the disk's, so the disk is not simply mounted. */
function adviseComparison(facts: HostFacts, { dataDir }: MemberEvidence, points: readonly string[]): Remedy {
  const [dataPath = '', walDir = `${dataPath}/member/wal`] = dataDir?.realPaths ?? [];
  const isDataCovered = points.some((point) => isBelow(dataPath, point));
  const comparison = formatComparison(facts, { points, walDir, dataDir: isDataCovered ? dataPath : undefined });
  return {
    instructions: [
      t`Do not mount the disk yet: it would hide this data. Stop etcd, plug the disk in, and compare this data with the disk’s.`,
      t`Only if the second has a higher revision, or the same and a later time, rename ${formatList(points)}, create it anew, mount the disk and start etcd.`,
      t`Otherwise move this data out of ${formatList(points)}. If that disk will not be used again, ${describeDiskRemoval(facts, points)} instead.`,
    ],
    commands: [({ stop }) => stop, `sudo ${comparison}`],
  };
}

const detectMissingDisk = forEachMember((member) => {
  const missing = findMissingDisks(member);
  const { name, facts } = member;
  if (facts === undefined || missing === undefined || missing.isInUse) return undefined;
  const { points, isMisplaced } = missing;
  if (isMisplaced) return { text: describeMisplacedData(name, points), ...adviseComparison(facts, member, points) };
  const [point = ''] = points;
  return {
    title: t`{host}’s data disk is not mounted at {point}`,
    text: t`On ${name}, nothing is mounted at ${formatList(points)}.`,
    values: { point },
    instructions: [
      canMount(facts, point)
        ? t`Plug the disk in and mount it.`
        : t`Plug the disk in. If it is a ZFS pool, import it. Otherwise add it to /etc/fstab and mount it.`,
      t`If it is lost, the member needs a new data directory and a copy of the data.`,
    ],
    commands: points.map((each) => `sudo ${formatMount(facts, each)}`),
  };
});

export const diskMissing: Cause = {
  id: 'disk-missing',
  family: 'machine',
  title: t`The data disk is not mounted`,
  explanation: t`Without its disk, a mount point is an ordinary folder on the system’s own disk. A member that starts there has none of its data, and whatever it writes is hidden when the disk returns. A USB disk goes missing if its cable is loose or the power supply is too weak.`,
  checks: [detectMissingDisk],
  leadsTo: [
    ...DOWNTIME_EFFECTS,
    'service-environment',
    'data-dir-not-writable',
    'already-bootstrapped',
    'disk-error',
    'peer-unreachable',
    'majority-lost',
  ],
  instructions: t`Plug the disk in and mount it.`,
  remedies: {
    profile: {
      // '…' stands for the general instructions above.
      instructions: ['…', t`A replay then starts the member, or shows the steps.`],
      commands: ['etcd-wizard replay PROFILE'],
    },
  },
};
