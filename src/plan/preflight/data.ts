/** Checks that members still have their data, at the place where the profile has it. */

import { formatList, pluralize } from '../../base/format.ts';
import { groupBy } from '../../base/group.ts';
import { t } from '../../base/language.ts';
import { getQuorum } from '../../etcd/members.ts';
import { toRootCommands } from '../../hosts/service-commands.ts';
import { getInit } from '../../runtimes/init.ts';
import { canSkipHosts, isRestore } from '../allowed.ts';
import { adviseUnmount } from '../disks/advice.ts';
import { type PreflightFinding, stop } from '../finding.ts';
import { wasStarted } from '../first-start.ts';
import { hasLeftoverData } from '../foreign-etcd.ts';
import { isServing } from '../input.ts';
import { describeProblem, type Recovery } from '../recovery.ts';
import type { ClusterView, HostView } from '../view.ts';
import { isKnownCluster, tryInspect } from '../view.ts';
import type { Check } from './check.ts';
import { formatCommand } from './identity.ts';
import { adviseDataMove } from './move-data.ts';

export const DATA_DIR_CHANGED = 'data-dir-changed';

/** A folder that differs between the host's configuration and the profile. */
interface ChangedFolder {
  field: 'dataDir' | 'walDir';
  onHost: string;
  inProfile: string;
  /** The host's configuration sets no WAL folder, so its folder is etcd's default. */
  isUnset?: boolean;
}

/**
 * The folder that has the member's data or WAL now, if the profile names another one. Undefined if that folder is known
 * to be empty.
 */
function findChangedFolder({
  configuredVariables,
  layout: { dataDir, walDir },
  facts,
  configuredCluster,
  hasClusterFiles,
}: HostView): ChangedFolder | undefined {
  const { ETCD_DATA_DIR: onHost, ETCD_WAL_DIR: configuredWalDir } = configuredVariables ?? {};
  if (!hasClusterFiles || configuredCluster === undefined || onHost === undefined) return undefined;
  // With a separate WAL folder, a data directory has no log even if it is in use.
  const isKnownEmpty = configuredWalDir === undefined && facts.dataDirs[onHost]?.hasWal === false;
  if (onHost !== dataDir) return isKnownEmpty ? undefined : { field: 'dataDir', onHost, inProfile: dataDir };
  const defaultWalDir = `${dataDir}/member/wal`;
  const [oldWalDir, newWalDir] = [configuredWalDir ?? defaultWalDir, walDir ?? defaultWalDir];
  return oldWalDir === newWalDir || isKnownEmpty
    ? undefined
    : { field: 'walDir', onHost: oldWalDir, inProfile: newWalDir, isUnset: configuredWalDir === undefined };
}

/** Blocks the plan if the profile names another data or WAL folder than the one that a member uses. */
export const checkDataDirs: Check = ({ input, profileArg, hosts }) => {
  const onlyHost = input.profile.hosts.length === 1 ? hosts[0] : undefined;
  const movedMembers = hosts.flatMap((view) => {
    const folder = findChangedFolder(view);
    return folder === undefined ? [] : [{ name: view.name, host: view.host, ...folder }];
  });
  return [...groupBy(movedMembers, ({ onHost, inProfile }) => `${onHost} ${inProfile}`).values()].map((members) => {
    // A group is never empty. The default only satisfies the type checker.
    const [{ field, onHost, inProfile, isUnset } = { field: 'dataDir' as const }] = members;
    const isClusterWide = members.length === hosts.length && members.every(({ host }) => host[field] === undefined);
    const setting = isClusterWide ? `etcd.${field}` : field;
    const whereInProfile = isClusterWide ? '' : t` (under hosts, for ${formatList(members)})`;
    const text = {
      what: t`The profile puts the ${field === 'dataDir' ? t`data` : t`write-ahead log`} of ${formatList(members)} in ${inProfile}, but it is currently in ${onHost}.`,
      why: t`A member started with an empty directory would silently create an empty cluster. A replay never moves data.`,
    };
    // A cluster's only member cannot be replaced, so the user has to move its data.
    if (onlyHost !== undefined) {
      const undo = isUnset
        ? t`To cancel the change, remove ${setting} from the profile${whereInProfile}.`
        : t`To cancel the change, restore ${setting}: ${onHost} in the profile${whereInProfile}.`;
      return stop(DATA_DIR_CHANGED, members, { ...text, remedy: [...adviseDataMove(onlyHost, profileArg), undo] });
    }
    return stop(DATA_DIR_CHANGED, members, {
      ...text,
      remedy: [
        isUnset
          ? t`Remove ${setting} from the profile${whereInProfile}, or replace the ${pluralize(members.length, t`member`, t`members one at a time`)}:`
          : t`Restore ${setting}: ${onHost} in the profile${whereInProfile}, or replace the ${pluralize(members.length, t`member`, t`members one at a time`)}:`,
        ...members.map(({ name }) => formatCommand('member', 'replace', profileArg, name)),
      ],
    });
  });
};

/**
 * Hosts without etcd data: no write-ahead log of the member in the profile's folder, none in a previous folder, and no
 * files left by another etcd.
 */
const listEmptyHosts = ({ hosts }: ClusterView): HostView[] =>
  hosts.filter((view) => !view.hasStarted && findChangedFolder(view) === undefined && !hasLeftoverData(view));

/** Members that have run before, and whose hosts have no data. */
export const listLostMembers = (cluster: ClusterView): HostView[] =>
  listEmptyHosts(cluster).filter((view) => wasStarted(cluster, view));

/**
 * A known member that lost its write-ahead log could vote twice in the same election, so it needs a new identity. While other
 * members run, etcd itself refuses it ("already bootstrapped"); otherwise only this check does.
 */
