/** Snapshots that a host takes of its own member. */

import { fillScript } from '../../../base/fill-script.ts';
import { SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { FIXED_PATH } from '../../../hosts/scripts/path.ts';
import snapshotTemplate from './snapshot-timer.sh';

/**
 * Reads shell variables from `settings` in its folder. Its last result stays in `last`, which every user of the host can read:
 * - `ok`, `failed` or, after a first run that failed, `unready`; seconds since 1970, and a sentence
 * - `saved`, seconds since 1970, bytes and path of the newest good snapshot
 *
 * The timer starts it every hour. With the argument `first` it also makes the folder and checks whether everything is there, with `now`
 * it does not wait until a snapshot is due.
 */
export const SNAPSHOT_SCRIPT = fillScript(snapshotTemplate, {
  SNAPSHOTS_FOLDER: SNAPSHOTS.folder,
  FIXED_PATH,
  SNAPSHOTS_UNIT: SNAPSHOTS.unit,
});
