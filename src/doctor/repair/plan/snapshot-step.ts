/**
 * Plans the step that saves a snapshot before a repair restarts members. The healthiest member that can provide one is
 * used.
 */

import { t } from '../../../base/language.ts';
import { findMemberDisk, requireBackupDisk } from './backup-disk.ts';
import type { Cluster, MemberChange } from './change.ts';
import { locateBackups } from './host-record.ts';
import { describePresent } from './present.ts';
import { needsPassword, saveSnapshot } from './requests.ts';
import { asRoot } from './shell.ts';
import type { Step } from './task.ts';

/** Kilobytes that stay free, since the backups may be on etcd's own disk. */
const RESERVE_KB = 262_144;

const rankHealth = ({ member: { sample } }: MemberChange): number =>
  Number(sample?.healthy === true) + Number(sample?.quorumRead === true);

/** The plan's note if a member is started or restarted without a snapshot. */
export const explainNoSnapshot = (cluster: Cluster): string =>
  cluster.evidence.members.some((member) => needsPassword(member, cluster))
    ? t`No snapshot can be saved first: that needs the password of etcd’s root user. To have one, run "etcdctl --user root snapshot save FILE" before you go on.`
    : t`No snapshot can be saved first: no member accepts a client on its host.`;

export function planSnapshot(changes: readonly MemberChange[], cluster: Cluster): Step | undefined {
  const folder = locateBackups(cluster);
  const path = `${folder}/snapshot.db`;
  // A member that has never had a quorum accepts no client, so only those that answered the doctor are tried.
  const isAnswering = ({ member }: MemberChange): boolean =>
    cluster.evidence.dials.some(
      ({ to, port, stage, chain }) => to === member.name && port === 'client' && (chain.length > 0 || stage === 'ok'),
    );
  for (const { member } of changes.filter(isAnswering).toSorted((a, b) => rankHealth(b) - rankHealth(a))) {
    const save = saveSnapshot(describePresent(member, cluster), path, cluster);
    const disk = findMemberDisk(member);
    if (save === undefined || disk?.isMounted === false) continue;
    // Room for twice the database, plus the reserve.
    const databaseKb = (member.dataDir?.dbBytes ?? 0) / 1024;
    const neededKb = Math.ceil(2 * databaseKb) + RESERVE_KB;
    const commands = [
      ...requireBackupDisk(member, disk),
      asRoot(member, `mkdir -p -m 700 ${folder}`),
      `test $(${asRoot(member, `df -Pk ${folder}`)} | tail -n 1 | xargs | cut -d " " -f 4) -gt ${neededKb}`,
      ...save,
    ];
    const saveOnce = `{ ${asRoot(member, `test -s ${path}`)} || { ${commands.join(' &&\n    ')}; }; }`;
    return {
      host: member.name,
      text: t`Save a snapshot as ${path}.`,
      tasks: [{ host: member.name, commands: [saveOnce] }],
      snapshotPath: path,
    };
  }
  return undefined;
}
