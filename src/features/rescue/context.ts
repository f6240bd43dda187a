/** What every step of a rescue works with. */

import type { CommandIo } from '../../frontends/io.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { Profile } from '../../profile/schema.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import type { ClusterState } from '../../state/cluster.ts';

export interface RescueOptions extends AccessOptions {
  without?: string[];
  over?: string;
  otherCluster?: boolean;
  newCa?: boolean;
  takeOver?: string[];
  dryRun?: boolean;
  /** A person reads the plan. Default: in a terminal, without --yes. */
  asks?: boolean;
}

export interface Rescue {
  io: CommandIo;
  /** With the settings that were last applied. */
  loaded: LoadedProfile;
  /** The profile with its edits. The rescue restores the data into this profile's data directories. */
  wanted: Profile;
  /** The profile as the user typed it. */
  reference: string;
  options: RescueOptions;
  state: ClusterState;
  run: RunContext;
}
