/** What saving a snapshot and saving a recovery kit share: the folder, and the connections to the hosts. */

import { resolve } from 'node:path';
import { WizardError } from '../../base/errors.ts';
import type { CommandIo } from '../../frontends/io.ts';
import type { Transport } from '../../hosts/transport.ts';
import type { RunContext } from '../../plan/interaction.ts';
import { openProfile } from '../../profile/store.ts';
import { type AccessOptions, buildConnectOptions, withTransports } from '../../runner/connect-options.ts';
import { ClusterState } from '../../state/cluster.ts';
import { expandHome } from '../../state/paths.ts';
import type { Target } from './file/spool.ts';
import type { SnapshotRun } from './file/take.ts';

export interface SaveOptions extends AccessOptions {
  to?: string;
}

export const getSaveTarget = ({ environment }: CommandIo, { to = '.' }: SaveOptions): Target => ({
  folder: resolve(expandHome(to, environment.HOME || undefined)),
  folderOption: '--to',
});

/** Connects to the hosts for the duration of `work`. @throws WizardError */
export async function withSnapshotRun<T>(
  io: CommandIo,
  reference: string,
  options: AccessOptions,
  { interaction, emit, signal }: RunContext,
  work: (run: SnapshotRun, transports: ReadonlyMap<string, Transport>) => Promise<T>,
): Promise<T> {
  const { profile } = await openProfile(io, reference);
  const state = new ClusterState(io.paths.state, profile.name);
  const connect = {
    ...buildConnectOptions(io, interaction, signal, options),
    onState: (host: string, state: 'connecting' | 'connected' | 'failed', detail: string) =>
      emit({ type: 'host', host, state, detail }),
  };
  return withTransports(profile.hosts, connect, (transportsOrErrors) => {
    // A failed SSH connection is no error here: that host's member may still answer on its client port.
    const reached = [...transportsOrErrors].filter(
      (entry): entry is [string, Transport] => !(entry[1] instanceof WizardError),
    );
    return work({ profile, profileName: reference, state, emit, signal }, new Map(reached));
  });
}
