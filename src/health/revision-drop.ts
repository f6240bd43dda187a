/**
 * Compares the cluster's revision with the highest one that this computer has seen.
 *
 * Guard: lost data is noticed. `health`, the app, the doctor, and every plan and verification call `findRevisionDrop`.
 */

import { WizardError } from '../base/errors.ts';
import type { Transport } from '../hosts/transport.ts';
import { TOKEN_FILES } from '../plan/applied/record.ts';
import type { RevisionDrop, RevisionReading } from '../plan/revision-drop.ts';
import type { Profile } from '../profile/schema.ts';
import type { ClusterState } from '../state/cluster.ts';
import { type HighestRevision, readHighestRevision, saveHighestRevision, toDrop } from '../state/highest-revision.ts';
import type { Sample } from './types.ts';

/** The revision that a majority has reached: a single member that has lost its data does not speak for the cluster. */
export function readRevision(samples: readonly (Sample | undefined)[]): RevisionReading | undefined {
  const voters = samples.filter((sample) => !sample?.isLearner);
  const reads = voters.flatMap((sample) =>
    sample?.clusterId && sample.revision
      ? { clusterId: sample.clusterId, revision: sample.revision, at: sample.at }
      : [],
  );
  const reading = reads.toSorted((one, other) => other.revision - one.revision)[Math.floor(voters.length / 2)];
  // Hosts that are about to join may serve another cluster, and outnumber the members.
  if (reading === undefined || reads.some(({ clusterId }) => clusterId !== reading.clusterId)) return undefined;
  return { ...reading, at: Math.min(...reads.map(({ at }) => at)) };
}

export interface RevisionCheck {
  profile: Profile;
  state: ClusterState;
  /** Asks the hosts for the cluster token. Without it, a cluster whose ID has changed is not evaluated. */
  readToken?: (clusterId: string) => Promise<string | undefined>;
  /** A higher revision is saved at most this often. */
  saveIntervalMs?: number;
}

/**
 * Saves a higher revision, or that the cluster has fallen below the saved one. Such a drop stays, whatever is written later,
 * until a replay accepts it, or a restore or a new setup replaces the cluster.
 * @param reading undefined if the cluster does not serve
 */
export async function findRevisionDrop(
  { profile, state, readToken, saveIntervalMs = 0 }: RevisionCheck,
  reading: RevisionReading | undefined,
): Promise<RevisionDrop | undefined> {
  const saved = await readHighestRevision(state);
  if (reading === undefined || isOutdated(reading, saved)) return toDrop(saved);
  const { clusterId, revision } = reading;
  const hasOtherId = saved !== undefined && saved.clusterId !== clusterId;
  if (hasOtherId && readToken === undefined) return toDrop(saved);
  // A restore by hand changes the cluster's ID too, but only this program gives the members a new token.
  const hostsToken = hasOtherId ? await readToken?.(clusterId) : undefined;
  const token = hostsToken ?? saved?.token ?? (await readOwnToken(profile, state));
  const isReplaced = hostsToken !== undefined && hostsToken !== saved?.token;

  let next: HighestRevision | undefined;
  if (saved === undefined || isReplaced) next = { clusterId, token, revision, at: Date.now() };
  else if (saved.fall !== undefined) next = undefined;
  else if (revision < saved.revision) next = { ...saved, fall: { revision, at: Date.now() } };
  else if (hasOtherId || (revision > saved.revision && Math.abs(Date.now() - saved.at) >= saveIntervalMs))
    next = { clusterId, token, revision, at: Date.now() };
  if (next === undefined) return toDrop(saved);

  // Another run may have saved or accepted something meanwhile.
  const latest = await readHighestRevision(state);
  if (JSON.stringify(latest) !== JSON.stringify(saved)) return toDrop(latest);
  await saveHighestRevision(state, next);
  return toDrop(next);
}

/** Whether another run has saved its reading since this one began. A record from the future shows that the clock was set back. */
const isOutdated = (reading: RevisionReading, saved: HighestRevision | undefined): boolean =>
  saved !== undefined && reading.at < saved.at && saved.at <= Date.now();

/** The state comes first: a restore verifies the cluster with a profile that still has the token from before. */
const readOwnToken = async (profile: Profile, state: ClusterState): Promise<string | undefined> =>
  (await state.read().catch(() => undefined))?.resolved?.token ?? profile.etcd.token;

const READ_TOKEN = 'grep -hiE "initial.cluster.token" -- "$@" 2>/dev/null';
const READ_TOKEN_MS = 5000;

/**
 * Reads the cluster token from the members' configurations. Only one that this program has created counts: the instructions for
 * a restore by hand have the user choose a new one.
 * @returns undefined unless most hosts can be read, and have the same
 */
export async function readHostsToken(
  { name, hosts }: Profile,
  open: (host: string) => Promise<Transport> | Transport | WizardError | undefined,
): Promise<string | undefined> {
  const ownToken = new RegExp(`(?<![\\w-])${name}-[0-9a-f]{8}(?![\\w-])`);
  const read = async (host: string) => {
    const transport = await open(host);
    if (transport === undefined || transport instanceof WizardError) return undefined;
    const grep = (privileged: boolean) =>
      transport.exec(READ_TOKEN, { args: TOKEN_FILES, privileged, timeoutMs: READ_TOKEN_MS });
    // Only root can read a static pod's manifest.
    const lines = (await grep(false)).stdout.toString() || (await grep(true)).stdout.toString();
    return ownToken.exec(lines)?.[0];
  };
  const tokens = await Promise.all(hosts.map((host) => read(host.name).catch(() => undefined)));
  return tokens.find((token) => token && tokens.filter((each) => each === token).length > hosts.length / 2);
}
