/** Saves the data before etcd's version changes. */

import { resolve } from 'node:path';
import { t } from '../../base/language.ts';
import type { FeatureHooks } from '../../frontends/io.ts';
import { isUpgrade } from '../../plan/allowed.ts';
import { expandHome } from '../../state/paths.ts';
import { keepOnHosts } from './backups/keep.ts';
import { withData } from './file/data-file.ts';
import { getTemporaryTarget } from './file/spool.ts';
import { captureSnapshot, recordMembers, takeSnapshot } from './file/take.ts';

export const saveBeforeUpgrade: FeatureHooks['saveBeforeUpgrade'] = async (io, run, transports, chosenFolder) => {
  if (chosenFolder !== undefined) {
    const folder = resolve(expandHome(chosenFolder, io.environment.HOME || undefined));
    return (await takeSnapshot(run, transports, { folder, folderOption: '--snapshots' })).file;
  }
  const saved = await captureSnapshot(run, transports, getTemporaryTarget(io));
  const alternative = isUpgrade(run.operation) ? [t`To save it on this computer instead, add:`, '--snapshots DIR'] : [];
  return withData(saved.data, async () => {
    await recordMembers(run, saved);
    // One copy, so that the other members' disks are not kept busy.
    return (await keepOnHosts(run, transports, saved, { copies: 1, alternative })).join();
  });
};
