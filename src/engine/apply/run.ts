/**
 * Applies a plan: this computer (the controller) first, then hosts in parallel, but members of a running cluster one at
 * a time. Host actions come in numbered rounds. A `Turn` is one host's part of a round: its steps, and then perhaps the
 * start of its member.
 */

import { asWizardError, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { forEachHost } from '../../base/parallel.ts';
import { getQuorum } from '../../etcd/members.ts';
import { warn } from '../../plan/finding.ts';
import { isVerified } from '../../plan/phases.ts';
import { getRound, isStart, listRounds, listTurns, type StartAction, type Turn } from '../../plan/rounds.ts';
import type { Action } from '../../plan/types.ts';
import type { ApplyContext, Preparation, Steps } from '../options.ts';
import { storeRevocations } from '../verify/revocation.ts';
import { announceSteps } from './announce.ts';
import { sendArchive, switchPrograms } from './archive.ts';
import { adoptAuthority, issueClient, mintAuthorities, provideAccess } from './authority.ts';
import { needsCa, putFiles } from './files.ts';
import { startOrGoBack } from './go-back.ts';
import { ensureUser, measureDisk, moveAside, runFix, stopForeign } from './host-actions.ts';
import { updateMember } from './members.ts';
import { installPackage, installTools } from './package.ts';
import { prepareReboot } from './prepare-reboot.ts';
import { forceRaftSnapshot } from './raft-snapshot.ts';
import { importClient, makeRequests } from './requests.ts';
import {
  assertMemberServes,
  assertQuorumWithout,
  getHealthTarget,
  hasQuorum,
  listServingMembers,
  rememberMembers,
  startMember,
  startPrepared,
  startTogether,
} from './start.ts';
import { isTakeOver, takeOverHosts } from './take-over.ts';
import { setUsers } from './users.ts';
import { keepVoters } from './voters.ts';

const SENDS_AT_ONCE = 6;

/**
 * @param beforeHosts runs once this computer has done its part
 * @throws WizardError of the failed action; completed actions stay, and the next run continues from there
 */
export async function applyPlan(context: ApplyContext, beforeHosts?: () => Promise<void>): Promise<void> {
  // The images were pulled before the run recorded anything.
  const actions = context.plan.actions.filter(({ kind }) => kind !== 'pull-image');
  for (const action of actions.filter(({ host }) => host === 'controller'))
    if (!isStart(action)) await applyStep(context, action);

  // Asks for a passphrase and detects an unusable key before any host is changed.
  if (actions.some((action) => action.kind === 'files' && needsCa(action))) await context.authority();

  await beforeHosts?.();

  // Archives are sent first, so that a failure occurs before any restart. Only a few go at once, since this computer
  // sends each in full.
  const archiveUploads = actions.filter((action) => action.kind === 'send-archive');
  await forEachHost(archiveUploads, (action) => applyStep(context, action), SENDS_AT_ONCE);

  for (const [round, roundActions] of listRounds(actions)) {
    await context.operation.beforeRound?.(context, round);
    await applyRound(context, roundActions);
  }
  if (isVerified(context.plan)) await keepVoters(context, () => getHealthTarget(context));
}

/** Applies the actions of one round on the hosts. Archives are there already. */
async function applyRound(context: ApplyContext, all: readonly Action[]): Promise<void> {
  // On hosts named with --take-over, another etcd is stopped and its data moved aside first.
  const takeOvers = all.filter(isTakeOver(context));
  await takeOverHosts(context, takeOvers, (action) => applyStep(context, action));
  const actions = all.filter((action) => !takeOvers.some(({ id }) => id === action.id));
  const turns = listTurns(actions);
  // The plan could not detect a quorum if the client certificate was missing or expired, so the members are asked again.
  const restartsRunningMember = actions.some((action) => action.kind === 'restart' && action.wasRunning);
  const isServing = context.plan.state === 'running' || (restartsRunningMember && (await hasQuorum(context)));
  const isFirstRound = actions.every((action) => getRound(action) === 1);
  // Later rounds build on the members that the first round has started, so they keep the quorum, too.
  if (!isServing && isFirstRound) await applyAllAtOnce({ ...context, stopsAllMembers: true }, turns);
  else await applyOneByOne({ ...context, stopsAllMembers: endsService(context) }, turns);
}

/** Whether the cluster is down although its members take turns: it is uninstalled, or has only one. */
const endsService = ({ plan, profile, operation }: ApplyContext): boolean =>
  plan.isUninstall === true || (profile.hosts.length === 1 && operation.formerHost === undefined);

/** Applies a host's steps, up to the start of its member. */
async function prepareHost(context: ApplyContext, turn: Turn): Promise<void> {
  announceSteps(context, turn);
  const steps = turn.steps.filter(({ kind }) => kind !== 'send-archive');
  // The files are written while the disk is measured. Unlike an installation, a few small files do not disturb the measurement.
  const isInFinalBatch = ({ kind }: Action) => kind === 'files' || kind === 'measure-disk';
  for (const action of steps) if (!isInFinalBatch(action)) await applyStep(context, action);
  await forEachHost(steps.filter(isInFinalBatch), (action) => applyStep(context, action));
}

const listStarts = (turns: readonly Turn[]): StartAction[] => turns.flatMap(({ start }) => start ?? []);

/** Without a quorum to keep, all hosts are prepared in parallel, and their members start together. */
async function applyAllAtOnce(context: ApplyContext, turns: readonly Turn[]): Promise<void> {
  const preparedTurns: Turn[] = [];
  const starts = listStarts(turns);
  // The state that each member must come back with. It is read before any step can stop the member.
  const baselines = await rememberMembers(context, starts);
  try {
    await forEachHost(turns, async (turn) => {
      await prepareHost(context, turn);
      preparedTurns.push(turn);
    });
  } catch (thrown) {
    // If the CA is replaced in one step, members with the new files refuse each other until they restart. So a majority
    // that has its files is started although another host has failed.
    const replacesCaAtOnce = (await context.state.read()).rotation?.atOnce === true;
    if (replacesCaAtOnce && !context.signal.aborted && preparedTurns.length >= getQuorum(context.profile.hosts.length))
      await startPrepared(context, listStarts(preparedTurns), perform);
    throw thrown;
  }
  if (starts.length > 0)
    await startOrGoBack(context, starts, (actions) => startTogether(context, actions, perform, baselines));
}

/** Hosts without a start come first. To keep the quorum, the others follow one by one, with health checks in between. */
async function applyOneByOne(context: ApplyContext, turns: readonly Turn[]): Promise<void> {
  const turnsWithoutStart = turns.filter(({ start }) => start === undefined);
  // A gradual operation changes even these hosts one at a time, so that wrong certificates break only one member.
  if (context.operation.isGradual) {
    const servingMembers = await listServingMembers(context);
    for (const turn of turnsWithoutStart) {
      await prepareHost(context, turn);
      if (servingMembers.includes(turn.host)) await assertMemberServes(context, turn.host);
    }
  } else await forEachHost(turnsWithoutStart, (turn) => prepareHost(context, turn));
  for (const [index, turn] of turns.entries()) {
    const { host, start } = turn;
    if (start === undefined) continue;
    // A member that was down when the plan was made may be needed by now.
    if (start.reboot || (start.kind === 'restart' && start.wasRunning))
      await assertQuorumWithout(withLeaver(context, start), host);
    const baselines = await rememberMembers(context, [turn]);
    await prepareHost(context, turn);
    // The health check after this start does not wait for members that are down until a later step.
    const laterHosts = turns.slice(index + 1).map((each) => each.host);
    const membersStillDown = [
      ...laterHosts.filter((name) => context.plan.down?.includes(name)),
      ...listLaterJoins(context, start),
    ];
    // Called with `start`, and once more with a changed action if the member goes back to its previous settings.
    const startOnce = ([action = start]: readonly StartAction[]) =>
      startMember(context, action, baselines, membersStillDown);
    await perform(context, start, async () => {
      if (start.reboot) await prepareReboot(context, host, start.reboot);
      await startOrGoBack(context, [start], startOnce);
    });
  }
}

/** A member is removed in round 0. In a restart before that, it still counts toward the quorum. */
function withLeaver(context: ApplyContext, start: StartAction): ApplyContext {
  const { profile, operation } = context;
  if (getRound(start) >= 0 || operation.formerHost === undefined) return context;
  return { ...context, profile: { ...profile, hosts: [...profile.hosts, operation.formerHost] } };
}

/** Hosts that join only after this start. */
const listLaterJoins = ({ plan }: ApplyContext, start: StartAction): string[] =>
  plan.actions
    .filter((action) => action.kind === 'member-promote' && getRound(action) > getRound(start))
    .map(({ host }) => host)
    .filter((host) => host !== start.host);

const STEPS: Partial<Steps> = {
  'mint-ca': mintAuthorities,
  'adopt-ca': adoptAuthority,
  'ca-access': provideAccess,
  'issue-client': issueClient,
  request: makeRequests,
  'import-client': importClient,
  'install-package': installPackage,
  'install-tools': installTools,
  'send-archive': sendArchive,
  'switch-etcd': switchPrograms,
  'stop-foreign': stopForeign,
  'move-aside': moveAside,
  'ensure-user': ensureUser,
  'member-update': updateMember,
  mend: runFix,
  'measure-disk': measureDisk,
  files: putFiles,
  users: setUsers,
  'raft-snapshot': async (context, { members }) =>
    forceRaftSnapshot(context, await getHealthTarget(context), { members, version: '3.5' }),
  'store-revocations': async (context) => {
    const isReadOnly = false;
    return storeRevocations(context, await getHealthTarget(context), isReadOnly);
  },
};

/** Applies any action but a start, with the step for its kind: the operation's own, a job's, or else one of `STEPS`. */
const applyStep = (context: ApplyContext, action: Preparation): Promise<void> =>
  perform(context, action, async () => {
    const providers = [context.operation, ...(context.jobs ?? []), { steps: STEPS }];
    const step = providers.map(({ steps }) => steps?.[action.kind]).find(Boolean);
    if (step === undefined) throw new WizardError('bug', t`No step for ${action.kind}.`);
    await (step as (...args: unknown[]) => Promise<void>)(context, action);
  });

/** Reports and journals one action. No action begins after an interruption. */
async function perform(context: ApplyContext, action: Action, work: () => Promise<void>): Promise<void> {
  const { id, host, kind } = action;
  if (context.signal.aborted) throw new WizardError('interrupted', 'Interrupted.', { host, step: kind });
  const began = context.now();
  const report = async (state: 'started' | 'done' | 'failed' | 'skipped', error?: WizardError) => {
    const now = context.now();
    const elapsedMs = state === 'started' ? undefined : now - began;
    // A failure's reason follows when the run ends with it.
    const detail = state === 'skipped' ? [error?.withoutHost, error?.why].join(' ').trim() : error?.withoutHost;
    context.emit({ type: 'action', id, host, kind, state, detail, elapsedMs });
    await context.state.journal({ at: new Date(now).toISOString(), action: id, state, code: error?.code, elapsedMs });
  };
  await report('started');
  for (const line of action.commands) context.emit({ type: 'log', host, stream: 'command', line });
  try {
    await work();
  } catch (thrown) {
    const error = asWizardError(thrown);
    if (action.isOptional && (error.code === 'remote' || error.code === 'install')) {
      // If a missing tool matters, the step that needs it fails next.
      if (kind !== 'install-tools') context.skippedSteps.push(warnOfSkipped(context, host, error));
      return report('skipped', error);
    }
    // The failure may be a full disk on this computer. Then the journal cannot be written either.
    await report('failed', error).catch(() => undefined);
    throw error;
  }
  await report('done');
}

/** Guard: a run goes on without an optional step, but does not exit with 0. */
const warnOfSkipped = ({ profileArg }: ApplyContext, host: string, { message, why = '' }: WizardError) =>
  warn('step-skipped', [host], {
    what: message,
    why,
    remedy: [t`Fix the cause, then try again:`, `etcd-wizard replay ${profileArg}`],
    isUnmet: true,
    isUndone: true,
  });
