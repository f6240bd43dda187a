/** The phases of a run with open connections: plan, confirm, lock, plan again, apply, verify. */

import { asWizardError } from '../base/errors.ts';
import { t } from '../base/language.ts';
import { quote } from '../base/quote.ts';
import type { CaSource } from '../ca/types.ts';
import { announceRelease, type HeldLock } from '../hosts/lock.ts';
import type { Transport } from '../hosts/transport.ts';
import type { CertificateAuthority } from '../pki/types.ts';
import { canServeWithoutTls, listAdoptedUrls } from '../plan/adopted.ts';
import { planRecord } from '../plan/applied/index.ts';
import { hasUnappliedFields } from '../plan/applied/keep-settings.ts';
import { isSamePlan } from '../plan/compare-plans.ts';
import { replacesRevokedClient } from '../plan/departures/index.ts';
import { isBlocked, listUnmet, type PreflightFinding } from '../plan/finding.ts';
import type { PlanChange } from '../plan/interaction.ts';
import type { Plan, Waiting } from '../plan/types.ts';
import { needsSnapshotFirst } from '../plan/upgrade-snapshot.ts';
import { requireMemberAccess } from '../state/member-access.ts';
import { recordApplied, recordUnchanged } from './applied-record.ts';
import { adviseClients } from './client-settings.ts';
import { addProgress, assertNoStop, createUnfinishedError } from './failures.ts';
import { pickMembers } from './gather.ts';
import { endOperations, getCommandAfterSigning } from './journal.ts';
import { withLocks } from './locks.ts';
import { type ApplyContext, type ConvergeOptions, REPLAY } from './options.ts';
import { describeSkipped, isVerifiable, toPartialRepair } from './partial-repair.ts';
import { performAction } from './perform.ts';
import type { PlanNow } from './planner.ts';
import { announceReading, readChangedHosts, recordHealthy } from './record-healthy.ts';
import { conclude, recordDecisions } from './record-run.ts';
import { toSummary } from './summary.ts';
import { openAccessVerification } from './verify/access/due.ts';
import type { AccessResult, AccessVerification } from './verify/access/index.ts';
import { DATA_DIFFERS, finishComparison, settleEarlierRestart, withEarlierRestart } from './verify/earlier-restart.ts';
import { verifyRun } from './verify/run.ts';
import { shareRecord } from './write-record.ts';

export interface ConvergeResult {
  outcome: 'healthy' | 'removed' | 'nothing-to-do' | 'declined';
  plan: Plan;
  summary: string[];
  /** What a healthy run has applied: the profile without the edits that the operation leaves to a later replay. */
  applied?: ConvergeOptions['profile'];
  /** Hosts that a finished repair has left out. */
  skipped?: string[] | undefined;
  /** The warnings about what was asked for and not done; after a dry run, about what would not be done. */
  missed?: PreflightFinding[];
}

/** Result with one set of connections. Signing by an external CA may take days, so the run reconnects afterwards. */
export type RoundResult = ConvergeResult | { outcome: 'waiting'; waiting: Waiting };

/** A run with open connections. */
interface Run {
  options: ConvergeOptions;
  /** Connections to the members and, during a removal, to the former member's host. */
  transports: ReadonlyMap<string, Transport>;
  members: ReadonlyMap<string, Transport>;
  /** Absent until the hosts are locked. */
  locks?: readonly HeldLock[];
  /** The cluster's CA. */
  source: CaSource;
  planNow: PlanNow;
  /** The run's timestamp, for the names of backups. */
  stamp: string;
  /** Set once the hosts are locked, if the run ends with the verification of access. */
  access?: AccessVerification | undefined;
}

export async function runPhases(runOfAllHosts: Run): Promise<RoundResult> {
  const plan = await makePlan(runOfAllHosts);
  const run = withoutSkipped(runOfAllHosts, plan);
  const { options, transports } = run;
  showPlan(options, plan);
  noteUnusedPassphrase(options, plan);
  if (options.dryRun) return { outcome: 'declined', plan, summary: [] };
  if (plan.actions.length === 0)
    return plan.waiting ? { outcome: 'waiting', waiting: plan.waiting } : verifyUnchanged(run, plan);
  if (!(await confirm(options, plan))) return { outcome: 'declined', plan, summary: [t`Nothing was changed.`] };
  // The hosts that this run has changed. They decide whether an error means "failed" or "partly applied".
  const touched = new Set<string>();
  const { announceSetup } = await import('./apply/announce.ts');
  announceSetup(options, run.members, plan);
  try {
    return await withLocks({ ...options, transports }, async (signal, guardedTransports, locks) => {
      // Another run may have changed the hosts before the lock was taken.
      const currentPlan = await makePlan(run, locks);
      const haveHostsChanged = !isSamePlan(plan, currentPlan);
      if (haveHostsChanged && !(await confirmAgain(options, currentPlan, haveHostsChanged)))
        return { outcome: 'declined', plan: currentPlan, summary: [t`Nothing was changed.`] };
      using access = await openAccessVerification(options, currentPlan);
      const lockedRun = withoutSkipped(
        { ...run, options: { ...options, signal }, transports: guardedTransports, locks, access },
        currentPlan,
      );
      const applied = await apply(lockedRun, currentPlan, touched);
      return 'outcome' in applied ? applied : await verify(lockedRun, applied);
    });
  } catch (thrown) {
    throw addProgress(asWizardError(thrown), touched, options);
  }
}