export const checkLogs: Check = (cluster) => {
  const { input, profileArg, hosts } = cluster;
  const { profile } = input;
  const emptyHosts = listEmptyHosts(cluster);
  const lostMembers = listLostMembers(cluster);
  const isClusterServing = isServing(input);
  if (!isClusterServing && lostMembers.length === profile.hosts.length) {
    return stop('data-lost', lostMembers, {
      ...describeLoss(
        lostMembers,
        'none',
        t`${profile.name} has run before, but none of its members has any data.`,
        t`Starting now would replace it with an empty cluster.`,
      ),
      remedy: [
        ...adviseUnmount(cluster, lostMembers),
        ...(hasOnlyNewHosts(cluster)
          ? [
              t`${profile.name} ran at other addresses. For a second cluster, change the name in the profile and remove its token and fingerprint. With this name, both would accept the same certificates.`,
            ]
          : []),
        t`Restore a snapshot:`,
        formatCommand('snapshot', 'restore', profileArg, 'FILE'),
        t`Or start empty:`,
        formatCommand('uninstall', profileArg),
        formatCommand('replay', profileArg),
      ],
    });
  }
  // If no member answers and this computer has never run against the cluster, an empty host may be a new member or one
  // that lost its data. A restore starts neither without data.
  const possiblyLost =
    input.observed === undefined && !isKnownCluster(input.state) && hosts.some(({ hasStarted }) => hasStarted)
      ? emptyHosts.filter((view) => !lostMembers.includes(view) && !isRestore(input))
      : [];
  // Without a majority the remaining members cannot add new ones.
  const { length: total } = profile.hosts;
  const isMajorityLost = lostMembers.length > 0 && total - lostMembers.length < getQuorum(total);
  if (isMajorityLost && !isClusterServing)
    return stop('data-lost', lostMembers, {
      ...describeLoss(
        lostMembers,
        'no-quorum',
        t`${formatList(lostMembers, t`has`, t`have`)} no data left, and ${profile.name} has lost quorum.`,
        t`Without quorum, the other members cannot accept writes or add members.`,
      ),
      remedy: [t`Rebuild the cluster from the data of a remaining member:`, formatCommand('rescue', profileArg)],
    });
  const isLearner = (name: string) => input.observed?.members.some((each) => each.name === name && each.isLearner);
  return [
    ...lostMembers.map(({ name, host, layout, hasClusterFiles }) =>
      stop('wal-lost', [name], {
        ...describeLoss(
          [{ name, hasClusterFiles }],
          isClusterServing && !isLearner(name) ? 'quorum' : undefined,
          t`${name} was a member, but its data is gone (${layout.walDir ?? `${layout.dataDir}/member/wal`}).`,
          t`If started empty with its old identity, it could vote twice and lose committed writes. It must rejoin as a new member.`,
        ),
        remedy: [
          // A mount may hide the old data. Unmounting is worth trying only if no other member has a copy.
          ...(total === 1 ? adviseUnmount(cluster, lostMembers) : []),
          // A run that can skip hosts is a repair, or as urgent as one, so it does not advise a repair first.
          ...(isClusterServing || canSkipHosts(input)
            ? []
            : [
                t`Replacing it requires quorum. Repair the other members first:`,
                formatCommand('doctor', profileArg, '--fix'),
                t`Then replace it:`,
              ]),
          // A learner is removed and added again: `member replace` would take it for the new member of an interrupted
          // replacement.
          ...(isLearner(name) ? [formatCommand('member', 'remove', profileArg, name)] : []),
          formatCommand('member', isLearner(name) ? 'add' : 'replace', profileArg, name, '--address', host.address),
        ],
      }),
    ),
    possiblyLost.length > 0 &&
      stop('wal-unsure', possiblyLost, {
        what: t`This computer cannot determine whether ${formatList(possiblyLost, t`has`, t`have`)} ever been started.`,
        why: t`Other members have data but none is responding, and this computer did not create the cluster. A member that lost its data must not be started empty.`,
        remedy: [
          t`Continue from the computer that created the cluster, or start the other members first:`,
          ...hosts
            .filter(({ hasStarted }) => hasStarted)
            .slice(0, 1)
            .flatMap(({ facts, layout }) =>
              toRootCommands(facts, [getInit(facts.init).start(layout.serviceName ?? 'etcd', 'start')]),
            ),
        ],
      }),
  ];
};

/**
 * Describes members that have lost their data. If their hosts have nothing of this cluster, the text first says that
 * they look reinstalled.
 * @param others the state of the other members; without it, the app offers no recovery
 */
function describeLoss(
  lost: readonly Pick<HostView, 'name' | 'hasClusterFiles'>[],
  others: Recovery['others'] | undefined,
  what: string,
  why: string,
): Pick<PreflightFinding, 'what' | 'why' | 'recovery'> {
  const isBlank = lost.every(({ hasClusterFiles }) => !hasClusterFiles);
  const loss = { problem: isBlank ? 'reinstalled' : 'data-lost', hosts: lost.map(({ name }) => name) } as const;
  return {
    ...(isBlank ? { what: t`${describeProblem(loss)}.`, why: `${what} ${why}` } : { what, why }),
    ...(others && { recovery: { ...loss, others } }),
  };
}

/** True if no host of the profile has an IP address that the certificates issued so far name. */
function hasOnlyNewHosts({ input }: ClusterView): boolean {
  const formerAddresses = Object.values(input.state.issued).flatMap(
    ({ certificatePem }) => tryInspect(input, certificatePem)?.ipAddresses ?? [],
  );
  return formerAddresses.length > 0 && input.profile.hosts.every(({ address }) => !formerAddresses.includes(address));
}
