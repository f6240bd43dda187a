/** Checks that a member's data can be continued by the version of etcd that it gets. */

import { formatList } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { getEtcdPackages } from '../../etcd/packages.ts';
import {
  canDowngrade,
  compareMembers,
  compareVersions,
  findUpgradeProblem,
  getMinorVersion,
} from '../../etcd/versions.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { hasLimitedClients } from '../../profile/client-access.ts';
import { findVersionChange, getPresentVersion } from '../archive-actions.ts';
import type { Findings } from '../finding.ts';
import { note, stop } from '../finding.ts';
import { pausesUsers } from '../users.ts';
import type { ClusterView, HostView } from '../view.ts';
import type { Check } from './check.ts';

function noteNewest(hosts: readonly HostView[]): Findings {
  const [first] = hosts;
  const { refresh } = first ? (getEtcdPackages(first.facts.package.manager) ?? {}) : {};
  return note('packages-newest', hosts, {
    what: t`No host knows a later package of etcd than the one that it has.`,
    why: t`Its list of packages may be old.`,
    remedy: first && refresh ? [t`To fetch it again, on each host:`, ...toRootCommands(first.facts, [refresh])] : [],
  });
}

/** Another version of etcd may continue a member’s data only upwards, one minor version at a time. */
export const checkUpgrades: Check = (cluster) => {
  const { input, hosts } = cluster;
  const { allowed } = input;
  if (allowed.renews !== undefined) return [];
  const { serving: able = [], storageVersion = [] } = input.observed ?? {};
  const serving = hosts
    .flatMap((view) => (able.includes(view.name) ? (getPresentVersion(view) ?? []) : []))
    .concat(storageVersion);
  // The leader raises the cluster's version only once it has heard that of every member (etcdserver, decideClusterVersion).
  const isUndone = allowed.undoesUpgrade === true && able.length < hosts.length;
  const moving = hosts.flatMap((view): VersionChange[] => {
    const change = findVersionChange(view);
    // All releases of a minor version fit the data.
    const mayReturn = view.podVersion !== undefined || allowed.undoesUpgrade === true;
    if (!change || (mayReturn && getMinorVersion(change.from) === getMinorVersion(change.to))) return [];
    const problem = findUpgradeProblem(change.from, change.to, isUndone ? [change.to] : serving);
    const source = view.podVersion !== undefined ? 'image' : view.archive ? 'archive' : 'package';
    return [{ name: view.name, ...change, source, problem }];
  });
  if (allowed.packages === 'upgrade' && moving.length === 0 && hosts.every(({ upgradesPackage }) => !upgradesPackage))
    return noteNewest(hosts);
  return [...groupBy(moving, ({ from, to }) => `${from} ${to}`).values()].map((members) => {
    const [change] = members as [VersionChange];
    if (change.problem?.kind === 'downgrade') return refuseDowngrade(cluster, members, change);
    return change.problem
      ? refuseSkippedVersion(cluster, members, change)
      : checkAllowedChange(cluster, members, change);
  });
};

interface VersionChange {
  name: string;
  from: string;
  to: string;
  source: 'image' | 'package' | 'archive';
  problem: ReturnType<typeof findUpgradeProblem>;
}

type Members = readonly { name: string }[];

const SOURCES = { image: t`the profile`, package: t`the package there`, archive: t`the profile’s archive` };

const describeChange = (members: Members, { from, to, source }: VersionChange): string =>
  t`${formatList(members, t`has`, t`have`)} etcd ${from}; ${SOURCES[source]} has ${to}`;

