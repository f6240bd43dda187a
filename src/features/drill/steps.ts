/**
 * Carries out the three tests of a drill: certificate renewal, snapshot restore, and failover while a member is
 * stopped.
 */

import { posix } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { type Queue, unlessAborted } from '../../base/parallel.ts';
import { CONTROLLER, getTransport } from '../../engine/apply/context.ts';
import { findServiceManager } from '../../engine/apply/member-service.ts';
import { runScript } from '../../engine/apply/run-script.ts';
import { splitLines } from '../../engine/apply/script-output.ts';
import {
  assertQuorumWithout,
  getHealthTarget,
  rememberMembers,
  startMember,
  waitForMembers,
} from '../../engine/apply/start.ts';
import type { ApplyContext } from '../../engine/options.ts';
import { RENEWAL } from '../../etcd/host-timers.ts';
import { compareHashes, type KeysHash, parseSnapshotName } from '../../etcd/snapshot-file.ts';
import type { EndpointClient } from '../../etcd-client/endpoint.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { withLinks } from '../../health/wait.ts';
import { listLeafSpecs } from '../../plan/leaves.ts';
import type { ActionOf } from '../../plan/types.ts';
import { signsAfterLogin } from '../../profile/authority.ts';
import { getLayout } from '../../runtimes/index.ts';
import { type CheckPlace, findSharedFolder, readHash, restoreAside } from '../snapshots/file/check.ts';
import { SAVE_SCRIPT } from '../snapshots/schedule/plan.ts';
import PAUSE_MEMBER from './pause-member.sh';
import { type Writes, writeMeanwhile } from './writing-client.ts';

declare module '../../plan/events.ts' {
  interface FeatureEvents {
    /**
     * A snapshot was restored on that host. `at`: when it was saved, ISO 8601; absent: just now. `verified`: it has the
     * cluster's data.
     */
    restored: { host: string; revision: number; at?: string; elapsedMs: number; verified: boolean };
    /** That member was stopped. `pauseMs`: the longest time for which a client could not write. */
    outage: { host: string; pauseMs: number; writes: number };
  }
}

interface Restored {
  host: string;
  revision: number;
  elapsedMs: number;
  /** When it was saved, epoch milliseconds; absent: just now. */
  at?: number;
  /** How the restored data compares with the member's data at the same revision. */
  comparison: ReturnType<typeof compareHashes>;
}

/** What a drill has shown. Durations in milliseconds. */
export interface DrillReport {
  /** by-hand: an external CA signs, which cannot be tried out. */
  renewal?: 'works' | 'by-hand';
  restores: Restored[];
  outages: ({ host: string } & Writes)[];
}

export async function tryRenewal(
  context: ApplyContext,
  { host }: ActionOf<'drill-renewal'>,
  report: DrillReport,
): Promise<void> {
  const { profile, state, source, profileArg } = context;
  // The action is on a member's host if that renews its own certificates, and else on this computer (CONTROLLER).
  if (host !== CONTROLLER) {
    const { code, stderr } = await getTransport(context, host).exec('exec "$1" check', {
      args: [posix.join(RENEWAL.folder, 'renew.sh')],
      privileged: true,
      signal: context.signal,
      label: t`log in to Vault`,
    });
    if (code !== 0)
      throw new WizardError('pki', t`${host} could not renew its certificates.`, {
        host,
        step: t`renewal`,
        why: splitLines(stderr).at(-1),
        next: [t`Find the cause:`, `etcd-wizard doctor ${profileArg}`],
      });
    report.renewal = 'works';
    return;
  }
  const leaves = listLeafSpecs(profile, (await state.read()).resolved?.keyAlgorithms);
  const { signs, findings } = await source.inspect(leaves);
  const problem = findings.find(({ severity }) => severity === 'stop');
  if (problem !== undefined)
    throw new WizardError('pki', problem.what, { step: t`renewal`, why: problem.why, next: problem.remedy });
  // Signing is not tested with Vault, which keeps a record of every certificate. The inspection has checked its roles.
  if (signs === 'now' && !signsAfterLogin(profile)) await (await context.authority()).issue(leaves, context.signal);
  report.renewal = signs === 'now' ? 'works' : 'by-hand';
}

/**
 * Tests the restore on one host, while the other hosts do the same.
 *
 * Guard: the tests do not fill a disk that the hosts share, as containers on one machine do. That cannot be seen from inside, so a
 * host without space for all tests waits for its turn.
 */
export async function tryRestore(
  context: ApplyContext,
  action: ActionOf<'drill-restore'>,
  report: DrillReport,
  oneAtATime: Queue,
): Promise<void> {
  const { profile, signal, emit } = context;
  const { host, snapshot, version } = action;
  const transport = getTransport(context, host);
  const { dataDir } = getLayout(profile, { name: host, init: transport.init });
  const place = { transport, folders: ['/var/tmp', posix.dirname(dataDir)], dataDir, privileged: true };
  const target = await getHealthTarget(context);
  const members = target.members.filter(({ name }) => name === host);
  await withLinks({ ...target, members }, async ([link]) => {
    if (link === undefined) throw new WizardError('bug', t`No connection to ${host}.`);
    const { dbBytes = 0, failedAt } = await link.sample();
    const member = { client: link.client, bytes: snapshot?.bytes ?? dbBytes, isAnswering: !failedAt };
    const restoreAt = (place: CheckPlace) => restoreAndCompare(context, action, place, member);
    const folder = await findSharedFolder(place, { bytes: member.bytes, version, signal }, profile.hosts.length);
    const restored = await (folder ? restoreAt({ ...place, folders: [folder] }) : oneAtATime(() => restoreAt(place)));
    report.restores.push({ ...restored, ...(snapshot && { at: snapshot.at }) });
    const { comparison, ...result } = restored;
    const verified = comparison === 'equal';
    emit({ type: 'restored', ...result, verified, ...(snapshot && { at: new Date(snapshot.at).toISOString() }) });
  }).catch((thrown: unknown) => {
    // Several hosts may fail at once, so each error names its own.
    throw thrown instanceof WizardError && thrown.host === undefined ? thrown.extend({ host }) : thrown;
  });
}

