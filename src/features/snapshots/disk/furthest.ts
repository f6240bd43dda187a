/**
 * Finds the newest data among members that do not answer, by running etcd on a copy of each one's data directory.
 *
 * Guard: a rescue takes the newest data. Every rescue calls this, as does a `snapshot save` without a quorum.
 */

import { t } from '../../../base/language.ts';
import type { Transport } from '../../../hosts/transport.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getLayout } from '../../../runtimes/index.ts';
import type { Target } from '../file/spool.ts';
import { explainUnread, NoDataError, NoSpaceError, type OpenDisk, openDisk } from './read-disk.ts';

interface DiskSearch extends Target {
  profile: Profile;
  /** The cluster token since the last restore, if this computer knows it. */
  token: string | undefined;
  signal: AbortSignal;
}

export interface UnreadDisk {
  host: string;
  /** A sentence that names the host. */
  reason: string;
  problem: 'no-data' | 'no-space' | 'unreadable';
}

function classifyProblem(thrown: unknown): UnreadDisk['problem'] {
  if (thrown instanceof NoDataError) return 'no-data';
  return thrown instanceof NoSpaceError ? 'no-space' : 'unreadable';
}

/**
 * Ranks the disks: those with the current cluster token first, then by revision, then by Raft index.
 * @returns `disk`: the best one, still open; `unread`: those that could not be read
 */
export async function openFurthestDisk(
  transports: readonly Transport[],
  search: DiskSearch,
): Promise<{ disk: OpenDisk | undefined; unread: UnreadDisk[] }> {
  const { profile, signal } = search;
  const results = await Promise.allSettled(
    transports.map(async (transport) => {
      const hasCurrentToken = await hasToken(transport, search);
      return { hasCurrentToken, disk: await openDisk({ transport, profile }, search, signal) };
    }),
  );
  const openDisks = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  const [best, ...others] = openDisks.toSorted(
    (a, b) =>
      Number(b.hasCurrentToken) - Number(a.hasCurrentToken) ||
      b.disk.revision - a.disk.revision ||
      b.disk.raftIndex - a.disk.raftIndex,
  );
  await Promise.all(others.map(({ disk }) => disk.close()));
  try {
    const unread = results.flatMap((result, index) => {
      if (result.status === 'fulfilled') return [];
      const host = transports[index]?.host ?? '';
      return { host, reason: explainUnread(host, result.reason), problem: classifyProblem(result.reason) };
    });
    return { disk: best?.disk, unread };
  } catch (thrown) {
    // `explainUnread` throws for an interruption, and for an error on this computer.
    await best?.disk.close();
    throw thrown;
  }
}

/**
 * Whether the member's configuration has the current cluster token. A host that was away during a restore has the data from
 * before it, often at a higher revision.
 */
async function hasToken(transport: Transport, { profile, token, signal }: DiskSearch): Promise<boolean> {
  if (token === undefined) return true;
  const { confFile } = getLayout(profile, { name: transport.host, init: transport.init });
  const options = { args: [token, confFile], privileged: true, signal, label: t`read the configuration` };
  // grep's status 1 means "not found". An unreadable file (status 2) is given the benefit of the doubt.
  return (await transport.exec('grep -qsF -e "$1" -- "$2"', options)).code !== 1;
}
