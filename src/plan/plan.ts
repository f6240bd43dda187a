/** Computes the ordered actions from profile, facts and state. Pure: the same input gives the same plan. */

import { formatDays, formatList } from '../base/format.ts';
import { t } from '../base/language.ts';
import { uniqueBy } from '../base/unique.ts';
import { countDaysLeft, isRenewalDue } from '../pki/expiry.ts';
import type { LeafSpec } from '../pki/types.ts';
import { formatCaPlace, hasOwnAuthority } from '../profile/authority.ts';
import { planAction } from './action.ts';
import { isTrustUpdateOnly } from './adopted.ts';
import { planAdoptedTrust } from './adopted-trust.ts';
import { isRenewal, postponesOtherWork } from './allowed.ts';
import { mergeResolvedArchives } from './archive-actions.ts';
import { checkHostCertificates, isDue } from './certificates.ts';
import { planClients } from './client-actions.ts';
import { noteCompaction } from './compaction.ts';
import { guardDataDisks } from './disks/guard.ts';
import { resolveDisks } from './disks/missing.ts';
import { withFallbacks } from './fallback.ts';
import type { Findings, PreflightFinding } from './finding.ts';
import { flattenFindings, note, warn } from './finding.ts';
import { planHostActions, planInstallation } from './host-actions.ts';
import type { PlanInput } from './input.ts';
import type { OperationPlan } from './operation.ts';
import { withOutages } from './outage.ts';
import { warnOfOverrides } from './overrides.ts';
import { notePeerTls, orderFirstRound, planSecondRound } from './peer-tls.ts';
import { noteWaiting, planRequests, type RequestPlan } from './plan-requests.ts';
import { preflight } from './preflight/index.ts';
import { listUnwritable } from './preflight/machine.ts';
import { checkQuota } from './quota.ts';
import { planRaftSnapshot } from './raft-snapshot.ts';
import { canNeedRequests } from './requests.ts';
import { listRevoked, noteRevocation } from './revocation.ts';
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
 * Plans how to bring the hosts to the profile's state. A `stop` finding means no actions. Otherwise the controller comes first, then
 * host by host; in a running cluster in the order in which members are restarted.
 */
export function planCluster(input: PlanInput, operation: OperationPlan = {}): Plan {
  const cluster = buildClusterView(input);
  const plan = guardDataDisks(cluster, buildPlan(input, cluster, operation));
  const safe = refuseIfUnsafe(cluster, {
    ...plan,
    ...summarizeSkipped(cluster, plan.actions),
    findings: [...plan.findings, ...(input.skipped ?? [])],
  });
  const followsProfile = !operation.replace && !isRenewal(input);
  const checked = withFallbacks(cluster, checkNextStarts(cluster, safe, { followsProfile }));
  return withOutages(cluster, checkQuota(cluster, checked));
}

