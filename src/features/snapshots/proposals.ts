/** Snapshots that the app proposes to restore. */

import { readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { OpenedSnapshot, Proposal } from '../../../components/operations.ts';
import { asWizardError } from '../../base/errors.ts';
import { t } from '../../base/language.ts';
import { formatMoment, parseSnapshotName } from '../../etcd/snapshot-file.ts';
import { REFUSE_PROMPTS } from '../../frontends/headless.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Profile } from '../../profile/schema.ts';
import { openProfile } from '../../profile/store.ts';
import { expandHome } from '../../state/paths.ts';
import { formatBytes } from '../../terminal/units.ts';
import { getUpgradeFolder } from '../upgrade/run.ts';
import { fetchIfCopy, listCopies } from './copies/read.ts';
import { openKeys } from './keys/open.ts';
import { compareWith } from './show.ts';

/** Milliseconds. The list is needed most while hosts are down. */
const COPIES_MS = 10_000;

/** Never rejects. @returns those of this cluster in the present folder, from before upgrades, and copies elsewhere, the newest first */
export async function listSnapshots(io: CommandIo, name: string): Promise<Proposal[]> {
  const profile = await openProfile(io, name).then(
    (loaded) => loaded.profile,
    () => undefined,
  );
  // Scheduled snapshots have the host's name after the cluster's.
  const prefixes = [name, ...(profile?.hosts ?? []).map((host) => `${name}-${host.name}`)];
  const [files, copies] = await Promise.all([
    findSnapshots(io, name, prefixes, '.'),
    profile?.snapshots?.copies ? listCopyProposals(io, profile, profile.snapshots.copies.to) : [],
  ]);
  const isHere = (copy: Proposal) => files.some(({ value }) => value === `./${copy.value}`);
  return [...files, ...copies.filter((copy) => !isHere(copy))];
}

/** By their names, under which they are fetched. */
async function listCopyProposals(io: CommandIo, profile: Profile, to: string): Promise<Proposal[]> {
  const signal = AbortSignal.any([io.signal, AbortSignal.timeout(COPIES_MS)]);
  const request = { profile, options: {}, questions: REFUSE_PROMPTS };
  const names = await listCopies({ ...io, signal }, request).catch(() => []);
  return names.flatMap((value) => {
    const known = parseSnapshotName(value);
    return known ? [{ value, text: [formatMoment(known.at), t`revision ${known.revision}`, to].join('   ') }] : [];
  });
}

/** @param prefixes of the files' names */
export async function findSnapshots(
  io: Pick<CommandIo, 'paths'>,
  cluster: string,
  prefixes: readonly string[],
  folder: string,
): Promise<Proposal[]> {
  const found = await Promise.all([
    listFolder(folder, prefixes, []),
    listFolder(getUpgradeFolder(io, cluster), prefixes, [t`before an upgrade`]),
  ]);
  return found.flat().sort((a, b) => b.at - a.at);
}

async function listFolder(
  folder: string,
  prefixes: readonly string[],
  notes: string[],
): Promise<(Proposal & { at: number })[]> {
  const names = await readdir(folder).catch((): string[] => []);
  const found = names.map(async (name) => {
    const known = parseSnapshotName(name);
    if (known === undefined || !prefixes.includes(known.cluster)) return [];
    const value = folder === '.' ? `./${name}` : join(folder, name);
    const { size } = await stat(value).catch(() => ({ size: 0 }));
    const facts = [formatMoment(known.at), t`revision ${known.revision}`, formatBytes(size), ...notes];
    return [{ value, text: facts.join('   '), at: known.at.getTime() }];
  });
  return (await Promise.all(found)).flat();
}

/** @throws WizardError for a file that is no snapshot */
export async function openSnapshot(io: CommandIo, name: string, file: string): Promise<OpenedSnapshot> {
  const { profile } = await openProfile(io, name);
  const found = await fetchIfCopy(io, file, {
    ...{ profile, options: {}, questions: REFUSE_PROMPTS },
    // The page shows that it is at work.
    report: () => undefined,
  });
  const path = resolve(expandHome(found, io.environment.HOME || undefined));
  const { source } = await openKeys(path, { signal: io.signal });
  try {
    const { table } = source;
    return await compareWith(io, name, source, '').then(
      ({ changes }) => ({ table, changes }),
      (thrown: unknown) => ({ table, problem: asWizardError(thrown).message }),
    );
  } finally {
    await source.close();
  }
}
