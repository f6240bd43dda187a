/** Checks that a new member's etcd can join the cluster. Pure. */

import { t } from '../../base/language.ts';
import { quote, quoteAll } from '../../base/quote.ts';
import { findListed, formatUrlHost } from '../../etcd/members.ts';
import { findNewestPatch } from '../../etcd/release-table.ts';
import { canJoin, compareVersions, getMinorVersion } from '../../etcd/versions.ts';
import { MEMBER_TOO_OLD } from '../../plan/applied/needed-edits.ts';
import { getPresentVersion } from '../../plan/archive-actions.ts';
import { type Findings, stop } from '../../plan/finding.ts';
import { formatUpgradeCommand, toUpgradeTarget } from '../../plan/upgrade-command.ts';
import type { HostView } from '../../plan/view.ts';
import type { ServingCluster } from './serving-cluster.ts';

/**
 * Stops the plan if a joining host has an older minor version than the others. A member that leaves does not count: without it,
 * etcd raises the cluster's version to that of the others.
 * @param command the command of this member change, which the user is told to run again
 */
export function checkJoiningVersion(cluster: ServingCluster, command: string): Findings {
  const joining = cluster.hosts.filter(({ name }) => cluster.input.allowed.joining?.includes(name));
  return joining.map((view) => checkVersion(cluster, view, command));
}

function checkVersion(cluster: ServingCluster, joining: HostView, command: string): Findings {
  const { hosts, input } = cluster;
  // A host that already serves requests has joined in an earlier run.
  if (joining.version === undefined || input.observed.serving.includes(joining.name)) return [];
  const { name, version } = joining;
  // A host that joins in this run too, or gets its data replaced, says nothing about the cluster's version.
  const memberVersions = hosts.filter((view) => view !== joining && !view.getsNewData).map(getPresentVersion);
  if (canJoin(version, memberVersions, input.observed.storageVersion)) return [];
  const [oldest = ''] = memberVersions.filter((each) => each !== undefined).sort(compareVersions);
  const neededVersion = getMinorVersion(oldest);
  return stop(MEMBER_TOO_OLD, [name], {
    what: t`${name} cannot join with etcd ${version}: the other members run ${neededVersion}.`,
    why: t`etcd does not join a cluster that has a newer minor version.`,
    remedy: [
      t`Install etcd ${neededVersion} on ${name}, for example by upgrading its operating system, then run:`,
      command,
      ...adviseOfficialRelease(cluster, joining, findNewestPatch(oldest) ?? oldest),
    ],
  });
}

/** The commands that switch the cluster to the official release, and then add the host again. */
function adviseOfficialRelease(cluster: ServingCluster, joining: HostView, version: string): string[] {
  const { input, leaving, profileArg } = cluster;
  const upgrade = formatUpgradeCommand(toUpgradeTarget(cluster), version);
  if (upgrade === undefined) return [];
  const { name, host, member } = joining;
  // An upgrade needs every host of the profile to be a working member, so one that is leaving or half added is removed first.
  const hasBegunToJoin = input.state.operations?.some(({ members }) => members.includes(name));
  const isListed = findListed(input.observed.members, member) !== undefined;
  // The name of a member that has never started is empty.
  const memberToRemove = leaving?.name || (hasBegunToJoin || isListed ? name : undefined);
  const { user, port } = host.ssh;
  const address = port === undefined ? host.address : `${formatUrlHost(host.address)}:${port}`;
  const flags = ['--address', user === undefined ? address : `${user}@${address}`];
  if (host.dnsNames[0] !== undefined) flags.push('--dns-name', host.dnsNames[0]);
  return [
    t`Or switch the cluster to the official etcd release, which runs on every host:`,
    ...(memberToRemove === undefined ? [] : [`etcd-wizard member remove ${profileArg} ${quote(memberToRemove)}`]),
    upgrade,
    `etcd-wizard member add ${profileArg} ${quoteAll([name, ...flags])}`,
  ];
}