function buildPlan(input: PlanInput, cluster: ClusterView, operation: OperationPlan): Plan {
  const { state, token, hosts } = cluster;
  const versions = {
    ...input.state.resolved?.versions,
    ...Object.fromEntries(hosts.flatMap(({ name, version }) => (version === undefined ? [] : [[name, version]]))),
  };
  const keyAlgorithms = { ...input.state.resolved?.keyAlgorithms, ...input.authority?.keyAlgorithms };
  const archives = mergeResolvedArchives(input);
  const revoked = listRevoked(cluster);
  const { packageOnlyHosts } = toUpgradeTarget(cluster);
  const resolved = {
    token,
    versions,
    ...(packageOnlyHosts.length > 0 && { packageOnlyHosts }),
    ...(Object.keys(keyAlgorithms).length > 0 && { keyAlgorithms }),
    ...(Object.keys(archives).length > 0 && { archives }),
    ...(revoked.length > 0 && { revoked }),
    ...resolveDisks(cluster),
  };
  const down = hosts.map(({ name }) => name).filter((name) => !input.observed?.serving.includes(name));
  const isDegraded = state === 'running' && down.length > 0;
  const { formerPorts } = input;
  const base = {
    cluster: input.profile.name,
    state,
    resolved,
    ...(formerPorts && { formerPorts }),
    ...(isDegraded && { down }),
    ...(!cluster.serves && hasRunningMajority(cluster) && { isUnresponsive: true as const }),
  };
  if (operation.replace) return { ...base, ...operation.replace(cluster) };
  const findings = preflight(cluster, operation.check);
  if (findings.some(({ severity }) => severity === 'stop'))
    return { ...base, findings, actions: [], ...operation.unblock?.(cluster, findings) };
  const requests = planRequests(cluster);
  // The configuration depends on the version, which apt knows only once it has its lists.
  const unlisted =
    isRenewal(input) || requestsComeFirst(cluster, requests)
      ? []
      : hosts.filter((view) => view.needsPackage && view.version === undefined);
  if (unlisted.length > 0)
    return {
      ...base,
      findings: [...findings, notePackageLists(unlisted)],
      actions: unlisted.flatMap(planInstallation),
      unfinished: true,
    };
  const waiting = requests?.waiting;
  const order = orderRestarts(cluster);
  const planHost = (view: HostView) => planHostActions(cluster, view, operation.prepareHost);
  const steps = [
    ...planPhase(input.state),
    ...(waiting ? [] : planRaftSnapshot(cluster)),
    ...planController(cluster, requests),
    ...orderFirstRound(cluster, order)
      .filter(isParticipant(cluster))
      .flatMap((view) =>
        requests?.isHeldBack(view.name)
          ? requests.actionsFor(view)
          : isTrustUpdateOnly(cluster, view)
            ? planAdoptedTrust(cluster, view)
            : (operation.arrangeHost?.(cluster, view, planHost(view)) ?? planHost(view)),
      ),
    // No member listens with TLS before all can dial with it.
    ...(waiting ? [] : planSecondRound(cluster, order)),
    ...(waiting || isRenewal(input) ? [] : planUsers(cluster)),
  ];
  const arranged = operation.arrange?.(cluster, steps);
  // A member leaves only when the certificates of its successor are there.
  const actions =
    waiting && arranged
      ? steps.filter(({ kind, host }) => kind === 'request' || host === 'controller')
      : (arranged?.actions ?? steps);
  const unwritable = listUnwritable(findings, actions);
  // Stop before any other host is changed.
  if (unwritable.length > 0)
    return {
      ...base,
      findings: [
        ...unwritable.map((each) => ({ ...each, severity: 'stop' as const })),
        ...findings.filter((each) => !unwritable.includes(each)),
      ],
      actions: [],
    };
  return {
    ...base,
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
      waiting && noteWaiting(cluster, waiting, actions),
    ]),
    actions: actions.toSorted((a, b) => (a.round ?? 1) - (b.round ?? 1)),
    ...(waiting && { waiting }),
    ...(isRenewal(input) && { renewal: true as const }),
  };
}

/**
 * With an external CA, requests are written before anything is installed: signing may take days. Until the CA is examined, any due
 * certificate may need a request.
 */
function requestsComeFirst(cluster: ClusterView, requests: RequestPlan | undefined): boolean {
  const { input, hosts, state } = cluster;
  if (input.authority !== undefined) return state !== 'running' && requests?.waiting !== undefined;
  return canNeedRequests(input.profile) && hosts.some((view) => checkHostCertificates(cluster, view).some(isDue));
}

/** Certificates that the plan needs signed, in its order. */
export function listLeavesToSign({ actions }: Plan): LeafSpec[] {
  const leaves = actions.flatMap((action) => {
    if (action.kind === 'issue-client') return [action.leaf];
    return action.kind === 'files' || action.kind === 'request' ? action.leaves : [];
  });
  // A move issues certificates twice, first with more addresses.
  return uniqueBy(leaves, ({ id }) => id);
}

/**
 * An external CA is examined, which may need a login to Vault, only if something has to be signed, or if the profile names another place
 * than when the cluster was last verified.
 */