/** A skipped host is not locked, changed or verified. */
function withoutSkipped(run: Run, { skipped }: Plan): Run {
  if (skipped === undefined) return run;
  const keep = (all: Run['transports']) => new Map([...all].filter(([name]) => !skipped.hosts.includes(name)));
  const options = { ...run.options, operation: toPartialRepair(run.options, skipped.hosts) };
  return { ...run, options, transports: keep(run.transports), members: keep(run.members) };
}

/** Plans for the members, compares their data with an earlier restart, and adds the updates of the clients' files. */
async function makePlan(run: Run, locks?: readonly HeldLock[], outdatedClientHosts?: string[]): Promise<Plan> {
  const { options, planNow, members } = run;
  const comparedPlan = await withEarlierRestart(options, members, await planNow(locks, outdatedClientHosts));
  const memberPlan = await options.state.acceptedWarnings.mark(comparedPlan);
  if (memberPlan.waiting || memberPlan.isPreliminary || isBlocked(memberPlan)) return memberPlan;
  const plan = (await options.clients?.extendPlan(options, memberPlan, members)) ?? memberPlan;
  // A program that cannot get its new certificate now keeps the one that it shared with a host that leaves.
  const missedHosts = plan.findings.flatMap(({ id, hosts }) => (id === 'client-outdated' ? hosts : []));
  const revokesClient = plan.resolved.revoked?.some(({ hasLeft, client }) => hasLeft && client);
  if (!outdatedClientHosts && missedHosts.length > 0 && revokesClient) return makePlan(run, undefined, missedHosts);
  if (plan.actions.length > 0 || isBlocked(plan)) return plan;
  // A changed setting that touches no file needs an action of its own, which writes the record. Only a replay adds one.
  // A plan that stays without actions changes no setting, so its list of changed settings is dropped.
  const isReplay = options.operation === REPLAY;
  if (isReplay && plan.nextRecord?.changesSettings) return { ...plan, actions: planRecord() };
  return { ...plan, changes: undefined };
}

/** @throws WizardError `preflight` if a finding stops the plan */
function showPlan(options: ConvergeOptions, plan: Plan): void {
  options.emit({ type: 'plan', plan });
  assertNoStop(plan, options);
}

function noteUnusedPassphrase({ newCaPassphrase, profile, emit }: ConvergeOptions, plan: Plan): void {
  if (newCaPassphrase !== undefined && !plan.isPreliminary && !plan.actions.some(({ kind }) => kind === 'mint-ca'))
    emit({ type: 'note', text: t`${profile.name} already has a CA: --encrypt-ca has no effect on its key.` });
}

async function confirm({ interaction, state }: ConvergeOptions, plan: Plan): Promise<boolean> {
  const isShownAgain = false;
  if (!(await interaction.acceptPlan(plan, isShownAgain))) return false;
  // Warnings count as accepted only if a person has read the plan, not if a flag has accepted it.
  if (interaction.readsPlans) await state.acceptedWarnings.add(plan.findings);
  return true;
}

/** @param change true if the hosts have changed since the first plan; 'continued' after preliminary steps */
function confirmAgain(options: ConvergeOptions, plan: Plan, change: PlanChange): Promise<boolean> {
  showPlan(options, plan);
  return options.interaction.acceptPlan(plan, change);
}

/** Results of applying the plan that the verification needs. */
interface Applied extends Pick<ApplyContext, 'plan' | 'peerCredentials'> {
  formerUrls: readonly string[];
}

/**
 * Applies the plan. If it has only preliminary steps, the remaining ones are planned, confirmed and applied afterward.
 * @param run its `transports` refuse commands once the lock is lost
 */
