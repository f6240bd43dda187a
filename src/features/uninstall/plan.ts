/**
 * Steps that take a cluster down: etcd is stopped for good on every host, and its data and files are moved aside.
 * Pure.
 */

import { formatList, pluralize } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quoteAll } from '../../base/quote.ts';
import { listMembers } from '../../etcd/members.ts';
import { getEtcdPackages } from '../../etcd/packages.ts';
import { CURRENT, getProgramLink, PROGRAM_FOLDER, PROGRAMS } from '../../etcd/release.ts';
import { planRestoreCleanup } from '../../plan/abandoned-restore.ts';
import { planAction } from '../../plan/action.ts';
import { findRecord, RECORD_FILE } from '../../plan/applied/record.ts';
import { SHARED_RECORD_FILE } from '../../plan/applied/shared-file.ts';
import { type Findings, flattenFindings, note, stop, warn } from '../../plan/finding.ts';
import { planJobRemovals } from '../../plan/host-jobs.ts';
import { planGuardRemoval } from '../../plan/package-guard.ts';
import { checkPrivileges, checkReadAccess } from '../../plan/preflight/host.ts';
import { planMemberStop, planMoveAside } from '../../plan/stop-member.ts';
import type { Action, Plan } from '../../plan/types.ts';
import type { ClusterView, HostView } from '../../plan/view.ts';
import { findInit } from '../../runtimes/init.ts';
import { listDataFolders } from '../../runtimes/layout.ts';
import { PROGRAMS as CLIENT_PROGRAMS } from '../handoff/connect/programs.ts';

interface UninstallOptions {
  /** Hosts on which etcd-wizard installed the packages of etcd. */
  installedOn: string[];
  removesPackages: boolean;
}

export function planUninstall(
  cluster: ClusterView,
  options: UninstallOptions,
): Pick<Plan, 'actions' | 'findings' | 'isUninstall'> {
  const { hosts } = cluster;
  // The hosts that are configured for this cluster.
  const ours = hosts.filter(({ hasClusterFiles }) => hasClusterFiles);
  // Packages that have been removed by hand since are left out.
  const hostsWithPackages = hosts.filter(
    ({ name, facts }) => facts.package.installed !== undefined && options.installedOn.includes(name),
  );
  const packageRemovals = options.removesPackages ? hostsWithPackages : [];
  const findings = flattenFindings([
    checkPrivileges(cluster),
    checkReadAccess(cluster),
    // Programs on the hosts that use this etcd as clients may object to its removal.
    Object.values(CLIENT_PROGRAMS).map((program) => program.checkRemoval?.(ours)),
    ours.length > 0 && checkMembers(cluster),
    warnOfUnreachable(cluster),
    warnOfDataLoss(cluster, ours),
    noteOtherClusters(hosts),
  ]);
  if (findings.some(({ severity }) => severity === 'stop')) return { findings, actions: [], isUninstall: true };
  return {
    isUninstall: true,
    findings,
    actions: hosts.flatMap((view) => [
      ...(isOfAnotherCluster(view) ? [] : planRestoreCleanup(view)),
      ...(view.hasClusterFiles ? planHost(cluster, view) : []),
      // The guard protects Debian's etcd package from removal while a member runs from a release archive.
      ...(isOfAnotherCluster(view) ? [] : planGuardRemoval(view, t`Part of the uninstall.`)),
      ...(packageRemovals.includes(view) ? planPackageRemoval(view) : []),
      ...(options.removesPackages && hasRelease(view) ? planReleaseRemoval(view) : []),
    ]),
  };
}

/**
 * Blocks the uninstall if the cluster has a member that the profile lacks, because it would keep running with its keys.
 * If the cluster does not answer, the settings recorded on the hosts stand in for its member list.
 */
function checkMembers({ input: { profile, observed, facts, state }, hosts, profileArg }: ClusterView): Findings {
  const record = findRecord(facts);
  const recordedHosts = record?.profile.name === profile.name ? record.profile.hosts : [];
  const isReachedHost = (name: string) => hosts.some((view) => view.name === name && view.hasClusterFiles);
  const onlyInRecord = recordedHosts
    .filter(({ name, address }) => !isReachedHost(name) && profile.hosts.every((host) => host.address !== address))
    .map(({ name }) => name);
  const profilePeerUrls = listMembers(profile).map(({ peerUrl }) => peerUrl);
  // An unreachable host is recognized by its peer URL, because a replacement keeps the name. An adopted member may have
  // any URL.
  const isKnown = (name: string, peerUrls: readonly string[]) =>
    isReachedHost(name) || peerUrls.some((url) => profilePeerUrls.includes(url)) || state.adopted?.[name] !== undefined;
  // A member without a name has never started.
  const onlyInCluster = observed?.members
    .filter(({ name, peerUrls }) => name !== '' && !isKnown(name, peerUrls))
    .map(({ name }) => name);
  const missingFromProfile = onlyInCluster ?? onlyInRecord;
  if (missingFromProfile.length === 0) return [];
  const canPull = missingFromProfile.every((name) => onlyInRecord.includes(name));
  return stop('profile-outdated', [], {
    what: t`${formatList(missingFromProfile, t`is`, t`are`)} in the cluster but not in the profile.`,
    why: t`An uninstall would leave etcd and its keys there.`,
    remedy: [
      t`Add the missing hosts to the profile, then run this again.`,
      ...(canPull ? [t`To pull them:`, `etcd-wizard profile pull ${profileArg}`] : []),
    ],
  });
}