export function needsAuthority({ profile, state }: Pick<PlanInput, 'profile' | 'state'>, plan: Plan): boolean {
  if (plan.removal || profile.ca.source === 'self-signed' || plan.findings.some(({ severity }) => severity === 'stop'))
    return false;
  if (listLeavesToSign(plan).length > 0) return true;
  if (hasOwnAuthority(profile)) return state.ca.client === undefined;
  return state.caPlace !== undefined && state.rotation === undefined && state.caPlace !== formatCaPlace(profile);
}

function planController(cluster: ClusterView, requests: RequestPlan | undefined): Action[] {
  const { anchors, ca, input } = cluster;
  const own = hasOwnAuthority(input.profile);
  const missing = anchors.filter((anchor) => input.state.ca[anchor] === undefined);
  // An adopted cluster without TLS gets its CA by its first replay.
  if (missing.length > 0 && postponesOtherWork(input) && cluster.hosts.some(({ former }) => former)) return [];
  const rest = requests?.controllerActions ?? planClients(cluster);
  if (missing.length === 0) return rest;
  if (!own) {
    const prints = [...new Set(anchors.flatMap((anchor) => ca[anchor]?.fingerprint ?? []))];
    // Shortened, but enough to distinguish two CAs of one name.
    const short = prints.map((print) => `${print.slice(0, 'SHA256:'.length + 11)}…`).join(', ');
    const adopt = planAction('adopt-ca', 'controller', {
      id: 'adopt-ca',
      anchors: missing,
      title: t`trust ${input.authority?.name ?? t`the profile’s CA`}${short && ` (${short})`}`,
      // For the user to compare with the external CA.
      why: t`Its certificate is stored on this computer and copied to every member; its key stays where it is.${short && t` Its fingerprint is ${formatList(prints)}.`}`,
    });
    return [...adopt, ...rest];
  }
  const parent = input.profile.ca.source === 'self-signed' ? undefined : (input.authority?.name ?? t`the existing CA`);
  const mint = planAction('mint-ca', 'controller', {
    id: 'mint-ca',
    anchors: missing,
    title: describeNewCas(missing, parent),
    why: t`${input.profile.name} has none yet; ${missing.length > 1 ? t`their keys stay` : t`its key stays`} on this computer.${parent ? t` Members trust nothing else: certificates signed directly by the parent CA are rejected.` : ''}`,
  });
  return [...mint, ...rest];
}

/** @param parent the CA that signs them; absent if they are self-signed */
function describeNewCas(anchors: readonly string[], parent: string | undefined): string {
  if (anchors.length > 1)
    return parent ? t`create client and peer CAs signed by "${parent}"` : t`create self-signed client and peer CAs`;
  if (anchors[0] === 'peer')
    return parent ? t`create a peer CA signed by "${parent}"` : t`create a self-signed peer CA`;
  return parent ? t`create a CA signed by "${parent}"` : t`create a self-signed CA`;
}

/** While adopted members still run as they were built, or a move is unfinished, a change of members leaves all others as they are. */
const isParticipant = ({ input, hosts }: ClusterView) => {
  const { allowed } = input;
  const isMixed = postponesOtherWork(input) && hosts.some(({ former }) => former !== undefined);
  return ({ name }: HostView): boolean => !(isMixed || allowed.isMidMove) || allowed.joining?.includes(name) === true;
};

/** Members that are down come first, the leader last: each change of leader costs an election. */
export function orderRestarts({ hosts, state, input: { observed } }: ClusterView): HostView[] {
  if (state !== 'running') return hosts;
  const rank = (view: HostView) =>
    !isRunning(view) || observed?.serving.includes(view.name) === false ? 0 : view.name === observed?.leader ? 2 : 1;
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
      ({ found, reasons }) => reasons.length === 0 && found !== undefined && isRenewalDue(found, now),
    );
    if (due.length === 0) return [];
    const days = Math.min(...due.flatMap(({ found }) => (found ? [countDaysLeft(found.notAfter, now)] : [])));
    return note('renewal-due', [view.name], {
      what: t`${view.name}’s certificates are due for renewal: the first expires in ${formatDays(days)}.`,
      why: t`They are past two-thirds of their lifetime. A replay renews them automatically in the last tenth.`,
      remedy: [t`To renew them now:`, `etcd-wizard certs renew ${cluster.profileArg}`],
    });
  });
}