async function apply(run: Run, firstPlan: Plan, touched: Set<string>): Promise<Applied | ConvergeResult> {
  const { options, source, stamp, transports } = run;
  const { pullImages } = await import('./apply/images.ts');
  await pullImages(options, transports, firstPlan);
  await begin(run, firstPlan);
  const { applyPlan } = await import('./apply/run.ts');
  const controllerState = await options.state.read();
  let authority: Promise<CertificateAuthority> | undefined;
  const context: Omit<ApplyContext, 'plan'> = {
    ...options,
    profileArg: quote(options.profileName),
    afterSigning: getCommandAfterSigning(options),
    transports,
    locks: run.locks,
    source,
    authority: () => {
      authority ??= source.open();
      return authority;
    },
    credentials: async () => (await requireMemberAccess(options.profile, options.state)).credentials,
    stamp,
    peerCredentials: new Map(),
    plain: canServeWithoutTls(controllerState),
    touched,
    started: new Set(),
    skippedSteps: [],
  };
  let plan = firstPlan;
  if (plan.isPreliminary) {
    await applyPlan({ ...context, plan });
    plan = await makePlan(run);
    if (plan.isPreliminary) throw createUnfinishedError(plan);
    // An empty second plan needs no confirmation, but a blocked one, which is also empty, must be shown.
    if ((isBlocked(plan) || plan.actions.length > 0) && !(await confirmAgain(options, plan, 'continued')))
      return { outcome: 'declined', plan, summary: [t`The first plan was applied; nothing else was changed.`] };
    await begin(run, plan);
  }
  // These two kinds of actions are applied separately.
  const actions = plan.actions.filter(({ kind }) => kind !== 'client-files' && kind !== 'record-settings');
  const members = pickMembers(options.profile, transports);
  // A new CA goes into the members' record of applied settings first, so that a run from another computer does not
  // remove it, even if this run is interrupted.
  if (actions.some(({ kind }) => kind === 'rotate-ca')) await recordApplied(options, members, plan);
  const updateClients = async () => options.clients?.apply(options, plan, stamp, touched);
  // A program that stays gets its new certificate before the members refuse the one that it shared.
  const areClientsFirst = replacesRevokedClient(plan);
  await applyPlan({ ...context, plan: { ...plan, actions } }, areClientsFirst ? updateClients : undefined);
  plan = withFindings(plan, context.skippedSteps);
  if (!areClientsFirst) await updateClients();
  // Tells each transport that facts will be read and the lock released, so that those scripts can share a sudo call.
  if (!plan.waiting && !plan.isUninstall) {
    announceReading(run.members);
    run.access?.announce(run.members);
    for (const transport of run.members.values()) announceRelease(transport);
  }
  const record = async () => {
    plan = withFindings(plan, await recordApplied(options, members, plan));
    return undefined;
  };
  await shareRecord(options, members, plan);
  const recordAction = plan.actions.find(({ kind }) => kind === 'record-settings');
  if (!plan.waiting) await (recordAction ? performAction(recordAction, options, record) : record());
  const formerUrls = options.operation.formerUrls ?? listAdoptedUrls(controllerState);
  return { plan, peerCredentials: context.peerCredentials, formerUrls };
}

const withFindings = (plan: Plan, more: readonly PreflightFinding[]): Plan => ({
  ...plan,
  findings: [...plan.findings, ...more],
});

/** Runs under the lock, so that two concurrent runs cannot record different cluster tokens. */
async function begin({ options, members, transports, access }: Run, plan: Plan): Promise<void> {
  if (needsSnapshotFirst(options.operation, plan)) await options.saveBeforeUpgrade?.(options, members);
  await options.operation.begin?.(options, members);
  await options.clients?.begin?.();
  await recordDecisions(options, plan);
  // What an earlier restart and the last verification have recorded is outdated once this run changes the hosts.
  await settleEarlierRestart(options, plan);
  await options.state.forgetProof();
  await access?.prepare(options, plan, transports);
  // Other computers learn of a theft or a revocation even if this run fails. The end of the run reports a failed write.
  await shareRecord(options, members, plan);
}

