/** Saves the data before etcd's version changes. */

import { join, resolve } from 'node:path';
import type { CommandIo, FeatureHooks } from '../../frontends/io.ts';
import { isUpgrade } from '../../plan/allowed.ts';
import { ClusterState } from '../../state/cluster.ts';
import { expandHome } from '../../state/paths.ts';

export const getUpgradeFolder = (io: Pick<CommandIo, 'paths'>, cluster: string): string =>
  join(new ClusterState(io.paths.state, cluster).folder, 'snapshots');

export const saveBeforeUpgrade: FeatureHooks['saveBeforeUpgrade'] = async (io, run, transports, chosenFolder) => {
  const { takeSnapshot } = await import('./file/take.ts');
  const folder = chosenFolder ?? getUpgradeFolder(io, run.profile.name);
  const destination = {
    folder: resolve(expandHome(folder, io.environment.HOME || undefined)),
    folderOption: isUpgrade(run.operation) ? '--snapshots' : undefined,
  };
  return (await takeSnapshot(run, transports, destination)).file;
};
