/** All preflight checks, in the order of their findings. */

import { groupBy } from '../../base/group.ts';
import type { Runtime } from '../../runtimes/types.ts';
import { checkBoot } from '../boot.ts';
import { checkCompaction } from '../compaction.ts';
import { flattenFindings, type PreflightFinding, stop } from '../finding.ts';
import { checkJobs } from '../host-jobs.ts';
import { checkRotation } from '../rotation-phases.ts';
import {
  checkLearners,
  checkUnfinishedOperations,
  checkUnfinishedRemoval,
  checkUnfinishedRestore,
  keepUnfinished,
} from '../unfinished.ts';
import { checkClientAccess } from '../users.ts';
import type { ClusterView } from '../view.ts';
import { checkAdopted, checkLearnerTls, checkPlainClients } from './adopted.ts';
import { checkArchives } from './archive.ts';
import { checkAuthority } from './authority.ts';
import { checkJoiningHost } from './ca-holders.ts';
import type { Check } from './check.ts';
import { checkDataDirs, checkLogs } from './data.ts';
import { checkRestoreTools } from './etcdutl.ts';
import { checkAllowedNames, checkSharedAuthority, checkSigning } from './external-ca.ts';
import { checkEqualTiming, checkMachineSize, checkMemoryCgroup, checkSdCards, checkTiming } from './hardware.ts';
import {
  checkConnections,
  checkInitSystem,
  checkPrivileges,
  checkReadAccess,
  checkSelinux,
  checkUserland,
} from './host.ts';
import {
  checkIdentity,
  checkMembership,
  checkPeerTls,
  checkRuntime,
  checkToken,
  checkTrust,
  NO_MEMBER_LIST,
} from './identity.ts';
import {
  checkCaConflict,
  checkKubeadmEtcd,
  checkKubeadmLayout,
  checkKubeadmMinimum,
  checkKubeadmRestore,
  isCoveredByKubeadm,
} from './kubeadm.ts';
import { checkClocks, checkDiskSpace, checkFileSystems, checkMountPoints, checkWriteAccess } from './machine.ts';
import { withoutBlockedMove } from './move-data.ts';
import { checkMovedHosts } from './moved.ts';
import { checkMulticastNames, checkNameResolution, checkNamesAfterBoot } from './names.ts';
import { checkDuplicates, checkMemberCount, checkOpenMetrics, checkOwnAddress, checkPorts } from './network.ts';
import {
  checkConflictingFiles,
  checkForeignEtcd,
  checkLeftoverData,
  checkOtherClusters,
  checkRunningClusters,
} from './occupied.ts';
import { checkFallbackRelease, checkPackageRelease } from './package-release.ts';
import { checkPeerSources } from './peer-source.ts';
import { checkRelease, checkReleaseTable } from './release.ts';
import { checkRoutes } from './routes.ts';
import { checkFlags, checkInstallation, checkVersions } from './software.ts';
import { checkStartCheck } from './start-check.ts';
import { checkUpgrades } from './upgrades.ts';

/**
 * Skips a check for the embedded cluster of `try`. Its members are processes of the current user: they change nothing
 * on this computer, and may run beside any other etcd.
 */
const unlessEmbedded =
  (check: Check): Check =>
  (cluster) =>
    cluster.input.embedded ? [] : check(cluster);
/** For advice that is given before the cluster is created, and that no replay repeats. */
const onlyForNewCluster = (check: Check): Check =>
  unlessEmbedded((cluster) => (cluster.state === 'new' ? check(cluster) : []));
/** Has each runtime (systemd, OpenRC or static pod) run its check of this name on the hosts that use it. */
const byRuntime =
  (name: keyof Runtime['checks']): Check =>
  ({ hosts, input }) =>
    [...groupBy(hosts, ({ runtime }) => runtime)]
      .flatMap(([{ checks }, views]) => checks[name]?.(views, input.profile) ?? [])
      .map((blocker) => blocker && stop(blocker.id, blocker.hosts, blocker));

