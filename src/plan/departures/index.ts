/**
 * Whatever was issued and is not in the profile is revoked. Every run is planned here.
 *
 * This only adds the certificates to the state that is planned with, as `certs revoke` does. The plan then writes the
 * revocation list (`revocation.ts`), and issues a new certificate to each client that stays. Pure.
 */

import { compact } from 'es-toolkit/array/compact';
import { renewsOnHosts } from '../../profile/authority.ts';
import type { Profile } from '../../profile/schema.ts';
import { canSkipHosts, isRestore, skipsUnrelatedWork } from '../allowed.ts';
import type { History } from '../applied/history.ts';
import { planWithHistory } from '../applied/index.ts';
import { readSettings } from '../applied/outdated.ts';
import type { MemberCertificate } from '../applied/record.ts';
import type { RevokedCertificate } from '../controller-state.ts';
import { flattenFindings, isBlocked } from '../finding.ts';
import type { PlanInput } from '../input.ts';
import { type IssuedCertificate, listIssued, pickMemberCertificates } from '../issued.ts';
import type { OperationPlan } from '../operation.ts';
import { getRevocations, isListInEffect, listRevoked } from '../revocation.ts';
import { findOutage } from '../safety/find-outage.ts';
import type { FileChange, Plan } from '../types.ts';
import { buildClusterView, type ClusterView } from '../view.ts';
import { findDepartures, listLeftovers, listUnrecorded, staysOnDisk } from './certificates.ts';
import { checkPrograms, describeDepartures, warnOfSpared, warnOfUnfinished } from './findings.ts';
import { findLeavingHolders } from './holders.ts';

declare module '../types.ts' {
  interface Plan {
    /** Whether all members refuse the certificates of what has left, once the plan is applied. Absent if it cannot tell. */
    revocation?: 'complete' | 'unfinished';
    /** For the members' next record. */
    memberCertificates?: MemberCertificate[];
    /** The hosts whose Vault secret is on a machine that leaves. A successor may have the same name. */
    exposedLogins?: string[];
  }
}

declare module '../input.ts' {
  interface JobInput {
    /** As in the plan. */
    exposedLogins?: string[];
  }
}

export function planWithDepartures(
  input: PlanInput,
  operation: OperationPlan | undefined,
  history: History | undefined,
): Plan {
  const planWith = (each: PlanInput) => planKeepingQuorum(each, (one) => planWithHistory(one, operation, history));
  const firstPlan = planWith(input);
  const { nextRecord, isUninstall } = firstPlan;
  if (history === undefined || nextRecord === undefined || isUninstall || isBlocked(firstPlan)) return firstPlan;

  const cluster = buildClusterView(input);
  const issued = listIssued(input);
  const memberCertificates = pickMemberCertificates(issued);
  const departures = selectDepartures(cluster, issued, { history, after: nextRecord.profile, operation });
  const { revoked, exposedLogins } = departures;
  // Guard: a member that may still vote is not revoked. The record keeps it, so that the next replay decides.
  const isConfirmed = cluster.serves || isRestore(input) || cluster.state === 'new';
  const unconfirmed = isConfirmed ? [] : revoked.filter(({ member }) => member !== undefined);
  if (unconfirmed.length > 0) {
    const findings = flattenFindings([firstPlan.findings, warnOfUnfinished(cluster, unconfirmed, 'unconfirmed')]);
    return { ...firstPlan, nextRecord: undefined, findings };
  }
  const revokingInput = { ...withRevoked(input, revoked), exposedLogins };
  const plan = revoked.length + exposedLogins.length > 0 ? planWith(revokingInput) : firstPlan;
  const stops = flattenFindings(checkPrograms(cluster, revoked));
  if (stops.length > 0) return { ...plan, actions: [], findings: stops };
  if (isBlocked(plan)) return plan;
  // A preliminary plan is followed by another one. And a member stays until its successor has certificates.
  const postponed = revoked.filter(({ member }) => plan.isPreliminary || (plan.waiting && member !== undefined));
  const added = revoked.filter((each) => !postponed.includes(each));
  const revokingCluster = revoked.length > 0 ? buildClusterView(revokingInput) : cluster;
  const ofThisRun = [...listUnrecorded(cluster, nextRecord.previousRecord), ...added];
  const verdict = judgeRevocation(revokingCluster, plan, history, ofThisRun);
  const spared = getRevocations(revokingCluster).spared.filter(({ reason }) => reason !== 'successor');
  const effective = added.filter((each) => spared.every(({ certificate }) => certificate !== each));
  const findings = [
    describeDepartures(cluster, { ...departures, revoked: effective }, verdict),
    verdict.revocation === 'unfinished' && warnOfUnfinished(cluster, ofThisRun, 'postponed'),
    spared.map((each) => warnOfSpared(cluster, each, ofThisRun.includes(each.certificate))),
  ];
  return {
    ...plan,
    ...verdict,
    memberCertificates,
    ...(exposedLogins.length > 0 && !plan.isPreliminary && { exposedLogins }),
    resolved: { ...plan.resolved, revoked: plan.resolved.revoked?.filter((each) => !postponed.includes(each)) },
    findings: flattenFindings([plan.findings, findings]),
  };
}

