/**
 * Guard: a member on etcd 3.6 starts with the cluster's voters (etcd/raft-snapshot.ts has the fault). Every start of a
 * member with data passes here first, and every run at its end, for the sake of the next boot.
 */

import { WizardError } from '../../base/errors.ts';
import { formatList } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { quote } from '../../base/quote.ts';
import {
  canLoseVoters,
  hasWrongVoters,
  parseRaftSnapshot,
  type RaftSnapshot,
  startsWithMembers,
  VOTERS_DIFFER,
} from '../../etcd/raft-snapshot.ts';
import { type ClusterTarget, observeCluster } from '../../health/wait.ts';
import { isRestore } from '../../plan/allowed.ts';
import type { ApplyContext } from '../options.ts';
import { forceRaftSnapshot, inspectRaftSnapshots } from './raft-snapshot.ts';

/** Prints nothing if there is none. The names sort by age, and a file has about 10 kB. */
export const READ_NEWEST_SNAPSHOT = `cd "$1" || exit
for file in *.snap; do newest=$file; done
[ ! -f "$newest" ] || head -c 1000000 "$newest"`;

/**
 * A running member still has the right voters until it starts from a faulty snapshot, so a newer snapshot heals it.
 * @param hostsToStart absent at the end of a run, when all serving members are checked
 * @throws WizardError `proof` if a member has the wrong voters, or would start with them
 */
export async function keepVoters(
  context: ApplyContext,
  getTarget: () => Promise<ClusterTarget>,
  hostsToStart?: readonly string[],
): Promise<void> {
  const { plan, operation, signal, transports } = context;
  if (hostsToStart?.length === 0 || plan.state === 'new' || isRestore(operation) || context.embedded) return;
  const target = await getTarget();
  const cluster = await observeCluster({ ...target, signal });
  const { serving = [], versions = {} } = cluster ?? {};

  // What a joining host has on its disk is moved aside.
  const idleMembers = (hostsToStart ?? []).filter(
    (name) => !serving.includes(name) && !operation.allowed.joining?.includes(name),
  );
  const idleOnAffectedVersion = idleMembers.filter((name) => canLoseVoters(plan.resolved.versions[name]));
  assertNone(context, await findMembers(context, idleOnAffectedVersion, (file) => !!file && hasWrongVoters(file)));

  if (cluster === undefined) return;
  const servingMembers = (hostsToStart ?? serving).filter(
    (name) => serving.includes(name) && transports.has(name) && canLoseVoters(versions[name]),
  );
  const members = await findMembers(context, servingMembers, (file) => !startsWithMembers(file, cluster));
  if (members.length === 0) return;
  await forceRaftSnapshot(context, target, { members, version: '3.6' });
  // The new snapshot has the voters with which the member runs.
  assertNone(context, await findMembers(context, members, (file) => !startsWithMembers(file, cluster)));
}

/** Selects members by their newest Raft snapshot. One that cannot be read proves nothing, and is left out. */
async function findMembers(
  context: ApplyContext,
  names: readonly string[],
  matches: (snapshot: RaftSnapshot | undefined) => boolean,
): Promise<string[]> {
  const results = names.map(async (name) => {
    const { code, stdout } = await inspectRaftSnapshots(context, name, READ_NEWEST_SNAPSHOT);
    const snapshot = parseRaftSnapshot(stdout);
    const isReadable = code === 0 && (stdout.length === 0 || snapshot !== undefined);
    return isReadable && matches(snapshot) ? [name] : [];
  });
  return (await Promise.all(results)).flat();
}

function assertNone({ profile, profileArg }: ApplyContext, faultyMembers: readonly string[]): void {
  if (faultyMembers.length === 0) return;
  throw new WizardError('proof', t`${VOTERS_DIFFER} on ${formatList(faultyMembers)}.`, {
    step: 'voters',
    why: t`This is a bug in etcd 3.6. Writes can be acknowledged without a real majority, or stop when one member fails.`,
    next: [
      t`Stop the programs that write to etcd. Then save a snapshot, which has the newest data, and restore that file:`,
      `etcd-wizard snapshot save ${profileArg}`,
      `etcd-wizard snapshot restore ${profileArg} FILE --over ${quote(profile.name)}`,
    ],
  });
}
