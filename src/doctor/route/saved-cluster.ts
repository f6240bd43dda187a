/** The rule that hosts which turn out to be a saved cluster are checked and repaired through its profile. */

import type { Diagnosis } from '../types.ts';

/** @returns the profile to go on with, if hosts that were inspected without one belong to a saved cluster */
export function getSavedProfile(diagnosis: Pick<Diagnosis, 'ownCluster'> | undefined): string | undefined {
  const cluster = diagnosis?.ownCluster;
  return cluster?.isSaved ? cluster.name : undefined;
}
