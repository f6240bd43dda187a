/** The flags of `rescue`, and the context that all of its steps share. */

import type { CommandIo } from '../../frontends/io.ts';
import type { RunContext } from '../../plan/interaction.ts';
import type { Profile } from '../../profile/schema.ts';
import type { LoadedProfile } from '../../profile/store.ts';
import type { AccessOptions } from '../../runner/connect-options.ts';
import type { ClusterState } from '../../state/cluster.ts';

export interface RescueOptions extends AccessOptions {
  /** Hosts that are gone for good. */
  without?: string[];
  /** The cluster's name. It confirms a rescue although most members may still have their data. */
  over?: string;
  /** Uses a survivor's data although it seems to be another cluster's. */
  otherCluster?: boolean;
  /** Creates a self-signed CA, because the old one is gone. */
  newCa?: boolean;
  /** Hosts on which another etcd is stopped, and its data moved aside. */
  takeOver?: string[];
  /** For a recovery kit that is newer than the survivors' data. */
  passphraseFile?: string;
  dryRun?: boolean;
  /** Whether the user reads the plan before it runs. Default: in a terminal without --yes, and in a dry run. */
  asks?: boolean;
}

export interface Rescue {
  io: CommandIo;
  /** The profile with the settings that were last applied, which the surviving members still have. */
  loaded: LoadedProfile;
  /**
   * The profile including edits that are not applied yet. The rescue restores the data into this profile's data
   * directories.
   */
  wanted: Profile;
  /** The profile's name or path, as the user typed it. */
  reference: string;
  options: RescueOptions;
  state: ClusterState;
  run: RunContext;
}
