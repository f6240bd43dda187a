/** `last-pack.json`: a digest of what the newest pack holds, which shows when that pack is no longer enough for a recovery. */

import { join } from 'node:path';
import { t } from '../base/language.ts';
import { isObject } from '../base/objects.ts';
import { nameProgram } from '../base/program-name.ts';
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

export async function recordPack(state: ClusterState, profile: Profile, how: Pick<LastPack, 'isImported'> = {}) {
  const pack: LastPack = { at: Date.now(), digest: await computeDigest(state, profile), ...how };
  await writeJson(getPath(state), pack);
}

export const formatExportCommand = (profileArg: string): string =>
  nameProgram(`etcd-wizard profile export ${profileArg} --with-state`);

/** @returns a sentence and its command; undefined if the newest pack is up to date, or none is known */
export async function describeOutdatedPack(
  state: ClusterState,
  profile: Profile,
  profileArg: string,
): Promise<[text: string, command: string] | undefined> {
  const pack = await readLastPack(state);
  if (pack === undefined || pack.digest === (await computeDigest(state, profile))) return undefined;
  return [t`The export from ${formatMoment(pack.at)} is out of date. Make a new one:`, formatExportCommand(profileArg)];
}
