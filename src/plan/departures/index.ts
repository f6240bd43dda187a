/**
 * Guard: whatever leaves the profile is revoked by the same plan. Every run is planned here.
 *
 * This only adds the certificates to the state that is planned with, as `certs revoke` does. The plan then writes the
 * revocation list (`revocation.ts`), and issues a new certificate to each client that stays. Pure.
 */

import { uniq } from 'es-toolkit/array/uniq';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { CLIENT_TITLES } from '../../profile/consumers.ts';
import { canSkipHosts, isRestore, skipsUnrelatedWork } from '../allowed.ts';
import type { History } from '../applied/history.ts';
import { planWithHistory } from '../applied/index.ts';
import { readSettings } from '../applied/outdated.ts';
import type { MemberCertificate } from '../applied/record.ts';
import { listPlaceUpdates } from '../client-places.ts';
import type { RevokedCertificate } from '../controller-state.ts';
import { type Findings, flattenFindings, isBlocked, type PreflightFinding, stop, warn } from '../finding.ts';
import type { PlanInput } from '../input.ts';
import type { OperationPlan } from '../operation.ts';
import { isListInEffect, lacksListSetting, listRevoked } from '../revocation.ts';
import { findOutage } from '../safety/find-outage.ts';
import type { FileChange, Plan } from '../types.ts';
import { buildClusterView, type ClusterView } from '../view.ts';
import { type Departures, findDepartures, listMemberCertificates, nameHolder } from './certificates.ts';
import { findLeavingHolders, listRunningPrograms } from './holders.ts';

declare module '../types.ts' {
  interface Plan {
    /** Whether all members refuse the certificates of what has left, once the plan is applied. Absent if it cannot tell. */
    revocation?: 'complete' | 'unfinished';
    /** For the members' next record. */
    memberCertificates?: MemberCertificate[];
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
  const { record, recordedSettings } = readSettings(cluster, history.wantedProfile);
  const after = nextRecord.profile;
  const before = recordedSettings ?? history.seenRecord?.profile ?? after;
  const memberCertificates = listMemberCertificates(cluster, record);
  const knownMembers = uniq(memberCertificates.map(({ member }) => member));
  const holders = findLeavingHolders(cluster, { before, after }, knownMembers);
  const hasDepartures = firstPlan.state !== 'new' && Object.values(holders).some((names) => names.length > 0);
  if (!hasDepartures) return { ...firstPlan, memberCertificates, ...judgeRevocation(cluster, firstPlan, history) };

