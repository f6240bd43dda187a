/**
 * Makes members write a Raft snapshot. etcd has no request for one, but writes it after `snapshot-count` log entries.
 * So this sends empty requests until it has. plan/raft-snapshot.ts lowers the count first where it can.
 */
import { posix } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { EndpointError } from '../../etcd-client/failure.ts';
import { changeCluster } from '../../health/change.ts';
import type { ClusterTarget } from '../../health/wait.ts';
import { getLayout } from '../../runtimes/index.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';

/** etcd's default `snapshot-count`. */
const DEFAULT_COUNTS = { '3.5': 100_000, '3.6': 10_000 };
/** etcd syncs concurrent requests together, so an SD card sees few writes. */
const CONCURRENT_REQUESTS = 250;
const REQUESTS_PER_CHECK = 2500;

/** Runs a script with the folder of the member's Raft snapshots as its argument. */
export function inspectRaftSnapshots(context: ApplyContext, name: string, script: string) {
  const { profile, signal } = context;
  const args = [posix.join(getLayout(profile, { name }).dataDir, 'member/snap')];
  const options = { args, privileged: true, signal, timeoutMs: 60_000, label: t`inspect the Raft snapshots` };
  return getTransport(context, name).exec(script, options);
}

/** @throws WizardError `proof` if a member writes none */
export async function forceRaftSnapshot(
  context: ApplyContext,
  target: ClusterTarget,
  { members, version }: { members: readonly string[]; version: keyof typeof DEFAULT_COUNTS },
): Promise<void> {
  const { signal, emit, profile, profileArg } = context;
  const [host = ''] = members;
  const count = Number(profile.etcd.extraArgs['snapshot-count']) || DEFAULT_COUNTS[version];
  const createError = (why: string, cause?: unknown) =>
    new WizardError('proof', t`The members did not write a Raft snapshot.`, {
      why: t`${why} Without it, etcd 3.6 can start with the wrong voters.`,
      next: [t`Diagnose the problem:`, `etcd-wizard doctor ${profileArg}`],
      cause,
    });
  // A member may run with another count than the profile's, and a follower may lag behind.
  const maxRequests = Math.max(count, DEFAULT_COUNTS['3.5']) + 4 * REQUESTS_PER_CHECK;
  const explain = (thrown: unknown): never => {
    throw thrown instanceof EndpointError ? createError(`${thrown.message}.`, thrown) : thrown;
  };
  const { raftIndex } = await changeCluster(target, (client) => client.status(), { signal }).catch(explain);
  for (let sent = REQUESTS_PER_CHECK; sent <= maxRequests; sent += REQUESTS_PER_CHECK) {
    await sendEmptyRequests(target, signal).catch(explain);
    const indexes = await Promise.all(members.map((name) => readSnapshotIndex(context, name)));
    if (indexes.every((index) => index > raftIndex)) return;
    emit({ type: 'waiting', host, reason: t`Raft snapshot: ${sent} of about ${count} empty requests sent` });
  }
  throw createError(t`${maxRequests} empty requests were sent.`);
}

/** The last log entry that the member's newest snapshot covers; 0 without one. The files are named TERM-INDEX.snap. */
async function readSnapshotIndex(context: ApplyContext, name: string): Promise<number> {
  const { stdout } = await inspectRaftSnapshots(context, name, 'ls "$1"/*.snap');
  const indexes = [...`${stdout}`.matchAll(/-([0-9a-f]{16})\.snap$/gm)].map(([, index]) => Number(`0x${index}`));
  return indexes.at(-1) ?? 0;
}

/** Listing the alarms passes through the log, changes nothing, and works during any alarm. */
const sendEmptyRequests = (target: ClusterTarget, signal: AbortSignal): Promise<void> =>
  changeCluster(
    target,
    async (client) => {
      for (let sent = 0; sent < REQUESTS_PER_CHECK && !signal.aborted; sent += CONCURRENT_REQUESTS)
        await Promise.all(Array.from({ length: CONCURRENT_REQUESTS }, () => client.alarms()));
    },
    { signal },
  );
