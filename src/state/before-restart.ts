/**
 * `before-restart.json`: the cluster's ID and revision from before a restart, kept until a member has reported both
 * again. If the run is interrupted while the members are down, the next run can still verify that they came back with
 * their data.
 */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { isObject } from '../base/objects.ts';
import type { ClusterState } from './cluster.ts';
import { readJson, writeJson } from './files.ts';

export interface BeforeRestart {
  clusterId: string;
  revision: number;
}

const getPath = ({ folder }: ClusterState): string => join(folder, 'before-restart.json');

const isRecord = (value: unknown): value is BeforeRestart & { token?: unknown } =>
  isObject(value) && typeof value.clusterId === 'string' && typeof value.revision === 'number';

/** The cluster's initial-cluster-token. */
const readToken = async (state: ClusterState) => (await state.read()).resolved?.token;

/**
 * @returns undefined without a usable file, or if a restore has since given the cluster another token, and with it
 * another ID and revision
 */
export async function readBeforeRestart(state: ClusterState): Promise<BeforeRestart | undefined> {
  const record = await readJson(getPath(state), isRecord).catch(() => undefined);
  if (record === undefined || record.token !== (await readToken(state))) return undefined;
  return { clusterId: record.clusterId, revision: record.revision };
}

export const saveBeforeRestart = async (state: ClusterState, record: BeforeRestart): Promise<void> =>
  writeJson(getPath(state), { ...record, token: await readToken(state) });

export const forgetBeforeRestart = (state: ClusterState): Promise<void> => rm(getPath(state), { force: true });
