/** Starts members: all of a new cluster together, or one of a running cluster while the others keep the quorum. */

import { cleanLine } from '../../base/clean.ts';
import { asWizardError, WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { pause } from '../../base/parallel.ts';
import { COMPARISON } from '../../etcd/member-state.ts';
import { getQuorum, listLoopbackMembers, listMembers } from '../../etcd/members.ts';
import { compareVersions } from '../../etcd/versions.ts';
import type { Link } from '../../health/link.ts';
import type { ClusterHealth } from '../../health/types.ts';
import { sampleCluster, waitForQuorum } from '../../health/wait.ts';
import { withClientPorts } from '../../plan/client-ports.ts';
import type { StartAction } from '../../plan/rounds.ts';
import type { Action } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { advanceLogDuring } from './advance-log.ts';
import { type Baselines, readBaselines, watchReturn } from './comparison.ts';
import { getTransport } from './context.ts';
import { hurryStop } from './hurry-stop.ts';
import { rebootHost } from './reboot.ts';
import { keepVoters } from './voters.ts';

/** Runs `work`, and reports it as the progress of `action`. */
type Perform = (context: ApplyContext, action: Action, work: () => Promise<void>) => Promise<void>;

/** Routine lines of etcd's log, which would hide the cause of a failure. */
const ROUTINE_LOG_LINE = /"level":"(info|debug)"|recognized and used environment variable/;

/** Time for a member to join: etcd waits for its peers, and a Pi with a slow SD card is slow. */
const START_TIMEOUT_MS = 180_000;

/** etcd opens its client port before it reads its data. If that is closed this long after the start, etcd has exited. */
const LISTEN_TIMEOUT_MS = 30_000;

/**
 * Checks that these members will keep their voters, and reads the state that they must come back with. Call it before
 * any step that may stop them.
 */
export async function rememberMembers(context: ApplyContext, members: readonly { host: string }[]): Promise<Baselines> {
  const hosts = members.map(({ host }) => host);
  const getTarget = () => getHealthTarget(context);
  await keepVoters(context, getTarget, hosts);
  return readBaselines(context, hosts, getTarget);
}

/**
 * Starts the given members at once and waits until the cluster has a leader and all of them answer.
 * If one fails, the others no longer wait for it.
 */
export async function startTogether(
  context: ApplyContext,
  actions: readonly StartAction[],
  perform: Perform,
  baselines: Baselines,
): Promise<void> {
  const firstFailure = new AbortController();
  const signal = AbortSignal.any([context.signal, firstFailure.signal]);
  const results = await Promise.allSettled(
    actions.map((action) =>
      perform(context, action, () =>
        startService(context, action, signal).catch((cause: unknown) => {
          if (firstFailure.signal.aborted && !context.signal.aborted)
            throw new WizardError('interrupted', t`stopped waiting: another member failed`, { cause });
          firstFailure.abort();
          throw cause;
        }),
      ),
    ),
  );
  const errors = results.flatMap((result) => (result.status === 'rejected' ? [asWizardError(result.reason)] : []));
  if (context.signal.aborted)
    throw new WizardError('interrupted', t`Interrupted while the members were starting.`, { step: 'start' });
  // Members that were abandoned because another failed are not the cause.
  const cause = errors.find((error) => error.code !== 'interrupted');
  if (cause) throw await addLogs(context, cause);
  assertVersions(context, actions, await waitForMembers(context, baselines));
}

/**
 * Starts the members that have got their new files, after another host has failed while the CA is replaced in one step.
 * Members read new certificates at once, but trusted CAs only at their start: left as they are, they would refuse each
 * other. The caller has checked that they are a majority, and throws the first error, so failures here are not thrown.
 */
export async function startPrepared(
  context: ApplyContext,
  actions: readonly StartAction[],
  perform: Perform,
): Promise<void> {
  await Promise.allSettled(
    actions.map((action) => perform(context, action, () => startService(context, action, context.signal))),
  );
}

/**
 * Starts or restarts one member and waits until the whole cluster is healthy.
 * @param membersStillDown members that are down until a later step
 */
export async function startMember(
  context: ApplyContext,
  action: StartAction,
  baselines: Baselines,
  membersStillDown: readonly string[] = [],
): Promise<void> {
  const start = async () => {
    await startService(context, action, context.signal);
    // After a boot, etcd may wait for the network or the kubelet long after sshd has started.
    const assertRunning = action.reboot ? undefined : watchPort(action.host);
    return await waitForHealth(context, baselines, membersStillDown, assertRunning);
  };
  const health = await explainFailure(context, () => advanceLogDuring(start(), () => getHealthTarget(context)));
  assertVersions(context, [action], health);
}

/**
 * Returns a check that fails once the member's port has stayed closed for too long. A service manager reports a start
 * as done if etcd runs for a moment, and then restarts it each time that it exits.
 */
function watchPort(host: string): (links: readonly Link[]) => void {
  const deadline = performance.now() + LISTEN_TIMEOUT_MS;
  return (links) => {
    const { last: lastSample } = links.find(({ endpoint }) => endpoint.name === host) ?? {};
    if (lastSample?.failure !== 'refused' || performance.now() < deadline) return;
    throw new WizardError('start', t`${host}: etcd did not start.`, {
      host,
      step: 'start',
      why: t`Nothing is listening on its client port.`,
    });
  };
}

/**
 * @throws WizardError `install` if a member does not run the planned version. The run stops, since the other hosts
 * would fail alike
 */
function assertVersions({ plan }: ApplyContext, actions: readonly StartAction[], { members }: ClusterHealth): void {
  for (const { host, version } of actions) {
    const running = members.find(({ name }) => name === host)?.sample.version;
    if (version === undefined || running === undefined) continue;
    const difference = compareVersions(running, version);
    const packageInstall = plan.actions.find((action) => action.host === host && action.kind === 'install-package');
    // The package repositories may have got a later version since the plan was made.
    if (difference === 0 || (packageInstall && difference > 0)) continue;
    throw new WizardError('install', t`${host} runs etcd ${running}, not ${version}.`, {
      host,
      step: 'upgrade',
      why: t`The member was upgraded and restarted, but the host starts a different etcd. The remaining members were not changed.`,
      next: [
        t`Check which etcd is installed on the host and where it came from:`,
        'command -v etcd; etcd --version',
        // The last command of that action is the package manager's install or upgrade.
        ...(packageInstall?.commands.slice(-1) ?? []),
      ],
    });
  }
}

async function startService(context: ApplyContext, action: StartAction, signal: AbortSignal): Promise<void> {
  const { host, kind, isFirstStart, reboot } = action;
  if (action.kind === 'restart' && action.wasRunning && !reboot) await hurryStop(context, host);
  // A host may refuse its reboot, so `rebootHost` decides whether it counts as changed.
  if (!reboot) context.touched.add(host);
  context.started?.add(host);
  const options = { restart: kind === 'restart', isFirstStart, timeoutMs: START_TIMEOUT_MS, signal };
  if (reboot) await rebootHost(context, action, reboot);
  else await context.service.start(getTransport(context, host), options);
  // With this start the member has read its current trusted CAs, so the mark that says otherwise is cleared.
  await context.state.saveUnreadTrust(host, false);
}

/** Runs `work`, and adds the members' logs to its error, except to an interruption or a failed comparison of data. */
async function explainFailure<T>(context: ApplyContext, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (thrown) {
    const error = asWizardError(thrown);
    throw error.code === 'interrupted' || error.step === COMPARISON ? error : await addLogs(context, error);
  }
}

/** An election, as after the restart of the leader, ends within seconds and says nothing about the quorum. */
const ELECTION_MS = 5000;

/**
 * Checks with the real members that the quorum survives a restart. Every restart of a running member of a saved cluster
 * passes here.
 * @throws WizardError `quorum` when the cluster would lose its quorum without this member
 */
export async function assertQuorumWithout(context: ApplyContext, host: string): Promise<void> {
  const deadline = performance.now() + ELECTION_MS;
  for (;;) {
    // Members that this run skips count for the quorum, too.
    const health = await sampleCluster(await getWholeTarget(context));
    const otherServing = health.members.filter(
      (member) => member.name !== host && member.up && member.sample.quorumRead,
    ).length;
    const quorumSize = getQuorum(health.total);
    // With one or two members every restart interrupts the quorum, which the plan has announced.
    const isOutageUnavoidable = quorumSize === health.total && otherServing === health.total - 1;
    if (otherServing >= quorumSize || isOutageUnavoidable) return;
    if (performance.now() > deadline)
      throw new WizardError('quorum', t`${host} cannot be restarted now: the cluster would lose quorum.`, {
        host,
        step: 'restart',
        why: t`${health.quorum}. Without ${host}, ${otherServing} of ${health.total} would remain; quorum needs ${quorumSize}.`,
        next: [t`Bring up the other members first:`, `etcd-wizard health ${context.profileArg}`],
      });
    await pause(500, context.signal);
  }
}

/** True if a quorum read succeeds through any member. */
export async function hasQuorum(context: ApplyContext): Promise<boolean> {
  const { members } = await sampleCluster(await getHealthTarget(context));
  return members.some(({ sample }) => sample.quorumRead);
}

/** Names of the members that answer now. */
export async function listServingMembers(context: ApplyContext): Promise<string[]> {
  const { members } = await sampleCluster(await getHealthTarget(context));
  return members.filter(({ up }) => up).map(({ name }) => name);
}

/** @throws WizardError `proof` if a member does not answer with its new certificates */
export async function assertMemberServes(context: ApplyContext, host: string): Promise<void> {
  const health = await sampleCluster(await getHealthTarget(context));
  const member = health.members.find(({ name }) => name === host);
  if (member?.up) return;
  throw new WizardError('proof', t`${host} is not responding with its new certificates.`, {
    host,
    step: 'renew',
    why: t`${member?.sample.error ?? t`No reason was reported`}. The remaining members were not changed. Its previous files are in /var/backups/etcd-wizard on that host.`,
    next: [`etcd-wizard health ${context.profileArg}`],
  });
}

/**
 * Waits until all members take part. It also serves callers that have started the members in their own way.
 * @throws WizardError `quorum`, with what their logs say; `proof` if a member came back with another identity or data
 */
export const waitForMembers = (context: ApplyContext, baselines: Baselines): Promise<ClusterHealth> =>
  explainFailure(context, () => waitForHealth(context, baselines));

/**
 * Waits for the cluster's health, and checks that the started members have come back as themselves. Every wait after a
 * start ends here.
 */
async function waitForHealth(
  context: ApplyContext,
  baselines: Baselines,
  membersStillDown: readonly string[] = [],
  assertRunning?: (links: readonly Link[]) => void,
): Promise<ClusterHealth> {
  const { signal, emit } = context;
  const target = await getHealthTarget(context);
  const members = target.members.filter(({ name }) => !membersStillDown.includes(name));
  const assertSame = watchReturn(context, baselines);
  const inspect = (links: readonly Link[]) => {
    assertRunning?.(links);
    return assertSame(links);
  };
  return await waitForQuorum({ ...target, members }, { signal, timeoutMs: START_TIMEOUT_MS, emit, inspect });
}

/** The members that take part in the run, with the credentials and connections that a health check needs. */
export async function getHealthTarget(context: ApplyContext) {
  const target = await getWholeTarget(context);
  return { ...target, members: target.members.filter(({ name }) => !context.plan.skipped?.hosts.includes(name)) };
}

/** All members, including skipped ones. A member keeps its former client port until this run has started it. */
const getWholeTarget = async ({ profile, transports, credentials, plain, plan, started }: ApplyContext) => ({
  members: (plan.isChangingAddresses ? listLoopbackMembers : listMembers)(
    withClientPorts(profile, plan.formerPorts, started),
  ),
  fromHosts: plan.isChangingAddresses === true,
  credentials: await credentials(),
  transports,
  plain,
});

/** Reads the last log lines of all members, or of the named ones. An unreadable log has its error as its only line. */
export const readMemberLogs = (
  { transports, service }: Pick<ApplyContext, 'transports' | 'service'>,
  hosts: readonly string[] = [...transports.keys()],
): Promise<{ host: string; lines: string[] }[]> =>
  Promise.all(
    [...transports]
      .filter(([host]) => hosts.includes(host))
      .map(async ([host, transport]) => ({
        host,
        lines: await service
          .logs(transport, 40)
          .catch((thrown: unknown) => [t`(its log could not be read: ${asWizardError(thrown).message})`]),
      })),
  );

/** Adds the members' logs and their meaning to an error. */
async function addLogs(context: ApplyContext, error: WizardError): Promise<WizardError> {
  // A lost host is the cause itself. The logs of the others add nothing.
  if (error.code === 'connect') return error;
  const logs = await readMemberLogs(context);
  const { explainLogs } = await import('../../doctor/explain.ts');
  const fatalLine = await findFatalLine(context, error.host);
  // With a fatal line, only that member's log is explained: the others only log that it is gone.
  const explanations = explainLogs(
    fatalLine ? logs.filter(({ host }) => host === error.host) : logs,
    context.profileArg,
  );
  return error.extend({
    why: [
      ...explanations.map(({ sentence }) => sentence),
      ...(fatalLine ? [t`etcd’s last error: ${fatalLine}`] : []),
    ].join(' '),
    next: explanations.flatMap(({ next }) => next),
    evidence: logs.flatMap(({ host, lines }) =>
      lines
        .filter((line) => !ROUTINE_LOG_LINE.test(line))
        .slice(-8)
        .map((line) => `${host}: ${line}`),
    ),
  });
}

/** A fatal line in the JSON log, a Go panic, or the level C (critical) in the text log of etcd 3.4 and older. */
const FATAL_LOG_LINE = /"level":"(?:fatal|panic)"|\bpanic: | C \| /;
const STARTUP_LOG_LINE = /"msg":"Running: "|etcd Version: |"msg":"starting an etcd server"/;

/**
 * etcd's last fatal message. It needs a longer piece of the log, because a stack trace and the next attempt to start
 * push it out of the last lines.
 */
async function findFatalLine({ transports, service }: ApplyContext, host = ''): Promise<string | undefined> {
  const transport = transports.get(host);
  const lines = (transport && (await service.logs(transport, 300).catch(() => undefined))) ?? [];
  const index = lines.findLastIndex((line) => FATAL_LOG_LINE.test(line));
  const laterLines = lines.slice(index + 1);
  // The message belongs to an earlier failure if etcd has served, or started more than once, since then. One start may
  // log two startup lines.
  const hasServedSince = laterLines.some((line) => line.includes('ready to serve'));
  const startupLines = laterLines.filter((line) => STARTUP_LOG_LINE.test(line));
  if (hasServedSince || startupLines.length > 2) return undefined;
  // Keeps the part from the message to the stack trace.
  const message = lines[index]?.replace(/^.*?(?="msg":|panic: )/, '').replace(/,"stacktrace":.*|}$/, '');
  return message && cleanLine(message.slice(0, 400));
}
