/** Cause: the disk that should hold a member's data is not mounted. */

import { formatList } from '../../../base/format.ts';
import { t } from '../../../base/language.ts';
import { describeMisplacedData, findMissingDisks, MOVE_MISPLACED_DATA } from '../../checks/data-disk.ts';
import { forEachMember } from '../../checks/helpers.ts';
import { type Cause, DOWNTIME_EFFECTS } from '../types.ts';

const detectMissingDisk = forEachMember((member) => {
  const missing = findMissingDisks(member);
  if (missing === undefined || missing.isInUse) return undefined;
  const { name, facts } = member;
  // `points` are the empty mount points. `isMisplaced`: etcd has written data there, onto the system's own disk.
  const { points, isMisplaced } = missing;
  if (isMisplaced)
    return {
      text: describeMisplacedData(name, points),
      instructions: [MOVE_MISPLACED_DATA, t`If that disk will not be used again, remove it from /etc/fstab instead.`],
    };
  const [point = ''] = points;
  const isInFstab = facts?.mountPoints?.inFstab.includes(point);
  return {
    title: t`{host}’s data disk is not mounted at {point}`,
    text: t`On ${name}, nothing is mounted at ${formatList(points)}.`,
    values: { point },
    instructions: [
      isInFstab ? t`Plug the disk in and mount it.` : t`Plug the disk in, add it to /etc/fstab and mount it.`,
      t`If it is lost, the member needs a new data directory and a copy of the data.`,
    ],
    commands: ['sudo mount {point}'],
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