function planHost({ input }: ClusterView, view: HostView): Action[] {
  // The run's timestamp, for the names of the moved files.
  const { stamp } = input;
  const { name, layout, facts, originalSetup, runtime } = view;
  const exists = (path: string) => facts.files[path] !== undefined;
  const moveAside = (paths: readonly (string | undefined)[]) =>
    paths.flatMap((path) => (path !== undefined && exists(path) ? planMoveAside(name, layout, path, stamp) : []));
  const serviceName = originalSetup?.service ?? layout.serviceName;
  const dataFolders = listDataFolders(layout).filter(
    (path) => facts.dataDirs[path]?.exists && !facts.dataDirs[path].empty,
  );
  const title = t`stop etcd permanently`;
  const stopActions = [
    ...planMemberStop(name, { ...layout, serviceName }, facts.init, title, t`Part of the uninstall.`),
    ...dataFolders.flatMap((path) => planMoveAside(name, layout, path, stamp)),
  ];
  // An adopted member's other files stay, because etcd-wizard did not write them.
  if (originalSetup !== undefined) return stopActions;
  const removal = runtime.planRemoval(view);
  const reload = findInit(facts.init)?.reload ?? [];
  const { certificates, trust, certificateRoot, versionedFolder } = layout;
  const files = [
    ...new Set([...Object.values(certificates).flatMap(({ cert, key }) => [cert, key]), ...Object.values(trust)]),
  ];
  return [
    ...stopActions,
    ...planJobRemovals(input, view, t`Part of the uninstall.`, { endsEverywhere: true }),
    ...removal.steps.flatMap((step) => planAction('mend', name, { ...step, id: `${step.id}:${name}` })),
    // In kubeadm's layout, single files are moved instead of the whole certificate folder.
    ...moveAside([...(versionedFolder ? [certificateRoot] : files), layout.revocations, ...removal.files]),
    ...moveAside([RECORD_FILE, SHARED_RECORD_FILE]),
    ...(reload.length > 0
      ? planAction('mend', name, {
          id: `daemon-reload:${name}`,
          title: t`unload its unit from systemd`,
          why: t`The unit file no longer exists.`,
          commands: reload,
        })
      : []),
    // The configuration is moved last, because it tells the next run that the host belongs to this cluster.
    // A static pod that is stopped has its manifest in `stagedConfFile`, where the kubelet does not see it.
    ...planMoveAside(name, layout, layout.stagedConfFile ?? layout.confFile, stamp),
  ];
}

function planPackageRemoval({ name, facts }: HostView): Action[] {
  const { manager, optional: hasUtlPackage } = facts.package;
  const { packages = [], remove = '' } = getEtcdPackages(manager, hasUtlPackage) ?? {};
  return planAction('mend', name, {
    id: `remove-package:${name}`,
    title: t`remove the ${pluralize(packages.length, t`package`, t`packages`)} ${formatList(packages)}`,
    why: t`etcd-wizard installed them.`,
    commands: [`${remove} ${quoteAll(packages)}`],
    ...(manager !== 'none' && { removes: { packages, manager } }),
  });
}

const isOfAnotherCluster = ({ hasClusterFiles, configuredCluster }: HostView): boolean =>
  !hasClusterFiles && configuredCluster !== undefined;

/** Whether the host has an etcd from a release archive that neither another cluster nor another etcd process uses. */
const hasRelease = ({
  hasClusterFiles,
  configuredCluster,
  foreignProcesses: otherEtcdProcesses,
  facts,
}: HostView): boolean =>
  facts.files[CURRENT] !== undefined &&
  (hasClusterFiles || configuredCluster === undefined) &&
  !otherEtcdProcesses.some(({ exe }) => exe?.startsWith(`${PROGRAM_FOLDER}/`));

function planReleaseRemoval({ name, facts }: HostView): Action[] {
  const links = PROGRAMS.map(getProgramLink).filter((link) => facts.files[link]?.target?.startsWith(`${CURRENT}/`));
  return planAction('mend', name, {
    id: `remove-release:${name}`,
    title: t`remove the upstream etcd release`,
    why: t`etcd-wizard installed it.`,
    commands: [`rm -rf ${quoteAll([...links, PROGRAM_FOLDER])}`],
  });
}

/** An unreachable host keeps its member, so that gets a warning. If no host is reachable, the run stops. */
const warnOfUnreachable = ({ input: { unreachable }, command, hosts }: ClusterView): Findings =>
  unreachable.map(({ host, reason, next, isWithheld }) =>
    (hosts.length === 0 ? stop : warn)('unreachable', [host], {
      isUndone: true,
      what: t`${host} could not be reached and is left unchanged.`,
      why: reason,
      remedy: [...(isWithheld ? next : []), t`Once it is back, run this again:`, command],
    }),
  );

function warnOfDataLoss({ input: { profile }, serves, profileArg }: ClusterView, ours: readonly HostView[]): Findings {
  const hostsWithData = ours.filter(({ hasStarted }) => hasStarted);
  if (hostsWithData.length === 0) return [];
  return warn('cluster-ends', hostsWithData, {
    what: t`${profile.name} ${serves ? t`is working but ` : ''}will be uninstalled: its clients lose the data they store in it.`,
    why: t`Nothing is deleted; each host keeps its data in ${ours[0]?.layout.backupRoot ?? t`a separate directory`}.`,
    remedy: serves
      ? [t`To save the data to a single file before you confirm:`, `etcd-wizard snapshot save ${profileArg}`]
      : [],
    isLoss: true,
  });
}

function noteOtherClusters(hosts: readonly HostView[]): Findings {
  const others = hosts.filter(isOfAnotherCluster);
  return others.map(({ name, configuredCluster = '' }) =>
    note('other-cluster', [name], {
      what: t`${name} belongs to cluster ${configuredCluster} and is left unchanged.`,
      why: t`Its configuration was written for that cluster.`,
    }),
  );
}
