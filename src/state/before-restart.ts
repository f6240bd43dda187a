/**
 * `before-restart.json`: the cluster's ID and revision from before a restart, until a member has shown both again. After a stop or an
 * interruption, the members can no longer tell the next run what they had.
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

const locate = ({ folder }: ClusterState): string => join(folder, 'before-restart.json');

const isRecord = (value: unknown): value is BeforeRestart & { token?: unknown } =>
  isObject(value) && typeof value.clusterId === 'string' && typeof value.revision === 'number';

const readToken = async (state: ClusterState) => (await state.read()).resolved?.token;

/** A restore gives the cluster another token, along with another ID and revision. @returns undefined without a usable file */
export async function readBeforeRestart(state: ClusterState): Promise<BeforeRestart | undefined> {
  const record = await readJson(locate(state), isRecord).catch(() => undefined);
  if (record === undefined || record.token !== (await readToken(state))) return undefined;
  return { clusterId: record.clusterId, revision: record.revision };
}

export const saveBeforeRestart = async (state: ClusterState, record: BeforeRestart): Promise<void> =>
  writeJson(locate(state), { ...record, token: await readToken(state) });

export const forgetBeforeRestart = (state: ClusterState): Promise<void> => rm(locate(state), { force: true });
