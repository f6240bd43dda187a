/** `last-pack.json`: digests of what the newest pack and the newest recovery kit hold, which show when they are no longer enough. */

import { join } from 'node:path';
import { t } from '../base/language.ts';
import { isObject } from '../base/objects.ts';
import { nameProgram } from '../base/program-name.ts';
import { quote } from '../base/quote.ts';
import { sha256 } from '../base/sha256.ts';
import { formatMoment } from '../base/time.ts';
import type { Profile } from '../profile/schema.ts';
import { K3S_TOKEN } from './clients.ts';
import type { ClusterState } from './cluster.ts';
import { readJson, writeJson } from './files.ts';

interface LastPack {
  /** Epoch milliseconds. */
  at: number;
  digest: string;
  /** This computer got the cluster from that pack. */
  isImported?: true;
  /** A later pack does not bring it up to date. */
  kit?: { at: number; digest: string; folder: string };
}

const isLastPack = (value: unknown): value is LastPack =>
  isObject(value) && typeof value.at === 'number' && typeof value.digest === 'string';

const getPath = ({ folder }: ClusterState): string => join(folder, 'last-pack.json');

/** @returns undefined without a usable file: nothing depends on it */
export const readLastPack = (state: ClusterState): Promise<LastPack | undefined> =>
  readJson(getPath(state), isLastPack).catch(() => undefined);

/** Excludes what a restore recreates (the members' certificates) and what only grows (logs). */
async function computeDigest(state: ClusterState, profile: Profile): Promise<string> {
  const [{ ca, clients, resolved }, ...secrets] = await Promise.all([
    state.read(),
    state.copies.read(),
    state.notifySecret.read(profile),
  ]);
  const revoked = resolved?.revoked?.map(({ serial }) => serial) ?? [];
  const tokens = await state.clients.listPasswords(K3S_TOKEN);
  return sha256(JSON.stringify([profile, ca, Object.values(clients).sort(), revoked, secrets, ...tokens]));
}

/** @param how `kitFolder`: a snapshot lies beside the pack there */
export async function recordPack(
  state: ClusterState,
  profile: Profile,
  how: { isImported?: true; kitFolder?: string | undefined } = {},
) {
  const { isImported, kitFolder: folder } = how;
  const now = { at: Date.now(), digest: await computeDigest(state, profile) };
  const kit = folder === undefined ? (await readLastPack(state))?.kit : { ...now, folder };
  await writeJson(getPath(state), { ...now, isImported, kit });
}

export const formatKitCommand = (profileArg: string, folder?: string): string =>
  nameProgram(`etcd-wizard snapshot save ${profileArg} --with-state${folder ? ` --to ${quote(folder)}` : ''}`);

/** @returns a sentence and its command; undefined if the newest kit, or without one the newest pack, is up to date */
export async function describeOutdatedPack(
  state: ClusterState,
  profile: Profile,
  profileArg: string,
): Promise<[text: string, command: string] | undefined> {
  const pack = await readLastPack(state);
  if (pack === undefined || (pack.kit ?? pack).digest === (await computeDigest(state, profile))) return undefined;
  if (pack.kit)
    return [
      t`The recovery kit from ${formatMoment(pack.kit.at)} is out of date. Save a new one:`,
      formatKitCommand(profileArg, pack.kit.folder),
    ];
  const command = nameProgram(`etcd-wizard profile export ${profileArg} --with-state`);
  return [t`The export from ${formatMoment(pack.at)} is out of date. Make a new one:`, command];
}