const CHECKS: readonly Check[] = [
  checkMovedHosts,
  checkConnections,
  unlessEmbedded(checkPrivileges),
  checkReadAccess,
  unlessEmbedded(checkInitSystem),
  byRuntime('layout'),
  checkAuthority,
  checkJoiningHost,
  checkAdopted,
  checkLearnerTls,
  checkDataDirs,
  checkRuntime,
  checkIdentity,
  checkPeerTls,
  checkToken,
  checkTrust,
  checkMembership,
  checkUnfinishedRestore,
  checkUnfinishedRemoval,
  checkUnfinishedOperations,
  checkLearners,
  checkLogs,
  checkOtherClusters,
  checkRunningClusters,
  unlessEmbedded(checkKubeadmEtcd),
  checkKubeadmRestore,
  checkForeignEtcd,
  checkLeftoverData,
  unlessEmbedded(checkInstallation),
  unlessEmbedded(checkRestoreTools),
  unlessEmbedded(checkPackageRelease),
  checkFallbackRelease,
  checkArchives,
  checkUpgrades,
  checkRelease,
  unlessEmbedded(checkReleaseTable),
  byRuntime('installation'),
  checkVersions,
  checkPlainClients,
  checkKubeadmMinimum,
  checkFlags,
  checkCompaction,
  byRuntime('settings'),
  checkTiming,
  checkEqualTiming,
  checkMemoryCgroup,
  unlessEmbedded(checkClocks),
  unlessEmbedded(checkOwnAddress),
  unlessEmbedded(checkDuplicates),
  unlessEmbedded(checkNameResolution),
  unlessEmbedded(checkNamesAfterBoot),
  unlessEmbedded(checkMulticastNames),
  unlessEmbedded(checkPeerSources),
  checkPorts,
  checkOpenMetrics,
  checkRoutes,
  checkFileSystems,
  checkMountPoints,
  unlessEmbedded(checkWriteAccess),
  unlessEmbedded(checkDiskSpace),
  onlyForNewCluster(checkSdCards),
  onlyForNewCluster(checkMachineSize),
  checkUserland,
  onlyForNewCluster(checkSelinux),
  unlessEmbedded(checkConflictingFiles),
  checkCaConflict,
  onlyForNewCluster(checkKubeadmLayout),
  checkMemberCount,
  checkRotation,
  unlessEmbedded(checkBoot),
  unlessEmbedded(checkStartCheck),
  unlessEmbedded(checkJobs),
  checkSigning,
  checkSharedAuthority,
  checkAllowedNames,
  checkClientAccess,
];

const SEVERITY_ORDER = { stop: 0, warn: 1, note: 2 };

/**
 * Runs all checks, and leaves out the findings that only follow from another one.
 * @param operationCheck an extra check of the running operation, such as an upgrade. Within a severity, its findings
 * come first
 */
export function preflight(cluster: ClusterView, operationCheck: Check = () => []): PreflightFinding[] {
  const findings = flattenFindings([operationCheck, ...CHECKS].map((check) => check(cluster)));
  // Each of these findings would cause all the others, so it is reported alone.
  const rootCause = findings.find(({ id }) =>
    ['restore-unfinished', 'uninstall-unfinished', 'runtime-changed', NO_MEMBER_LIST].includes(id),
  );
  if (rootCause) return [rootCause];
  // Hosts that have swapped addresses look wrong in many other ways, so that finding is reported alone, too.
  const swappedAddresses = findings.find(({ recovery }) => recovery?.problem === 'moved');
  if (swappedAddresses) return [swappedAddresses];
  // A changed CA source also causes the finding "trust-changed", which is therefore left out.
  const hasNewCaSource = findings.some(({ id }) => id === 'ca-source-changed');
  const relevantFindings = keepUnfinished(findings)
    .filter((each) => !(hasNewCaSource && each.id === 'trust-changed') && !isCoveredByKubeadm(each, findings))
    .sort((a, b) => SEVERITY_ORDER[a.severity] - SEVERITY_ORDER[b.severity]);
  // Only a one-member cluster gets commands that move its data directory. They stop etcd, so they are withheld while
  // anything else would block the replay after the move.
  return cluster.input.profile.hosts.length === 1 ? withoutBlockedMove(relevantFindings) : relevantFindings;
}
