/** Copies of snapshots outside of the cluster, which restic encrypts. */

import { fillScript } from '../../../base/fill-script.ts';
import { COPIES, SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { FIXED_PATH } from '../../../hosts/scripts/path.ts';
import copyTemplate from './copies.sh';
import readCopiesTemplate from './read-copies.sh';

/** By this tag only its own copies are listed and deleted. */
const TAG = 'etcd-wizard';

/**
 * Reads the copies. Arguments: folder of secrets, repository, login and port for SSH, and the name of a copy, which is then printed. Without
 * a name it lists all. The caller sets PATH: it also runs on the user's computer.
 */
export const READ_COPIES = fillScript(readCopiesTemplate, { TAG });

/** Stages in memory, so that it also works on a host whose disk is full or read-only. */
export const READ_COPIES_ON_HOST = `${FIXED_PATH}
TMPDIR=/run; export TMPDIR
${READ_COPIES}`;

/** A running restic renews its lock every five minutes; the rest allows for clocks that differ. */
const STALE_LOCK_S = 2 * 60 * 60;

/**
 * Started by the timer in place of `save.sh`, which it runs first. Its last result stays in `copied`, which every user of the host can read:
 * - `copies:`, then `ok`, `failed`, `unready` until `begin` has succeeded, or `absent` on a host without the disk; seconds since 1970, and a
 *   sentence
 * - `copied:`, the time and name of the newest copy, by any host, that this host has read back
 */
export const COPY_SCRIPT = fillScript(copyTemplate, {
  SNAPSHOTS_FOLDER: SNAPSHOTS.folder,
  FIXED_PATH,
  COPIES_FOLDER: COPIES.folder,
  SNAPSHOTS_UNIT: SNAPSHOTS.unit,
  TAG,
  STALE_LOCK_S,
});