/** Restores the host's last backup, or without one a snapshot that is streamed from the member now. */
async function restoreAndCompare(
  { signal, emit, profileArg }: ApplyContext,
  { host, snapshot, version }: ActionOf<'drill-restore'>,
  place: CheckPlace,
  { client, bytes, isAnswering }: { client: EndpointClient; bytes: number; isAnswering: boolean },
): Promise<Omit<Restored, 'at'>> {
  const doctorSteps = [t`Diagnose the problem:`, `etcd-wizard doctor ${profileArg}`];
  const next = snapshot
    ? [t`The snapshot is unusable. Take a new one on that host:`, `sudo ${SAVE_SCRIPT} now`]
    : doctorSteps;
  const snapshotRevision = snapshot && parseSnapshotName(posix.basename(snapshot.path))?.revision;
  emit({ type: 'waiting', host, reason: t`restoring the copy into a temporary member` });
  // The member's checksums at the snapshot's revision.
  const hashes = isAnswering
    ? await unlessAborted(snapshot ? readPastHash(client, snapshotRevision) : readHash(client), signal)
    : [];
  const openSnapshot = async function* () {
    for await (const part of client.snapshot({ idleMs: IDLE_MS, signal })) yield part.bytes;
  };
  const startedAt = performance.now();
  const restoredHashes = await restoreAside(place, {
    version,
    // The restored data is checksummed at each revision in `hashes`, and at this one: 0 is its latest.
    revision: 0,
    hashes,
    signal,
    next,
    onProgress: () => undefined,
    source: snapshot ? { hostPath: snapshot.path } : { open: openSnapshot },
    bytes,
  });
  const comparison = compareHashes(hashes, restoredHashes);
  // An older snapshot may differ for a good reason: after a restore the cluster uses the same revisions again.
  if (comparison === 'different' && snapshot === undefined)
    throw new WizardError('proof', t`The restored data does not match the data on ${host}.`, {
      host,
      why: t`Its disk or database may be damaged.`,
      next: doctorSteps,
    });
  const revision = Math.max(...restoredHashes.map((each) => each.revision));
  return { host, revision, elapsedMs: Math.round(performance.now() - startedAt), comparison };
}

/**
 * Reads the member's checksum at a past revision. An idle cluster may be compacted up to its current revision, whose
 * checksum etcd then gives only when asked for the latest one.
 */
async function readPastHash(client: EndpointClient, revision: number | undefined): Promise<KeysHash[]> {
  if (revision === undefined) return [];
  const past = await readHash(client, revision);
  return past.length > 0 ? past : (await readHash(client)).filter((latest) => latest.revision === revision);
}

/** A snapshot download fails if no byte arrives for this long. */
const IDLE_MS = 60_000;
/** The time limit for stopping or starting etcd, long enough for a Raspberry Pi with an SD card. */
const START_SECONDS = 180;

/** @throws WizardError `quorum` before the member is stopped, if the others would lose their quorum */
export async function pauseMember(
  context: ApplyContext,
  action: ActionOf<'drill-pause'>,
  report: DrillReport,
): Promise<void> {
  const { host, seconds } = action;
  await assertQuorumWithout(context, host);
  const membersBefore = await rememberMembers(context, [action]);
  const transport = getTransport(context, host);
  const manager = findServiceManager(context.profile)(transport);
  const [stop, start] = [manager.stop(String(START_SECONDS)), manager.start('start', String(START_SECONDS))];
  const writes = await writeMeanwhile(await getHealthTarget(context), async () => {
    const failure = await runScript(context, host, PAUSE_MEMBER, {
      // The number of the stop's arguments tells pause-member.sh where the start script follows.
      args: [String(seconds), String(stop.args.length), stop.script, ...stop.args, start.script, ...start.args],
      // The pause, plus the time limits of the stop and of the start.
      timeoutMs: (seconds + 2 * START_SECONDS) * 1000,
      step: t`stop and start`,
      what: t`etcd could not be stopped and restarted`,
      // Keeps the script's markers `@stopped` and `@started` out of the log.
      isProgress: (line) => line.startsWith('@'),
    }).then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    if (context.signal.aborted)
      throw new WizardError('interrupted', t`Interrupted; ${host} will restart etcd automatically.`, { host });
    if (failure === undefined) return void (await waitForMembers(context, membersBefore));
    // An ordinary start is tried, because its error explains why the member does not start.
    await startMember(context, { ...action, kind: 'start' }, membersBefore);
    throw failure;
  }).catch((thrown: unknown) => {
    if (!(thrown instanceof EndpointError)) throw thrown;
    throw new WizardError('quorum', t`Cannot write to ${context.profile.name}: ${thrown.message}.`, {
      why: t`A drill requires a working cluster.`,
      next: [t`Diagnose the problem:`, `etcd-wizard health ${context.profileArg}`],
    });
  });
  if (writes.lost > 0)
    throw new WizardError('proof', t`${writes.lost} of ${writes.count} keys were lost while ${host} was down.`, {
      host,
      why: t`The cluster had acknowledged these writes. Its disks may not be persisting data reliably.`,
      next: [`etcd-wizard doctor ${context.profileArg}`],
    });
  report.outages.push({ host, ...writes });
  context.emit({ type: 'outage', host, pauseMs: Math.round(writes.pauseMs), writes: writes.count });
}
