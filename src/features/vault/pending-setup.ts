/**
 * In the wizard, the user can ask to have Vault set up for a new cluster. The app then does that before the first
 * replay. The request is remembered until the setup has finished, so that it survives a declined plan or an
 * interruption.
 */

import type { CommandIo } from '../../frontends/io.ts';
import type { RunEnd } from '../../frontends/run-types.ts';
import type { RunContext } from '../../plan/interaction.ts';
import { openProfile } from '../../profile/store.ts';
import { ClusterState } from '../../state/cluster.ts';
import { beginPendingSetup, endPendingSetup, isSetupPending } from './setup-marker.ts';

/** @param cluster.isRequested true requests the setup, false withdraws the request, undefined keeps an earlier one */
export async function withVaultSetup(
  io: CommandIo,
  { name, isRequested }: { name: string; isRequested?: boolean },
  run: RunContext,
  replay: () => Promise<RunEnd>,
): Promise<RunEnd> {
  const loaded = await openProfile(io, name);
  const state = new ClusterState(io.paths.state, loaded.profile.name);
  if (isRequested) await beginPendingSetup(state);
  else if (isRequested === false) await endPendingSetup(state);
  if (loaded.profile.ca.source !== 'vault' || !isSetupPending(state)) return replay();
  const setup = await (await import('./setup.ts')).setUpVault(io, loaded, name, run);
  if (setup.outcome === 'declined') return setup;
  await endPendingSetup(state);
  const { outcome, summary } = await replay();
  return { outcome, summary: [...summary, ...setup.summary] };
}