function refuseDowngrade({ profileArg }: ClusterView, members: Members, change: VersionChange): Findings {
  const { from, to, source } = change;
  return stop('downgrade', members, {
    what: t`${describeChange(members, change)}, which is older.`,
    why:
      getMinorVersion(from) === getMinorVersion(to)
        ? t`A replay never goes back to an older etcd.`
        : t`Once all members have ${getMinorVersion(from)}, etcd ${getMinorVersion(to)} refuses to start on their data.`,
    remedy: [
      source === 'image'
        ? t`Set etcd.version to ${from} in the profile.`
        : t`Name an archive of etcd ${from} or later in the profile.`,
      ...(canDowngrade(from) && compareMembers([from, to]) === 'upgrading'
        ? [
            t`Or have etcd prepare the data for the older one, with an etcdctl of 3.6 or later. After some seconds run the same command again:`,
            `eval "$(etcd-wizard handoff etcdctl ${profileArg})"`,
            `etcdctl downgrade enable ${getMinorVersion(to)}`,
          ]
        : []),
    ],
  });
}

function refuseSkippedVersion(
  { input: { allowed }, profileArg }: ClusterView,
  members: Members,
  change: VersionChange,
): Findings {
  const { to, source, problem: { first } = {} } = change;
  return stop('upgrade-step', members, {
    what: t`${describeChange(members, change)}: too far for one step.`,
    why:
      first?.split('.').length === 3
        ? t`etcd’s upgrade guide wants ${first} or later on all members before ${getMinorVersion(to)}: from earlier ones a rolling upgrade can fail, or bring back members that were removed.`
        : t`etcd is upgraded one minor version at a time; its authors test nothing else.`,
    remedy:
      first === undefined
        ? [t`Follow etcd’s own guide for this upgrade.`]
        : source === 'package'
          ? [
              ...(allowed.packages === 'upgrade'
                ? []
                : [t`Until then do not restart these hosts: etcd ${to} would start.`]),
              t`Have etcd ${first} from a release archive first (in the profile etcd.install: archive, and etcd.archives):`,
              `etcd-wizard replay ${profileArg}`,
              t`From there upgrade by archives, one minor version at a time:`,
              `etcd-wizard upgrade ${profileArg} --to X.Y.Z`,
            ]
          : [
              t`Go to etcd ${first} first (${first.split('.').length === 3 ? t`or later` : t`its latest release`}), then run this profile again.`,
            ],
  });
}

function checkAllowedChange(cluster: ClusterView, members: Members, { from, to }: VersionChange): Findings {
  const { input, profileArg } = cluster;
  const { allowed } = input;
  if (getMinorVersion(from) === getMinorVersion(to)) return [];
  if (compareVersions(to, from) < 0)
    return note('upgrade-undone', members, {
      what: t`${formatList(members, t`goes`, t`go`)} back from etcd ${from} to ${to}, one member after the other.`,
      why: t`The cluster still works as ${getMinorVersion(to)}, or does so again, and its data fit both.`,
    });
  if (getMinorVersion(from) === '3.4' && input.usesAuth && !pausesUsers(cluster))
    return stop('upgrade-auth', members, {
      what: t`etcd’s own users and roles are on.`,
      why: t`With them etcd has no way from 3.4 to 3.5 member by member: the two write them into their logs in different ways.`,
      remedy: [
        t`Switch them off for the time of the upgrade. Meanwhile every client with a certificate may read and write everything:`,
        'etcdctl auth disable',
        ...(hasLimitedClients(input.profile)
          ? [t`Then run the upgrade, which switches them on again at its end.`]
          : [t`After it:`, 'etcdctl auth enable']),
      ],
    });
  return note('upgrade', members, {
    what: t`${formatList(members, t`goes`, t`go`)} from etcd ${from} to ${to}, one member after the other.`,
    why: t`Once all members have the new minor version there is no way back but ${canDowngrade(to) ? t`etcd’s own downgrade, or ` : ''}a snapshot.${allowed.savesSnapshot ? t` One is saved before the first member changes.` : ''}`,
    remedy: [
      ...(allowed.savesSnapshot ? [] : [t`To have one, before you agree:`, `etcd-wizard snapshot save ${profileArg}`]),
      ...(getMinorVersion(from) === '3.4' && input.usesAuth === undefined
        ? [
            t`Do not agree if etcd’s own users and roles are on (auth enable): etcd has no rolling upgrade from 3.4 then.`,
          ]
        : []),
    ],
  });
}
