/**
 * Reads which operation is running on a cluster, which ones were interrupted, and whether a CA rotation is waiting.
 *
 * Guard: a running operation must not be offered for resuming. The app, `health`, `doctor` and `certs list` all rely on
 * `readProgress` to tell it from an interrupted one.
 */

import type { ControllerState } from '../plan/controller-state.ts';
import type { JournalKinds } from '../plan/journal-kinds.ts';
import {
  describeRunning,
  findWaitingRotation,
  listUnfinished,
  type Progress,
  type Unfinished,
} from '../plan/unfinished.ts';
import type { ClusterState } from './cluster.ts';
import { findRunning } from './running.ts';

/** @param profileArg the profile as the user typed it, quoted @throws WizardError `state` for damaged files */
export async function readProgress(
  state: ClusterState,
  profileArg: string,
  kinds: JournalKinds | undefined,
): Promise<Progress & { known: ControllerState; unfinished: Unfinished[] }> {
  // A run that begins or ends while the records are read must not look interrupted, so this checks before and after.
  const runningBefore = await findRunning(state.folder);
  const known = await state.read();
  const runningName = runningBefore ?? (await findRunning(state.folder));
  const unfinished = listUnfinished(known, profileArg, kinds);
  if (runningName === undefined) return { known, unfinished, waitingRotation: findWaitingRotation(known, profileArg) };
  return { known, unfinished, running: { name: runningName, what: describeRunning(runningName) } };
}
