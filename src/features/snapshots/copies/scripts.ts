/** The shell scripts that write and read off-site copies of snapshots with restic, with their placeholders filled in. */

import { fillScript } from '../../../base/fill-script.ts';
import { COPIES, SNAPSHOTS } from '../../../etcd/host-timers.ts';
import { FIXED_PATH } from '../../../hosts/scripts/path.ts';
import copyTemplate from './copies.sh';
import readCopiesTemplate from './read-copies.sh';

/** restic's tag on every copy. Snapshots without it in the same repository are neither listed nor deleted. */
const TAG = 'etcd-wizard';

/**
 * Lists the copies, or prints one. Its arguments are the folder of secrets, the repository, the SSH login, the SSH port and the
 * name of the copy. With an empty name it lists all. It sets no PATH, because it also runs on the user's computer.
 */
export const READ_COPIES = fillScript(readCopiesTemplate, { TAG });

/** Keeps its temporary files in /run, so that it also works on a host whose disk is full or read-only. */
export const READ_COPIES_ON_HOST = `${FIXED_PATH}
TMPDIR=/run; export TMPDIR
${READ_COPIES}`;

/** The age at which a lock is stale. A running restic renews its lock every five minutes, but clocks may differ. */
const STALE_LOCK_S = 2 * 60 * 60;

/**
 * `copy.sh`. With off-site copies, the timer starts it instead of `save.sh`, which it runs first. It keeps its last result in
 * the file `copied`, which every user of the host can read:
 * - `copies: STATE SECONDS SENTENCE`, with the states of `CopyResult` in failure.ts
 * - `copied: SECONDS NAME`, for the newest copy that this host has read back, whichever host made it
 */
export const COPY_SCRIPT = fillScript(copyTemplate, {
  SNAPSHOTS_FOLDER: SNAPSHOTS.folder,
  FIXED_PATH,
  COPIES_FOLDER: COPIES.folder,
  SNAPSHOTS_UNIT: SNAPSHOTS.unit,
  TAG,
  STALE_LOCK_S,
});
