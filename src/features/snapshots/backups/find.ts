/** Finds every backup of a cluster: on its hosts, off-site and on this computer. */

import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { asWizardError, WizardError } from '../../../base/errors.ts';
import { t } from '../../../base/language.ts';
import { withTimeout } from '../../../base/parallel.ts';
import { parseSnapshotName } from '../../../etcd/snapshot-file.ts';
import type { CommandIo } from '../../../frontends/io.ts';
import type { Profile } from '../../../profile/schema.ts';
import { getSchedule } from '../../../profile/snapshots-schema.ts';
import { buildConnectOptions, withTransports } from '../../../runner/connect-options.ts';
import { listKitFolders } from '../../../state/kits.ts';
import { type BackupRequest, listCopies } from '../copies/read.ts';
import { type HostBackups, listOnHost } from './on-hosts.ts';

/** A time limit for listing the off-site copies. restic retries for minutes, which would hold back the other backups. */
export const COPIES_MS = 30_000;

/** One snapshot, with all locations that have it. */
export interface Backup {
  name: string;
  at: Date;
  revision: number;
  /** Unknown if it is only off-site. */
  bytes?: number;
  hosts: string[];
  isOffSite?: true;
  /** Its path on this computer, if it is there. */
  path?: string;
  /** What saved it on this computer: an upgrade, a recovery kit or a rescue. Absent for a file in the current folder. */
  origin?: 'upgrade' | 'kit' | 'rescue' | undefined;
}

/** A backup as one location (a host, the off-site copies or a local folder) reports it. */
type Sighting = Partial<Backup> & { name: string };

/** The off-site copies, or why they could not be listed. */
interface Copies {
  names: string[];
  error?: WizardError;
}

export interface FoundBackups {
  /** The newest first. */
  backups: Backup[];
  hosts: HostBackups[];
  copies: Copies | undefined;
}

/**
 * A location that cannot be read is returned with its error, and the others are still searched.
 * @param copiesMs how long to wait for the off-site copies
 * @throws WizardError only `interrupted`
 */
export function findBackups(io: CommandIo, request: BackupRequest, copiesMs?: number): Promise<FoundBackups> {
  const { profile, questions, options } = request;
  const search = async (connections: NonNullable<BackupRequest['opened']>) => {
    const hosts = await Promise.all([...connections].map((each) => listOnHost(each, profile, io.signal)));
    const copies =
      getSchedule(profile)?.copies && (await findCopies(io, { ...request, opened: connections }, copiesMs));
    const backups = mergeBackups([
      ...hosts.flatMap(({ host, files }) => files.map((file) => ({ ...file, hosts: [host] }))),
      ...(copies?.names ?? []).map((name): Sighting => ({ name, isOffSite: true })),
      ...(await listLocalBackups(io, profile)),
    ]);
    return { backups, hosts, copies };
  };
  // The caller may have connected to the hosts already.
  if (request.opened) return search(request.opened);
  return withTransports(profile.hosts, buildConnectOptions(io, questions, io.signal, options), search);
}

async function findCopies(io: CommandIo, request: BackupRequest, limitMs: number | undefined): Promise<Copies> {
  const signal = limitMs === undefined ? io.signal : withTimeout(io.signal, limitMs);
  try {
    return { names: await listCopies({ ...io, signal }, request) };
  } catch (thrown) {
    if (signal.aborted && !io.signal.aborted)
      return { names: [], error: new WizardError('timeout', t`Listing the off-site copies timed out.`) };
    const error = asWizardError(thrown);
    if (error.code === 'interrupted') throw error;
    return { names: [], error };
  }
}

/** The current folder comes last, because `mergeBackups` keeps the last path of a backup that is in several folders. */
export async function listLocalBackups(io: CommandIo, profile: Profile): Promise<Sighting[]> {
  const kits = (await listKitFolders(io)).map((folder) => listFolder(folder, profile, 'kit'));
  const found = await Promise.all([
    // Releases up to 2.0.0 saved snapshots in the state folder.
    listFolder(join(io.paths.state, profile.name, 'snapshots'), profile, 'upgrade'),
    listFolder(join(io.paths.state, profile.name, 'rescued'), profile, 'rescue'),
    ...kits,
    listFolder('.', profile),
  ]);
  return found.flat();
}

async function listFolder(
  folder: string,
  { name: cluster, hosts }: Profile,
  origin?: Backup['origin'],
): Promise<Sighting[]> {
  // Scheduled snapshots have the host's name after the cluster's.
  const prefixes = [cluster, ...hosts.map((host) => `${cluster}-${host.name}`)];
  const all = await readdir(folder).catch((): string[] => []);
  const names = all.filter((name) => prefixes.includes(parseSnapshotName(name)?.cluster ?? ''));
  return Promise.all(
    names.map(async (name) => {
      const path = folder === '.' ? `./${name}` : join(folder, name);
      const { size } = await stat(path).catch(() => ({ size: 0 }));
      return { name, path, bytes: size, origin };
    }),
  );
}

/** A name includes the checksum, so equal names are the same snapshot. @returns the newest first */
export function mergeBackups(sightings: readonly Sighting[]): Backup[] {
  const byName = new Map<string, Backup>();
  for (const sighting of sightings) {
    const parsed = parseSnapshotName(sighting.name);
    if (parsed === undefined) continue;
    const known = byName.get(sighting.name);
    const hosts = [...(known?.hosts ?? []), ...(sighting.hosts ?? [])];
    byName.set(sighting.name, { ...known, ...sighting, at: parsed.at, revision: parsed.revision, hosts });
  }
  return [...byName.values()].sort((a, b) => b.at.getTime() - a.at.getTime() || b.revision - a.revision);
}

const ORIGINS = { upgrade: t`before an upgrade`, kit: t`recovery kit`, rescue: t`from a rescue` };

export function formatPlaces({ hosts, isOffSite, path, origin }: Backup): string {
  const places = [...hosts];
  if (isOffSite) places.push(t`off-site`);
  if (path !== undefined) places.push(origin ? ORIGINS[origin] : t`this folder`);
  return places.join(', ');
}
