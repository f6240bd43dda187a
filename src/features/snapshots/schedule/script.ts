/** `save.sh`, the script by which a host takes scheduled snapshots of its own member, with its placeholders filled in. */

import { fillScript } from '../../../base/fill-script.ts';
import { SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { FIXED_PATH } from '../../../hosts/scripts/path.ts';
import snapshotTemplate from './snapshot-timer.sh';

/**
 * The timer starts it every hour, and it takes a snapshot if one is due. With the argument `first`, it also creates the folder and
 * checks the requirements. With `now`, it does not wait until a snapshot is due.
 *
 * It reads shell variables from the file `settings` in its folder. It keeps its last result in `last`, which every user can read:
 * - `STATE SECONDS SENTENCE`, where the state is `ok`, `failed`, or `unready` until a first run has succeeded
 * - `saved SECONDS BYTES PATH`, for the newest good snapshot
 * - `pruned: COUNT`, if the run has deleted snapshots early, which its sentence names
 */
export const SNAPSHOT_SCRIPT = fillScript(snapshotTemplate, {
  SNAPSHOTS_FOLDER: SNAPSHOTS.folder,
  FIXED_PATH,
  SNAPSHOTS_UNIT: SNAPSHOTS.unit,
});