  const departures = findDepartures(cluster, holders, record);
  const { revoked } = departures;
  // Guard: a member that may still vote is not revoked. The record keeps it, so that the next replay decides.
  const unconfirmed = cluster.serves || isRestore(input) ? [] : revoked.filter(({ member }) => member !== undefined);
  if (unconfirmed.length > 0) {
    const findings = [...firstPlan.findings, warnOfUnconfirmed(cluster, unconfirmed)];
    return { ...firstPlan, nextRecord: undefined, findings };
  }
  const revokingInput = withRevoked(input, revoked);
  const plan = revoked.length > 0 ? planWith(revokingInput) : firstPlan;
  const stops = flattenFindings(checkPrograms(cluster, revoked));
  if (stops.length > 0) return { ...plan, actions: [], findings: stops };
  if (isBlocked(plan)) return plan;
  // A preliminary plan is followed by another one. And a member stays until its successor has certificates.
  const postponed = revoked.filter(({ member }) => plan.isPreliminary || (plan.waiting && member !== undefined));
  const added = revoked.filter((each) => !postponed.includes(each));
  const verdict = judgeRevocation(buildClusterView(revokingInput), plan, history, added);
  const findings = describeDepartures(cluster, { ...departures, revoked: added }, verdict);
  return {
    ...plan,
    ...verdict,
    memberCertificates,
    resolved: { ...plan.resolved, revoked: plan.resolved.revoked?.filter((each) => !postponed.includes(each)) },
    findings: flattenFindings([plan.findings, findings]),
  };
}

function withRevoked(input: PlanInput, added: readonly RevokedCertificate[]): PlanInput {
  const { state } = input;
  const revoked = [...(state.resolved?.revoked ?? []), ...added];
  return { ...input, state: { ...state, resolved: { ...state.resolved, revoked } } };
}

/**
 * Members that were set up without a revocation list need a restart for their first one. A member change or a repair
 * leaves that to a replay if it would cost the quorum.
 */
function planKeepingQuorum(input: PlanInput, planWith: (input: PlanInput) => Plan): Plan {
  const plan = planWith(input);
  if (!skipsUnrelatedWork(input) && !canSkipHosts(input)) return plan;
  const cluster = buildClusterView(input);
  const isHarmless = (each: Plan) => !isBlocked(each) && findOutage(cluster, each.actions) === undefined;
  if (!lacksListSetting(cluster) || isHarmless(plan)) return plan;
  const planWithoutList = planWith({ ...input, postponesRevocationList: true });
  return isHarmless(planWithoutList) ? planWithoutList : plan;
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

/** A program would fail for good if its client left, since no certificate could replace the revoked one. */
function checkPrograms({ input: { profile }, profileArg }: ClusterView, revoked: RevokedCertificate[]): Findings {
  const hasLeft = (client: string) =>
    revoked.some((each) => each.client === client) &&
    profile.certificates.clients.every(({ commonName }) => commonName !== client);
  return listRunningPrograms(profile)
    .filter(({ client }) => hasLeft(client))
    .map(({ kind, client }) =>
      stop('client-in-use', [], {
        what: t`The client "${client}" cannot be removed, because ${CLIENT_TITLES[kind]} connects with it.`,
        why: '',
        remedy: [
          t`Add it under certificates.clients again, or disconnect the program first:`,
          `etcd-wizard handoff ${kind} ${profileArg} --disconnect`,
        ],
      }),
    );
}

function warnOfUnconfirmed({ profileArg }: ClusterView, certificates: RevokedCertificate[]): PreflightFinding {
  const names = formatList(uniq(certificates.map(nameHolder)));
  return warn('revocation-unfinished', [], {
    what: t`This run cannot finish revoking the certificates of ${names}.`,
    why: t`Only a cluster with quorum can confirm that a member has left.`,
    remedy: [t`To finish it:`, `etcd-wizard replay ${profileArg}`],
    isUnmet: true,
    isUndone: true,
  });
}

function describeDepartures(
  { input, profileArg }: ClusterView,
  { revoked, unrevoked }: Departures,
  { revocation }: Pick<Plan, 'revocation'>,
): Findings {
  const { profile, clientPlaces: places = [] } = input;
  const names = formatList(uniq(revoked.map(nameHolder)));
  const reissued = profile.certificates.clients
    .map(({ commonName }) => commonName)
    .filter((name) => revoked.some(({ client }) => client === name));
  const updates = listPlaceUpdates({ profile, profileArg, places }, reissued);
  return [
    revoked.length > 0 &&
      (revocation === 'unfinished'
        ? warn('revocation-unfinished', [], {
            what: t`This run cannot finish revoking the certificates of ${names}.`,
            why: t`That needs every member, and in an older cluster a restart. A certificate that is still in use is replaced first.`,
            remedy: [t`To finish it:`, `etcd-wizard replay ${profileArg}`],
            isUnmet: true,
            isUndone: true,
          })
        : warn('access-revoked', [], {
            what: t`The certificates of ${names} are revoked.`,
            why: '',
            isLoss: true,
          })),
    updates.length > 0 &&
      warn('copies-revoked', [], {
        what: t`Exported files of ${formatList(reissued)} stop working, because a host that leaves has the same certificate.`,
        why: '',
        remedy: [t`To update them:`, ...updates],
        isLoss: true,
        isUnmet: true,
      }),
    unrevoked.length > 0 &&
      warn('revocation-impossible', [], {
        what: t`The certificates of ${formatList(uniq(unrevoked))} cannot be revoked.`,
        why: t`They work until the CA is replaced.`,
        isLoss: true,
      }),
  ];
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
