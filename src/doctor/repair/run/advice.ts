/** The advice for a member that came back from a repair's restart with other data, or with another member list. */

import { cleanLine } from '../../../base/clean.ts';
import { t } from '../../../base/language.ts';
import { quoteAll } from '../../../base/quote.ts';
import { type Difference, hasOtherData } from '../../../etcd/member-state.ts';
import { compareVersions } from '../../../etcd/versions.ts';
import { formatOnHost } from '../../../hosts/service-commands.ts';
import type { MemberEvidence } from '../../evidence.ts';
import { describeService } from '../../fix/service.ts';
import { getSettingValue } from '../../queries.ts';
import type { Cluster } from '../plan/change.ts';
import { asOwnRoot } from '../plan/service-commands.ts';
import { asRoot } from '../plan/shell.ts';

export interface SavedSnapshot {
  host: string;
  path: string;
}

interface Situation {
  cluster: Cluster;
  /** The cluster has only this member. */
  isAlone: boolean;
  snapshot: SavedSnapshot | undefined;
}

/**
 * Formats commands as one line for the member's host.
 * @returns no line if a command is '', which means that it is not known for this member's service manager
 */
function formatHostLine(member: MemberEvidence, ...commands: string[]): string[] {
  if (commands.includes('')) return [];
  const rootCommands = commands.map((command) => asOwnRoot(member, command));
  return [cleanLine(member.login ? formatOnHost(member.login, rootCommands, member.facts) : rootCommands.join(' && '))];
}

export function adviseOnDifference(
  member: MemberEvidence,
  differences: readonly Difference[],
  { cluster, isAlone, snapshot }: Situation,
): string[] {
  // Commands that show the service's settings, reload its definition, and start it.
  const { settings, reload, start } = describeService(member);
  const snapshotHint = snapshot
    ? [t`A snapshot from before the repair is in ${cleanLine(snapshot.host)}:${snapshot.path}.`]
    : [];
  // The data is the same, so only the member list differs.
  if (!hasOtherData(differences))
    return [
      t`Find what starts etcd with force-new-cluster, and remove that:`,
      ...formatHostLine(member, settings),
      t`Then run the doctor again to see how to get the members back.`,
      ...snapshotHint,
    ];
  const startAgain = formatHostLine(member, ...(reload ? [reload] : []), start);
  const firstSteps = [
    t`Find what gives etcd another data directory or empties it, and remove that:`,
    ...formatHostLine(member, settings),
    t`If the data directory is intact, start etcd:`,
    ...startAgain,
  ];
  if (!isAlone)
    return [...firstSteps, t`If it is not, run the doctor again to see how to replace the member.`, ...snapshotHint];
  if (snapshot === undefined) return [...firstSteps, t`If it is not, restore a backup. This run saved no snapshot.`];
  const folder = `/var/lib/etcd-restored-${cluster.stamp}`;
  return [
    ...firstSteps,
    t`If it is not, restore the snapshot from before the repair:`,
    ...formatHostLine(member, ...listRestoreCommands(member, snapshot.path, folder)),
    t`Then set etcd’s data-dir to ${folder}, and start it:`,
    ...startAgain,
  ];
}

function listRestoreCommands(member: MemberEvidence, snapshot: string, folder: string): string[] {
  const { tools, reader: etcdUser } = member.resources ?? {};
  // etcd 3.4 has no etcdutl, and the etcdctl of 3.6 cannot restore.
  const canEtcdctlRestore =
    compareVersions(member.sample?.version ?? member.facts?.etcd?.version ?? '3.6.0', '3.6.0') < 0;
  const tool = canEtcdctlRestore ? (tools?.etcdctl ?? 'etcdctl') : 'etcdutl';
  const name = getSettingValue(member, 'name') || 'default';
  const urls = getSettingValue(member, 'initial-advertise-peer-urls') || 'http://localhost:2380';
  const members = urls.split(',').map((url) => `${name}=${url}`);
  const flags = ['--name', name, '--initial-cluster', members.join(','), '--initial-advertise-peer-urls', urls];
  return [
    [tool, 'snapshot', 'restore', snapshot, '--data-dir', folder, ...flags],
    ...(etcdUser?.name ? [['chown', '-R', `${etcdUser.name}:`, folder]] : []),
  ].map((words) => asRoot(member, quoteAll(words)));
}
