/** Decides whether a run saves the data before it changes etcd's version. Pure. */

import { type Allowed, isRestore, isUpgrade } from './allowed.ts';
import { isStart } from './rounds.ts';
import type { Plan } from './types.ts';

/** True for `upgrade`, and for any other run that starts a member on another minor version. */
export function needsSnapshotFirst(run: { allowed: Allowed }, { findings, actions }: Plan): boolean {
  // A rollback follows an upgrade that has saved the data, and a restore keeps the old data on the hosts.
  if (run.allowed.undoesUpgrade || isRestore(run)) return false;
  // `checkNextStarts` refuses a start on another minor version without one of these findings.
  const changingHosts = findings.flatMap(({ id, hosts }) => (id === 'upgrade' || id === 'upgrade-undone' ? hosts : []));
  return isUpgrade(run) || actions.some((action) => isStart(action) && changingHosts.includes(action.host));
}
