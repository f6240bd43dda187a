/** Saves and reports when the cluster last passed a drill: the test of failover, restore and certificate renewal. */
import { join } from 'node:path';
import { formatRelativeTime } from '../../base/format.ts';
import { t } from '../../base/language.ts';
import { isObject } from '../../base/objects.ts';
import type { FeatureHealth } from '../../health/types.ts';
import type { ClusterState } from '../../state/cluster.ts';
import { readJson, writeJson } from '../../state/files.ts';

const getPath = ({ folder }: ClusterState): string => join(folder, 'last-drill.json');
const isRecord = (value: unknown): value is { at: number } => isObject(value) && typeof value.at === 'number';

/** @param at epoch milliseconds */
export const saveLastDrill = (state: ClusterState, at: number): Promise<void> => writeJson(getPath(state), { at });

/** A damaged file is ignored, because nothing else depends on it. */
export async function reportLastDrill(state: ClusterState): Promise<FeatureHealth> {
  const { at } = (await readJson(getPath(state), isRecord).catch(() => undefined)) ?? {};
  if (at === undefined) return {};
  return {
    successes: [{ field: 'drill', at, text: t`Last successful drill: ${formatRelativeTime(at, Date.now())}.` }],
  };
}
