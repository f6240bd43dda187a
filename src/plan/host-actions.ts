/**
 * Plans the actions of one host, in their order: install etcd, stop any other etcd, write the member's files, start it, and
 * set up its timers. Pure.
 */
import { posix } from 'node:path';
import { formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { quote, quoteAll } from '../base/quote.ts';
import { getEtcdPackages } from '../etcd/packages.ts';
import { getInit, toInitField } from '../runtimes/init.ts';
import { listDataFolders } from '../runtimes/layout.ts';
import { planRestoreCleanup } from './abandoned-restore.ts';
import { planAction } from './action.ts';
import { planConversion } from './adopted.ts';
import { isRenewal, isRestore, skipsUnrelatedWork } from './allowed.ts';
import { findVersionChange, planArchiveTransfer, planProgramSwitch, planReturnToPrevious } from './archive-actions.ts';
import { type HostFiles, planHostFiles } from './file-changes.ts';
import { isFirstStart } from './first-start.ts';
import { canStop, getServiceName, listConflictingFolders, mustStopFormerMember } from './foreign-etcd.ts';
import { LAST_ROUND } from './host-jobs.ts';
import { planJobs } from './host-packages.ts';
import type { OperationPlan } from './operation.ts';
import { planOwners } from './owners.ts';
import { planPackageGuard } from './package-guard.ts';
import { listWrittenFiles } from './restart-reasons.ts';
import { findSlowestRoute } from './round-trip.ts';
import { describeServiceStop, planMemberStop, planMoveAside } from './stop-member.ts';
import type { Action, FileChange } from './types.ts';
import { type ClusterView, type HostView, isRunning } from './view.ts';

/** @param prepare adds the operation's own actions before the host's files, and reasons for a restart after them */
export function planHostActions(cluster: ClusterView, view: HostView, prepare: OperationPlan['prepareHost']): Action[] {
  const files = planHostFiles(cluster, view);
  // A renewal changes only certificates. So does any run on a kubeadm control plane, apart from timers and a restore's data.
  if (isRenewal(cluster.input) || view.isControlPlane)
    return [
      ...(view.getsNewData ? planTakeover(cluster, view) : []),
      ...buildFilesAction(view, files),
      ...(isRunning(view) || isRestore(cluster.input) ? planStart(cluster, view, files) : []),
      ...(isRenewal(cluster.input) ? [] : planJobs(cluster, view)),
    ];
  const operationSteps = prepare?.(cluster, view) ?? { actions: [], restart: [] };
  const ownerRepair = planOwners(view);
  const preparation = [
    ...operationSteps.actions,
    ...planInstallation(view),
    ...planArchiveTransfer(view),
    ...planPackageGuard(view),
    ...planTakeover(cluster, view),
    ...planUser(view),
    ...ownerRepair.actions,
    ...planWalParent(view),
    ...planConversion(cluster, view),
    ...planProgramSwitch(view),
    ...planReturnToPrevious(view),
    ...buildFilesAction(view, files),
  ];
  const change = findVersionChange(view);
  // The binary can be replaced under the running process, as by an upgrade of the distribution. On a host that gets
  // etcd from a release archive, `planHostFiles` gives the reason instead.
  const wasProgramReplaced = change !== undefined && view.process?.version !== undefined && view.archive === undefined;
  const upgradeReasons =
    view.upgradesPackage || wasProgramReplaced
      ? [`etcd ${change?.from ?? view.facts.etcd?.version} → ${view.version}`]
      : [];
  const filesWithRestart = {
    ...files,
    restart: [...upgradeReasons, ...operationSteps.restart, ...ownerRepair.restart, ...(files.restart ?? [])],
  };
  return [
    ...preparation,
    ...planMeasurement(cluster, view),
    ...planStart(cluster, view, filesWithRestart),
    ...planJobs(cluster, view),
    // The copy goes last, once the members are known to work with their own data.
    ...(isRestore(cluster.input) || skipsUnrelatedWork(cluster.input) ? [] : planRestoreCleanup(view, LAST_ROUND)),
  ];
}

export function planInstallation(view: HostView): Action[] {
  const { manager, optional } = view.facts.package;
  const packageInfo = getEtcdPackages(manager, optional);
  if (!(view.needsPackage || view.upgradesPackage) || packageInfo === undefined) return [];
  const { packages, lists, refresh, install, upgrade, reinstall } = packageInfo;
  const isPackageBroken = view.needsPackage && view.facts.package.installed !== undefined;
  if (isPackageBroken)
    return planAction('install-package', view.name, {
      title: t`reinstall ${formatList(packages)}`,
      why: t`The package is installed, but its binary is missing or does not run.`,
      commands: [`${reinstall} ${packages.join(' ')}`],
      packages,
      reinstalls: true,
      ...getManagerField(manager),
    });
  const packageHold = getInit(view.facts.init).packageHold;
  let title = t`install ${formatList(packages)} ${view.version}`;
  // The version is unknown while the package manager has no package lists.
  if (view.version === undefined) title = t`fetch ${manager}’s ${lists} and install ${formatList(packages)}`;
  else if (view.upgradesPackage) title = t`upgrade ${formatList(packages)} to ${view.version}`;
  return planAction('install-package', view.name, {
    title,
    why: view.upgradesPackage
      ? t`${view.facts.etcd?.version ?? t`An older version`} is installed now.`
      : packageHold.why,
    commands: [
      ...(view.upgradesPackage ? [] : packageHold.commands),
      ...(view.version === undefined ? [refresh] : []),
      `${view.upgradesPackage ? upgrade : install} ${packages.join(' ')}`,
    ],
    packages,
    ...getManagerField(manager),
  });
}

/** An action without `manager` means apt. */
const getManagerField = (manager: string) => (manager === 'apk' || manager === 'dnf' ? ({ manager } as const) : {});

/**
 * Stops any other etcd on the host and moves its data aside. That is a former member, the package's default member, or
 * an etcd on a host named with --take-over. The preflight checks have blocked the plan for any other.
 */
function planTakeover({ input }: ClusterView, view: HostView): Action[] {
  const { name, foreignProcesses, layout, facts } = view;
  const init = getInit(facts.init);
  const { serviceName = '' } = layout;
  const formerService = view.formerService ?? serviceName;
  const formerMemberStop = mustStopFormerMember(view)
    ? planMemberStop(name, { ...layout, serviceName: formerService }, facts.init, t`stop its previous etcd`)
    : [];
  const services = [
    ...new Set(
      foreignProcesses.filter((process) => canStop(view, process)).flatMap((process) => getServiceName(process) ?? []),
    ),
  ].filter((service) => formerMemberStop.length === 0 || service !== formerService);
  const why = t`The new member starts with an empty data directory; nothing is deleted.`;
  return [
    ...formerMemberStop,
    ...services.flatMap((service) =>
      planAction('stop-foreign', name, {
        id: `stop-foreign:${name}:${service}`,
        title: t`stop the existing etcd (${init.label(service)}); its data is kept`,
        why: t`It is using the ports and the service name.`,
        ...describeServiceStop(init, service),
      }),
    ),
    ...listConflictingFolders(view).flatMap((path) => planMoveAside(name, layout, path, input.stamp, why)),
  ];
}

/**
 * Creates the etcd user. That is not needed if this run installs the package, which does it, or in the local sandbox
 * (`embedded`).
 */
function planUser({ name, facts, layout, runtime, needsPackage }: HostView): Action[] {
  if (layout.kind === 'embedded' || facts.etcdUser || needsPackage) return [];
  return planAction('ensure-user', name, {
    title: t`create the etcd system user`,
    why: runtime.runsImage
      ? t`A dedicated user owns the data; the container runs as root.`
      : t`etcd runs as a dedicated user.`,
    commands:
      facts.package.manager === 'apk'
        ? ['addgroup -S etcd', 'adduser -S -D -H -s /sbin/nologin -G etcd etcd']
        : ['useradd --system --no-create-home --shell /usr/sbin/nologin etcd'],
  });
}

/**
 * At its first start, etcd creates a separate WAL directory by renaming a temporary one beside it. So it must be able
 * to write to the parent.
 */
function planWalParent({ name, hasStarted, layout, runtime, facts }: HostView): Action[] {
  const { walDir } = layout;
  // A container runs as root, and a WAL directory inside the data directory is etcd's own.
  if (hasStarted || walDir === undefined || runtime.runsImage || !listDataFolders(layout).includes(walDir)) return [];
  const folder = posix.dirname(walDir);
  const { owner, group, mode = 0 } = facts.files[folder] ?? {};
  // The masks are the write bits of the owner, the group and others.
  const isWritable =
    (owner === 'etcd' && (mode & 0o200) !== 0) || (group === 'etcd' && (mode & 0o020) !== 0) || (mode & 0o002) !== 0;
  if (isWritable) return [];
  return planAction('mend', name, {
    id: `log-parent:${name}`,
    title: t`let etcd create directories in ${folder}`,
    why: t`etcd creates its own write-ahead log directory. It cannot rename or delete other users’ files there.`,
    commands: [`mkdir -p ${quote(folder)}`, `chgrp etcd ${quote(folder)}`, `chmod g+w,+t ${quote(folder)}`],
  });
}

export const isSettingsFile = ({ content: { kind } }: FileChange) => kind === 'text' || kind === 'revocations';

export function buildFilesAction(
  { name, layout, runtime, facts }: HostView,
  {
    files,
    reasons,
    folders = [],
    leaves = [],
    changes = [],
    enable = false,
    whileStopped,
    expiredKeys = [],
  }: HostFiles,
): Action[] {
  // Every change has a reason, so without any the host's files are right.
  if (reasons.length === 0) return [];
  const writtenFiles = files.filter(({ change }) => change !== 'mode');
  const writesCertificates = !writtenFiles.every(isSettingsFile);
  const versionedFolder = writesCertificates ? layout.versionedFolder : undefined;
  // The paths whose SELinux labels have to be restored.
  const relabel =
    facts.selinux === undefined
      ? []
      : listOutermostPaths([...folders, ...writtenFiles, ...(versionedFolder ? [versionedFolder] : [])]);
  const textPaths = writtenFiles.filter(isSettingsFile).map(({ path }) => path);
  const changeSummary = changes.length > 0 ? ` (${changes.join('; ')})` : '';
  const writtenParts = [
    ...(writesCertificates ? [t`certificates and keys in ${layout.certificateRoot}` + changeSummary] : []),
    ...textPaths,
  ];
  // Some file only changes its mode or owner, or the folders are all that changes.
  const fixesModes = writtenFiles.length < files.length || (writtenParts.length === 0 && folders.length > 0);
  const title = [
    ...(writtenParts.length > 0 ? [t`write ${writtenParts.join(', ')}`] : []),
    ...(fixesModes ? [t`fix permissions and ownership`] : []),
    ...(expiredKeys.length > 0 ? [t`delete private keys that were replaced more than 30 days ago`] : []),
  ].join('; ');
  return planAction('files', name, {
    title: title === '' ? t`start etcd at boot` : title,
    why: `${reasons.join('; ')}.`,
    commands: [
      ...(relabel.length > 0 ? [`restorecon -R ${relabel.join(' ')}`] : []),
      ...runtime.listPostWriteCommands(layout, { written: listWrittenFiles(files), enable }),
      ...expiredKeys.map((path) => quoteAll(['rm', path])),
    ],
    ...(expiredKeys.length > 0 && { expiredKeys }),
    ...(relabel.length > 0 && { relabel }),
    leaves,
    folders,
    files,
    ...(versionedFolder && {
      versioned: {
        folder: versionedFolder.path,
        mode: versionedFolder.mode,
        owner: versionedFolder.owner,
        group: versionedFolder.group,
      },
    }),
    enable,
    ...toInitField(runtime.init),
    ...(whileStopped && { whileStopped }),
  });
}

/**
 * Drops the paths that lie inside another one, since `restorecon -R` covers them. Written files need it because a
 * renamed file keeps the label of the folder in which it was created.
 */
function listOutermostPaths(createdFiles: readonly { path: string }[]): string[] {
  const paths = [...new Set(createdFiles.map(({ path }) => path))];
  return paths.filter((path) => !paths.some((each) => path.startsWith(`${each}/`)));
}

/** The disk is measured once, before the cluster is created. */
function planMeasurement({ state, input }: ClusterView, { name, layout }: HostView): Action[] {
  if (state !== 'new' || input.embedded) return [];
  const slowest = findSlowestRoute(input.dials);
  // Every write goes to the log first.
  const folder = layout.walDir ?? layout.dataDir;
  return planAction('measure-disk', name, {
    title: t`measure disk speed in ${folder}`,
    why: t`Every etcd write waits for the disk.`,
    folder,
    ...(slowest && { roundTripMs: slowest.roundTripMs }),
  });
}

/**
 * Plans a member's start, if it is down or has a reason to restart. The action `start` is for a cluster without a
 * quorum, whose members start together. `restart` takes one member at a time, even one that is down.
 */
export function planStart(
  cluster: ClusterView,
  view: HostView,
  { restart = [] }: Pick<HostFiles, 'restart'>,
): Action[] {
  const { state, hosts } = cluster;
  const { name, layout } = view;
  const running = isRunning(view);
  if (running && restart.length === 0) return [];
  const folders = isFirstStart(cluster, view) ? view.runtime.listFirstStartFolders(layout) : [];
  const commands = [
    ...(folders.length > 0 ? [`install -d -m 700 -o etcd -g etcd ${quoteAll(folders)}`] : []),
    ...view.runtime.listStartCommands(layout, running),
  ];
  const change = findVersionChange(view);
  const startFields = {
    ...(change && { version: change.to }),
    ...(folders.length > 0 && { isFirstStart: true as const }),
  };
  if (state === 'running' || running)
    return planAction('restart', name, {
      title: running ? t`restart the member` : t`start the member`,
      why: running ? `${restart.join('; ')}.` : t`It is not running.`,
      commands,
      wasRunning: running,
      ...startFields,
    });
  return planAction('start', name, {
    title: hosts.some((other) => other !== view && !isRunning(other))
      ? t`start the member together with the others`
      : t`start the member`,
    why: t`It is not running.`,
    commands,
    ...startFields,
  });
}
