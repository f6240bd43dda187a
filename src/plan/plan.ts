/**
 * Computes the ordered actions from profile, facts and state. Pure: the same input gives the same plan. The default
 * plan is a "replay", which makes the hosts match the profile; an operation, such as an upgrade, extends or replaces
 * it. The "controller" is this computer.
 */

import { uniqBy } from 'es-toolkit/array/uniqBy';
import { formatDays, formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { countDaysLeft, isRenewalDue } from '../pki/expiry.ts';
import type { LeafSpec } from '../pki/types.ts';
import { formatCaPlace, hasOwnAuthority } from '../profile/authority.ts';
import { planAction } from './action.ts';
import { isTrustUpdateOnly } from './adopted.ts';
import { planAdoptedTrust } from './adopted-trust.ts';
import { isRenewal, skipsUnrelatedWork } from './allowed.ts';
import { mergeResolvedArchives } from './archive-actions.ts';
import { checkHostCertificates, isDue } from './certificates.ts';
import { planClients } from './client-actions.ts';
import { noteCompaction } from './compaction.ts';
import { guardDataDisks } from './disks/guard.ts';
import { resolveDisks } from './disks/missing.ts';
import { withFallbacks } from './fallback.ts';
import type { Findings, PreflightFinding } from './finding.ts';
import { flattenFindings, isBlocked, note, warn } from './finding.ts';
import { planHostActions, planInstallation } from './host-actions.ts';
import { withoutUnrelatedWarnings } from './host-warnings.ts';
import { planImages } from './images.ts';
import type { PlanInput } from './input.ts';
import { planWatchRestarts } from './open-watches.ts';
import type { OperationPlan } from './operation.ts';
import { withOutages } from './outage.ts';
import { warnOfOverrides } from './overrides.ts';
import { planPeerPort } from './peer-port.ts';
import { notePeerTls, orderFirstRound, planSecondRound } from './peer-tls.ts';
import { noteWaiting, planRequests, type RequestPlan } from './plan-requests.ts';
import { preflight } from './preflight/index.ts';
import { listUnwritable } from './preflight/machine.ts';
import { checkQuota } from './quota.ts';
import { planRaftSnapshot } from './raft-snapshot.ts';
import { withReplacementsFirst } from './replacements.ts';
import { canNeedRequests } from './requests.ts';
import { getRevocations, listRevoked, noteRevocation } from './revocation.ts';
import { planPhase } from './rotation-phases.ts';
import { hasRunningMajority } from './safety/find-outage.ts';
import { checkNextStarts } from './safety/next-start.ts';
import { refuseIfUnsafe } from './safety/refuse.ts';
import { summarizeSkipped } from './skipped-hosts.ts';
import type { Action, Plan } from './types.ts';
import { toUpgradeTarget } from './upgrade-command.ts';
import { planUsers } from './users.ts';
import { buildClusterView, type ClusterView, type HostView, isRunning } from './view.ts';

/**
 * Plans how to bring the hosts to the profile's state. A plan with a blocking finding has no actions. Otherwise the
 * controller's actions come first, then those of each host. In a running cluster, the hosts are in restart order.
 */
export function planCluster(input: PlanInput, operation: OperationPlan = {}): Plan {
  const cluster = buildClusterView(input);
  const plan = guardDataDisks(cluster, withoutUnrelatedWarnings(cluster, buildPlan(input, cluster, operation)));
  const planWithSkipped = {
    ...plan,
    ...summarizeSkipped(cluster, plan.actions),
    findings: [...plan.findings, ...(input.skipped ?? [])],
  };
  // Every plan passes these guards, also one that an operation has built itself.
  const safePlan = refuseIfUnsafe(cluster, planWithSkipped);
  // A replay's preflight checks decide which etcd version a stopped member may start with, so `checkNextStarts` accepts
  // another version there. It does not for an operation that replaces the plan, or a renewal of certificates.
  const followsProfile = !operation.replace && !isRenewal(input);
  const planWithSafeStarts = checkNextStarts(cluster, safePlan, { followsProfile });
  // A fallback says whether a member that does not come back may be started with its previous settings.
  const planWithFallbacks = withFallbacks(cluster, planWithSafeStarts);
  return withOutages(cluster, checkQuota(cluster, planWithFallbacks));
}

/** The values that this run decides, and that later runs reuse. */
function resolveValues(input: PlanInput, cluster: ClusterView): Plan['resolved'] {
  const { token, hosts } = cluster;
  const versions = {
    ...input.state.resolved?.versions,
    ...Object.fromEntries(hosts.flatMap(({ name, version }) => (version === undefined ? [] : [[name, version]]))),
  };
  const keyAlgorithms = { ...input.state.resolved?.keyAlgorithms, ...input.externalCa?.keyAlgorithms };
  const archives = mergeResolvedArchives(input);
  const revoked = listRevoked(cluster);
  const { ports: revocationPorts } = getRevocations(cluster);
  const { packageOnlyHosts } = toUpgradeTarget(cluster);
  return {
    token,
    versions,
    ...(packageOnlyHosts.length > 0 && { packageOnlyHosts }),
    ...(Object.keys(keyAlgorithms).length > 0 && { keyAlgorithms }),
    ...(Object.keys(archives).length > 0 && { archives }),
    ...(revoked.length > 0 && { revoked }),
    ...(revocationPorts.length > 0 && { revocationPorts }),
    ...resolveDisks(cluster),
  };
}

/** The fields of a plan that do not depend on its checks and actions. */
function describeCluster(input: PlanInput, cluster: ClusterView): Omit<Plan, 'findings' | 'actions'> {
  const { state, hosts } = cluster;
  const resolved = resolveValues(input, cluster);
  const down = hosts.map(({ name }) => name).filter((name) => !input.observed?.serving.includes(name));
  const isDegraded = state === 'running' && down.length > 0;
  const { formerPorts } = input;
  return {
    cluster: input.profile.name,
    state,
    resolved,
    ...(formerPorts && { formerPorts }),
    ...(isDegraded && { down }),
    // Most members are running, but the cluster does not serve with a quorum.
    ...(!cluster.serves && hasRunningMajority(cluster) && { isUnresponsive: true as const }),
  };
}

/** The actions of a replay, before the operation arranges them. */
function planSteps(
  input: PlanInput,
  cluster: ClusterView,
  operation: OperationPlan,
  requests: RequestPlan | undefined,
): Action[] {
  const awaitedCertificates = requests?.waiting;
  const orderedHosts = orderRestarts(cluster);
  const planHost = (view: HostView): Action[] => {
    if (requests?.isHeldBack(view.name)) return requests.actionsFor(view);
    if (isTrustUpdateOnly(cluster, view)) return planAdoptedTrust(cluster, view);
    const actions = withReplacementsFirst(cluster, view, planHostActions(cluster, view, operation.prepareHost));
    return operation.arrangeHost?.(cluster, view, actions) ?? actions;
  };
  return [
    // The step that begins a phase of a CA rotation, if this run does so.
    ...planPhase(input.state),
    ...planController(cluster, requests),
    // The first round sets up each host. A second one switches peers from http to https, where that is needed.
    ...orderFirstRound(cluster, orderedHosts).filter(createHostFilter(cluster)).flatMap(planHost),
    // No member listens with TLS before all can dial with it.
    ...(awaitedCertificates ? [] : planSecondRound(cluster, orderedHosts)),
    ...(awaitedCertificates || isRenewal(input) ? [] : [...planUsers(cluster), ...planPeerPort(cluster, orderedHosts)]),
  ];
}

function buildPlan(input: PlanInput, cluster: ClusterView, operation: OperationPlan): Plan {
  const base = describeCluster(input, cluster);
  if (operation.replace) return { ...base, ...operation.replace(cluster) };
  const findings = preflight(cluster, operation.check);
  if (isBlocked({ findings })) return { ...base, findings, actions: [], ...operation.unblock?.(cluster, findings) };
  const requests = planRequests(cluster);
  // The configuration depends on etcd's version, which is unknown until the package manager has its lists. Such hosts
  // get the package first, and the rest is planned afterward.
  const installsNow = !isRenewal(input) && !requestsComeFirst(cluster, requests);
  const hostsWithoutVersion = cluster.hosts.filter((view) => view.needsPackage && view.version === undefined);
  if (installsNow && hostsWithoutVersion.length > 0)
    return {
      ...base,
      findings: [...findings, notePackageLists(hostsWithoutVersion)],
      actions: hostsWithoutVersion.flatMap(planInstallation),
      isPreliminary: true,
    };
  const awaitedCertificates = requests?.waiting;
  const steps = planSteps(input, cluster, operation, requests);
  const arranged = operation.arrange?.(cluster, steps);
  // While an external CA has yet to sign, the operation's actions are dropped, and of the replay's steps only the
  // signing requests and the controller's remain. For example, a member stays until its successor has certificates.
  const arrangedActions =
    awaitedCertificates && arranged
      ? steps.filter(({ kind, host }) => kind === 'request' || host === 'controller')
      : (arranged?.actions ?? steps);
  const actions = [...arrangedActions, ...planWatchRestarts(cluster, orderRestarts(cluster), arrangedActions)];
  const unwritable = listUnwritable(findings, actions);
  // A read-only host that needs files blocks the plan, so that no other host is changed first.
  if (unwritable.length > 0)
    return {
      ...base,
      findings: [
        ...unwritable.map((each) => ({ ...each, severity: 'stop' as const })),
        ...findings.filter((each) => !unwritable.includes(each)),
      ],
      actions: [],
    };
  const allActions = [...planRaftSnapshot(cluster, actions), ...actions];
  return {
    ...base,
    // The operation may set any field of the plan.
    ...arranged,
    findings: flattenFindings([
      findings,
      notePeerTls(cluster, actions),
      arranged?.findings,
      warnOfPausedUsers(actions),
      noteCompaction(cluster, actions),
      noteRevocation(cluster, actions),
      noteRenewals(cluster),
      warnOfOverrides(cluster),
      requests?.findings,
      awaitedCertificates && noteWaiting(cluster, awaitedCertificates, actions),
    ]),
    // A round begins when the earlier ones are done and the cluster is healthy. Most plans have only round 1.
    actions: [...planImages(cluster, allActions), ...allActions].toSorted((a, b) => (a.round ?? 1) - (b.round ?? 1)),
    ...(awaitedCertificates && { waiting: awaitedCertificates }),
    ...(isRenewal(input) && { renewal: true as const }),
  };
}

/**
 * Whether signing requests are written before anything is installed, since an external CA may take days. Until that CA
 * has been examined (`input.externalCa`), any certificate that has to be issued may need a request.
 */
function requestsComeFirst(cluster: ClusterView, requests: RequestPlan | undefined): boolean {
  const { input, hosts, state } = cluster;
  const awaitedCertificates = requests?.waiting;
  // A new or stopped cluster waits for all certificates. In a running one, the hosts that have theirs go ahead.
  if (input.externalCa !== undefined) return state !== 'running' && awaitedCertificates !== undefined;
  return canNeedRequests(input.profile) && hosts.some((view) => checkHostCertificates(cluster, view).some(isDue));
}

/** Certificates that the plan needs signed, in its order. */
export function listLeavesToSign({ actions }: Plan): LeafSpec[] {
  const leaves = actions.flatMap((action) => {
    if (action.kind === 'issue-client') return [action.leaf];
    return action.kind === 'files' || action.kind === 'request' ? action.leaves : [];
  });
  // A move to new addresses issues certificates twice, first with more addresses.
  return uniqBy(leaves, ({ id }) => id);
}

/**
 * Whether the external CA has to be examined, which may need a login to Vault. That is so if something has to be
 * signed, or if the profile has changed the CA's location since the cluster was last verified.
 */
export function needsAuthority({ profile, state }: Pick<PlanInput, 'profile' | 'state'>, plan: Plan): boolean {
  const isUninstall = plan.isUninstall;
  if (isUninstall || profile.ca.source === 'self-signed' || isBlocked(plan)) return false;
  if (listLeavesToSign(plan).length > 0) return true;
  // The cluster has its own intermediate CA, so the external one is needed only to create that.
  if (hasOwnAuthority(profile)) return state.ca.client === undefined;
  return state.caPlace !== undefined && state.rotation === undefined && state.caPlace !== formatCaPlace(profile);
}

/** The actions on this computer: creating or trusting the CAs, and the clients' certificates. */
function planController(cluster: ClusterView, requests: RequestPlan | undefined): Action[] {
  const { anchors, ca, input } = cluster;
  // The cluster's "own" CA is one that etcd-wizard creates: self-signed, or an intermediate below an external CA.
  const hasOwnCa = hasOwnAuthority(input.profile);
  const missingCas = anchors.filter((anchor) => input.state.ca[anchor] === undefined);
  // An adopted cluster without TLS gets its CA when its members are converted, and an operation that does only its own
  // work leaves that to a replay.
  if (missingCas.length > 0 && skipsUnrelatedWork(input) && cluster.hosts.some(({ originalSetup }) => originalSetup))
    return [];
  const clientActions = requests?.controllerActions ?? planClients(cluster);
  if (missingCas.length === 0) return clientActions;
  if (!hasOwnCa) {
    const fingerprints = [...new Set(anchors.flatMap((anchor) => ca[anchor]?.fingerprint ?? []))];
    // The fingerprints are shortened to four bytes (11 characters), enough to distinguish two CAs of one name.
    const shortFingerprints = fingerprints.map((print) => `${print.slice(0, 'SHA256:'.length + 11)}…`).join(', ');
    const adopt = planAction('adopt-ca', 'controller', {
      id: 'adopt-ca',
      anchors: missingCas,
      title: t`trust ${input.externalCa?.name ?? t`the profile’s CA`}${shortFingerprints && ` (${shortFingerprints})`}`,
      // The user can compare the whole fingerprint with that of the external CA.
      why: t`Its certificate is stored on this computer and copied to every member; its key stays where it is.${shortFingerprints && t` Its fingerprint is ${formatList(fingerprints)}.`}`,
    });
    return [...adopt, ...clientActions];
  }
  const parent = input.profile.ca.source === 'self-signed' ? undefined : (input.externalCa?.name ?? t`the existing CA`);
  const mint = planAction('mint-ca', 'controller', {
    id: 'mint-ca',
    anchors: missingCas,
    title: describeNewCas(missingCas, parent),
    why: t`${input.profile.name} has none yet; ${missingCas.length > 1 ? t`their keys stay` : t`its key stays`} on this computer.${parent ? t` Members trust nothing else: certificates signed directly by the parent CA are rejected.` : ''}`,
  });
  return [...mint, ...clientActions];
}

/** @param parent the CA that signs them; absent if they are self-signed */
function describeNewCas(anchors: readonly string[], parent: string | undefined): string {
  if (anchors.length > 1)
    return parent ? t`create client and peer CAs signed by "${parent}"` : t`create self-signed client and peer CAs`;
  if (anchors[0] === 'peer')
    return parent ? t`create a peer CA signed by "${parent}"` : t`create a self-signed peer CA`;
  return parent ? t`create a CA signed by "${parent}"` : t`create a self-signed CA`;
}

/**
 * Selects the hosts that the run may change. Usually that is all of them. It is only the joining hosts, if any, when:
 * - an operation that does only its own work finds adopted members that still have their original setup, or
 * - a member change runs while a move to new addresses is unfinished.
 */
const createHostFilter = ({ input, hosts }: ClusterView) => {
  const { allowed } = input;
  const hasUnconvertedMembers =
    skipsUnrelatedWork(input) && hosts.some(({ originalSetup }) => originalSetup !== undefined);
  const touchesOnlyJoiningHosts = hasUnconvertedMembers || allowed.isMidMove;
  return ({ name }: HostView): boolean => !touchesOnlyJoiningHosts || allowed.joining?.includes(name) === true;
};

/** Members that are down come first, the leader last: each change of leader costs an election. */
export function orderRestarts({ hosts, state, input: { observed } }: ClusterView): HostView[] {
  if (state !== 'running') return hosts;
  const rank = (view: HostView) => {
    const isDown = !isRunning(view) || observed?.serving.includes(view.name) === false;
    if (isDown) return 0;
    return view.name === observed?.leader ? 2 : 1;
  };
  return [...hosts].sort((a, b) => rank(a) - rank(b));
}

function notePackageLists(views: readonly HostView[]): PreflightFinding {
  return note('package-lists', views, {
    what: t`The etcd version for ${formatList(views)} is not known yet: the package manager has no package lists.`,
    why: t`The lists are fetched and etcd is installed first. The remaining steps depend on its version, so they are planned and shown afterward.`,
  });
}

function warnOfPausedUsers(actions: readonly Action[]): Findings {
  if (!actions.some((action) => action.kind === 'users' && action.pauses)) return [];
  return warn('users-paused', [], {
    what: t`Until all members are upgraded, every client can read and write everything.`,
    why: '',
    isLoss: true,
  });
}

/** Certificates in the last third of their life are reported; a replay renews them only in the last tenth. */
function noteRenewals(cluster: ClusterView): Findings {
  const { now } = cluster.input;
  return cluster.hosts.flatMap((view) => {
    const due = checkHostCertificates(cluster, view).filter(
      ({ existing, reasons }) => reasons.length === 0 && existing !== undefined && isRenewalDue(existing, now),
    );
    if (due.length === 0) return [];
    const days = Math.min(...due.flatMap(({ existing }) => (existing ? [countDaysLeft(existing.notAfter, now)] : [])));
    return note('renewal-due', [view.name], {
      what: t`${view.name}’s certificates are due for renewal: the first expires in ${formatDays(days)}.`,
      why: t`They are past two-thirds of their lifetime. A replay renews them automatically in the last tenth.`,
      remedy: [t`To renew them now:`, `etcd-wizard certs renew ${cluster.profileArg}`],
    });
  });
}