async function verify(run: Run, applied: Applied): Promise<RoundResult> {
  const { options, members, stamp } = run;
  const { plan, peerCredentials, formerUrls } = applied;
  // An uninstall leaves no cluster to verify.
  if (plan.isUninstall) {
    const clientLines = (await options.clients?.conclude(options, plan)) ?? [];
    return { outcome: 'removed', plan, summary: [...(await conclude(options, plan, stamp)), ...clientLines] };
  }
  // Set while certificates from an external CA are missing, so the operation is not finished yet.
  const { waiting } = plan;
  // These actions only write CSRs and record CAs. etcd runs as before, so there is nothing to verify.
  if (waiting && plan.actions.every(({ kind }) => ['request', 'adopt-ca', 'rotate-ca'].includes(kind)))
    return { outcome: 'waiting', waiting };
  if (!waiting) await options.operation.beforeVerification?.(options, plan);
  // Rerunning the operation would repeat every step. Its journal entry is closed now, so that a failed verification
  // needs only a replay.
  if (!waiting && options.operation.repeatsAllSteps) await endOperations(options);
  const readOnly = false;
  const pendingFacts = readChangedHosts(options, members);
  const pendingSummary: Promise<string[]> | string[] = isVerifiable(plan)
    ? verifyRun(options, members, readOnly, peerCredentials, pendingFacts)
    : [];
  const [summary, factsAfterRun] = await Promise.all([pendingSummary, pendingFacts]);
  if (isVerifiable(plan)) summary.push(...(await finishComparison(options, members, plan)));
  const access = await verifyAccess(run, plan);
  const isAccessVerified = access.findings.length === 0;
  if (isVerifiable(plan) && isAccessVerified) await recordHealthy(options, factsAfterRun);
  if (waiting) {
    options.emit({ type: 'note', text: summary.join('\n') });
    return { outcome: 'waiting', waiting };
  }
  const conclusion = await conclude(options, plan, stamp, isAccessVerified);
  await options.state.journal({ at: new Date(options.now()).toISOString(), action: 'proof', state: 'done' });
  const advice = await adviseClients(options, members, formerUrls);
  const headline = access.failureHeadline ?? options.operation.headline?.(plan);
  const clientLines = (await options.clients?.conclude(options, plan)) ?? [];
  const skipped = describeSkipped(plan, options);
  const details = [
    ...summary,
    ...access.lines,
    ...skipped,
    ...describeUnmet(plan),
    ...clientLines,
    ...advice,
    ...conclusion,
  ];
  return {
    outcome: 'healthy',
    plan: withFindings(plan, access.findings),
    applied: options.profile,
    summary: headline ? [headline, ...details] : details,
  };
}

const verifyAccess = async ({ options, members, access }: Run, plan: Plan): Promise<AccessResult> =>
  access && isVerifiable(plan) && !plan.waiting ? access.verify(options, plan, members) : { lines: [], findings: [] };

/** A plan without actions needs neither a confirmation nor a lock. */
async function verifyUnchanged(run: Run, plan: Plan): Promise<ConvergeResult> {
  const { options, members, stamp } = run;
  const dataWarnings = plan.findings.filter(({ id }) => id === DATA_DIFFERS);
  const warningLines = [...describeSkipped(plan, options), ...describeUnmet(plan), ...toSummary(dataWarnings)];
  const defaultHeadline =
    listUnmet(plan).length > 0 || hasUnappliedFields(plan) || plan.skipped
      ? t`Nothing was changed.`
      : t`Nothing to do: the hosts match the profile.`;
  const { unchangedHeadline = defaultHeadline } = options.operation;
  await options.operation.beforeVerification?.(options, plan);
  const headline = typeof unchangedHeadline === 'string' ? unchangedHeadline : unchangedHeadline(plan);
  const summary = plan.isUninstall ? [] : [headline];
  const readOnly = true;
  if (!plan.isUninstall && isVerifiable(plan)) summary.push(...(await verifyRun(options, members, readOnly)));
  using pendingAccess = await openAccessVerification(options, plan);
  await pendingAccess?.prepare(options, plan, run.transports);
  const access = await verifyAccess({ ...run, access: pendingAccess }, plan);
  if (access.failureHeadline) summary[0] = access.failureHeadline;
  summary.push(...access.lines);
  // Of the runs without actions, only a replay clears a warning about differing data. Otherwise a scheduled renewal
  // could clear it before the user has seen it.
  if (dataWarnings.length === 0 || options.operation === REPLAY) await settleEarlierRestart(options, plan);
  // The run that applied the plan may have been killed before it recorded the result.
  await recordDecisions(options, plan);
  const recordWarnings = await recordUnchanged(options, members, plan);
  const conclusion = await conclude(options, plan, stamp, access.findings.length === 0);
  const clientLines = (await options.clients?.conclude(options, plan)) ?? [];
  return {
    outcome: 'nothing-to-do',
    plan: withFindings(plan, [...access.findings, ...recordWarnings]),
    summary: plan.isUninstall
      ? [...conclusion, ...clientLines]
      : [...summary, ...warningLines, ...toSummary(recordWarnings), ...clientLines, ...conclusion],
  };
}

/**
 * Warnings about what the profile asks for and the run has not achieved. Those about clients are in the clients' own
 * summary.
 */
const describeUnmet = (plan: Plan): string[] =>
  toSummary(listUnmet(plan).filter(({ id }) => !id.startsWith('client-')));