interface Scope {
  history: History;
  /** The settings that are in effect after the run. */
  after: Profile;
  operation: OperationPlan | undefined;
}

function selectDepartures(cluster: ClusterView, issued: readonly IssuedCertificate[], scope: Scope) {
  const { history, after, operation } = scope;
  const { wantedProfile, savedProfile, profileByPath, bypassedProfile, seenRecord } = history;
  const { record, recordedSettings } = readSettings(cluster, wantedProfile);
  // Nothing leaves a new cluster.
  const before = cluster.state === 'new' ? after : (recordedSettings ?? seenRecord?.profile ?? after);
  const holders = findLeavingHolders(cluster, { before, after });
  const members = holders.members.filter((name) => !staysOnDisk(cluster, name, before, record));
  const others = [wantedProfile, savedProfile, profileByPath, bypassedProfile, record?.profile];
  const leftovers = operation?.replace ? [] : listLeftovers(cluster, issued, [after, ...compact(others)]);
  // A replay may finish an interrupted replacement.
  const machines = [...members, ...listUnrecorded(cluster, record).map(({ member }) => member)];
  const hostsWithLogin = renewsOnHosts(before) && !operation?.replace ? before.hosts.map(({ name }) => name) : [];
  return {
    ...findDepartures(cluster, issued, { ...holders, members }, leftovers),
    exposedLogins: hostsWithLogin.filter((name) => machines.includes(name)),
  };
}

function withRevoked(input: PlanInput, added: readonly RevokedCertificate[]): PlanInput {
  const { state } = input;
  const revoked = [...(state.resolved?.revoked ?? []), ...added];
  return { ...input, state: { ...state, resolved: { ...state.resolved, revoked } } };
}

/**
 * A revocation restarts the members, because only that closes open connections. A member change or a repair leaves the
 * restarts to a replay if they would cost the quorum.
 */
function planKeepingQuorum(input: PlanInput, planWith: (input: PlanInput) => Plan): Plan {
  const plan = planWith(input);
  if (!skipsUnrelatedWork(input) && !canSkipHosts(input)) return plan;
  const cluster = buildClusterView(input);
  const isHarmless = (each: Plan) => !isBlocked(each) && findOutage(cluster, each.actions) === undefined;
  if (listRevoked(cluster).length === 0 || isHarmless(plan)) return plan;
  const planWithoutRestarts = planWith({ ...input, postponesRevocationRestarts: true });
  return isHarmless(planWithoutRestarts) ? planWithoutRestarts : plan;
}

/** @param added the certificates that this run revokes */
function judgeRevocation(
  cluster: ClusterView,
  plan: Plan,
  { wantedProfile }: History,
  added: readonly RevokedCertificate[] = [],
): Pick<Plan, 'revocation'> {
  if (!listRevoked(cluster).some(({ hasLeft }) => hasLeft)) return {};
  if (plan.isPreliminary || (plan.waiting && added.length === 0)) return {};
  const views = cluster.hosts.filter(
    ({ name, isControlPlane }) => !isControlPlane && !plan.skipped?.hosts.includes(name),
  );
  if (!views.every((view) => isListInEffect(cluster, view, plan.actions))) return { revocation: 'unfinished' };
  if (views.length === wantedProfile.hosts.length) return { revocation: 'complete' };
  return added.length > 0 ? { revocation: 'unfinished' } : {};
}

/** Whether running members begin to refuse a client's certificate in a plan that also issues one. */
export function replacesRevokedClient({ state, actions }: Plan): boolean {
  const revokesClient = ({ content }: FileChange) =>
    content.kind === 'revocations' && content.revoked.some(({ hasLeft, client }) => hasLeft && client);
  return (
    state === 'running' &&
    actions.some(({ kind }) => kind === 'issue-client' || kind === 'import-client') &&
    actions.some((action) => action.kind === 'files' && action.files.some(revokesClient)) &&
    actions.every(({ kind }) => kind !== 'snapshot-restore' && kind !== 'rotate-ca')
  );
}
