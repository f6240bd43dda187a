/**
 * Makes members write a Raft snapshot. etcd has no request for one, but writes it after `snapshot-count` log entries.
 * So this sends that many empty requests, which needs no restart, unlike a lower count.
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
  const listFiles = async (name: string) => `${(await inspectRaftSnapshots(context, name, 'ls "$1"/*.snap')).stdout}`;
  const filesBefore = await Promise.all(members.map(listFiles));
  const count = Number(profile.etcd.extraArgs['snapshot-count']) || DEFAULT_COUNTS[version];
  const createError = (why: string, cause?: unknown) =>
    new WizardError('proof', t`The members did not write a Raft snapshot.`, {
      why: t`${why} Without it, etcd 3.6 can start with the wrong voters.`,
      next: [t`Diagnose the problem:`, `etcd-wizard doctor ${profileArg}`],
      cause,
    });
  // A member may run with another count than the profile's, and a follower may lag behind.
  const maxRequests = Math.max(count, DEFAULT_COUNTS['3.5']) + 4 * REQUESTS_PER_CHECK;
  for (let sent = 0; sent < maxRequests; sent += REQUESTS_PER_CHECK) {
    emit({ type: 'waiting', host, reason: t`Raft snapshot: ${sent} of about ${count} empty requests sent` });
    await sendEmptyRequests(target, signal).catch((thrown: unknown) => {
      throw thrown instanceof EndpointError ? createError(`${thrown.message}.`, thrown) : thrown;
    });
    const files = await Promise.all(members.map(listFiles));
    if (files.every((list, index) => list !== '' && list !== filesBefore[index])) return;
  }
  throw createError(t`${maxRequests} empty requests were sent.`);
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
