/**
 * Makes members write a Raft snapshot before an upgrade to 3.6, if their WAL has v2 requests (QGET);
 * `plan/raft-snapshot.ts` says why. etcd has no request for a snapshot, but writes one after `snapshot-count` log
 * entries. So this step sends that many no-op requests, which needs no restart, unlike a lower count.
 */
import { randomUUID } from 'node:crypto';
import { WizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { changeCluster } from '../../health/change.ts';
import type { ActionOf } from '../../plan/types.ts';
import type { ApplyContext } from '../options.ts';
import { getTransport } from './context.ts';
import { getHealthTarget } from './start.ts';

const DEFAULT_SNAPSHOT_COUNT = 100_000;
/** etcd syncs concurrent requests together, so an SD card sees few writes. */
const CONCURRENT_REQUESTS = 250;
const REQUESTS_PER_CHECK = 10_000;

export async function forceRaftSnapshot(
  context: ApplyContext,
  { host, members }: ActionOf<'raft-snapshot'>,
): Promise<void> {
  const { signal, emit, profile } = context;
  const runOnHost = async (name: string, script: string, folder: string) => {
    const options = { args: [folder], privileged: true, signal, timeoutMs: 300_000, label: t`inspect the Raft log` };
    return (await getTransport(context, name).exec(script, options)).stdout.toString();
  };
  const logsWithV2Requests = await Promise.all(
    members.map(({ name, log: walFolder }) => runOnHost(name, 'grep -l QGET "$1"/*.wal', walFolder)),
  );
  const affected = members.filter((_, index) => logsWithV2Requests[index] !== '');
  if (affected.length === 0) return;

  const listSnapshots = () =>
    Promise.all(affected.map(({ name, snapshots: snapFolder }) => runOnHost(name, 'ls "$1"/*.snap', snapFolder)));
  const snapshotsBefore = await listSnapshots();
  const count = Number(profile.etcd.extraArgs['snapshot-count']) || DEFAULT_SNAPSHOT_COUNT;
  const target = await getHealthTarget(context);
  // Deleting a key that does not exist goes through the log, and leaves the revision as it is.
  const key = `etcd-wizard/${randomUUID()}`;
  // The limit is at least etcd's default count, plus one batch as a margin.
  const maxRequests = Math.max(count, DEFAULT_SNAPSHOT_COUNT) + REQUESTS_PER_CHECK;
  for (let sent = 0; sent <= maxRequests; sent += REQUESTS_PER_CHECK) {
    emit({ type: 'waiting', host, reason: t`${sent} of at most ${count} empty requests sent` });
    await changeCluster(
      target,
      async (client) => {
        for (let done = 0; done < REQUESTS_PER_CHECK && !signal.aborted; done += CONCURRENT_REQUESTS)
          await Promise.all(Array.from({ length: CONCURRENT_REQUESTS }, () => client.delete(key)));
      },
      { signal },
    );
    // Done once the list of snapshot files has changed on every affected member.
    if ((await listSnapshots()).every((files, index) => files !== snapshotsBefore[index])) return;
  }
  throw new WizardError('proof', t`The members did not write a Raft snapshot.`, { why: t`No member was upgraded.` });
}
