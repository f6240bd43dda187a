/**
 * `lost-hosts.json`: former members that a restore left out. They still have the cluster's old data, so the doctor
 * checks whether they come back.
 */

import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '../base/objects.ts';
import { hostSchema, type ProfileFile } from '../profile/schema.ts';
import type { ClusterState } from './cluster.ts';
import { readIfExists, writeJson } from './files.ts';

export const lostHostSchema = z.object({
  name: z.string(),
  address: z.string(),
  /** Its SSH login, in the form that the flag `--address` takes. */
  login: z.string().optional(),
  /** Its entry in the profile, which `member add` takes the other settings from. */
  entry: z
    .custom<ProfileFile['hosts'][number]>((value) => hostSchema.safeParse(value).success)
    .optional()
    .catch(undefined),
  /** The revision and member IDs of the snapshot that the cluster was restored from. */
  restored: z
    .object({ revision: z.number(), memberIds: z.array(z.string()) })
    .optional()
    .catch(undefined),
  /** When it was left out, in epoch milliseconds. */
  since: z.number().optional(),
});

export type LostHost = z.infer<typeof lostHostSchema>;

const getPath = ({ folder }: ClusterState): string => join(folder, 'lost-hosts.json');

/** A missing or damaged file counts as empty, because nothing else depends on it. */
export async function readLostHosts(state: ClusterState): Promise<LostHost[]> {
  const text = await readIfExists(getPath(state)).catch(() => undefined);
  return lostHostSchema.array().safeParse(parseJson(text ?? '')).data ?? [];
}

export const recordLostHosts = (state: ClusterState, hosts: readonly LostHost[]): Promise<void> =>
  saveLostHosts(
    state,
    hosts.map((host) => ({ ...host, since: Date.now() })),
  );

/** Replaces the entries of the same names. */
export async function saveLostHosts(state: ClusterState, hosts: readonly LostHost[]): Promise<void> {
  if (hosts.length === 0) return;
  const earlier = (await readLostHosts(state)).filter(({ name }) => hosts.every((host) => host.name !== name));
  await writeJson(getPath(state), [...earlier, ...hosts], 2);
}
